/** What a user's unit test gets from `SwarmMocks`. */
import * as pulumi from '@pulumi/pulumi';
import { SwarmMocks } from '../../../components/testing/exports';
import { Environment, type EnvironmentArgs } from '../../../environment';
import { liveInHome, PRIVATE_KEY } from '../../support/environment-file';

liveInHome({ 'real-key': `${PRIVATE_KEY}mine`, 'no-key': 'some text' });

const home = (more: Partial<EnvironmentArgs> = {}): Environment =>
  new Environment('home', {
    machines: { kind: 'existing' },
    nodes: [{ name: 'n1', role: 'manager', address: '10.9.0.1' }],
    ...more,
  });

async function mocked(program: () => unknown, preview = false): Promise<SwarmMocks> {
  const mocks = new SwarmMocks();
  await mocks.run(program, { preview });
  return mocks;
}

describe('a key file', () => {
  it.each([
    {},
    { privateKeyFile: '~/missing' },
    { privateKeyFile: '~/no-key' },
    { privateKeyFile: '~/missing', client: 'openssh' as const },
  ])('is not needed with the login %j', async (ssh) => {
    const mocks = await mocked(() => home({ ssh }));
    expect(mocks.nodes()).toMatchObject([{ name: 'n1' }]);
  });

  it('stays out of the recorded resources', async () => {
    const mocks = await mocked(() => home({ ssh: { privateKeyFile: '~/real-key' } }));
    expect(JSON.stringify(mocks.resources)).not.toContain('PRIVATE KEY');
  });

  it('is needed by a run with an engine, even if its configuration is that of the mocks', async () => {
    const getEngine = jest.spyOn(pulumi.runtime, 'getEngine').mockReturnValue({} as never);
    await expect(mocked(home)).rejects.toThrow('private key file ~/.ssh/id_ed25519: no such file');
    getEngine.mockRestore();
  });
});
