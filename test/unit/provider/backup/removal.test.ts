/** The removal of a machine's backups, when the machine doesn't let the run in. */
import { type FailureCode, StepError } from '../../../../core/errors';
import { BackupResource } from '../../../../provider/resources/backup/resource';
import { Scene } from '../../../support/simulation/scene';

async function removeWith(kind: FailureCode): Promise<string[]> {
  const { run, context, warnings } = new Scene();
  const failure = new StepError({ subject: 'n2', step: 'connecting over SSH', cause: 'refused', code: kind });
  jest.spyOn(run.downNodes, 'logIn').mockRejectedValue(failure);
  const inputs = { name: 'n2', connection: { host: 'n2' }, environment: 'home', repository: '/srv', password: 'x' };
  await new BackupResource(run).delete({ id: 'n2', inputs, outputs: { name: 'n2' } }, context);
  return warnings;
}

it('goes on without a machine that was reinstalled', async () => {
  expect(await removeWith('host-key')).toEqual([expect.stringMatching(/^n2 has another host key now, so the backup/)]);
});

it('fails if only the login is refused, as that machine would go on with its backups', async () => {
  await expect(removeWith('login')).rejects.toThrow('refused');
});
