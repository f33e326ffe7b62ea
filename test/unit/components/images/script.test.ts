import { scriptResource } from '../../../../components/images/script';
import { type ConnectionArgs } from '../../../../components/resources';
import { existingMachine } from '../../../support/machines';
import { record, secret } from '../../../support/record';

type Login = Omit<Partial<ConnectionArgs>, 'host'>;

const script = 'echo\n';
const runWith = (login: Login) =>
  record(() => {
    const { connection } = existingMachine('node2', '10.0.0.2', login);
    return scriptResource('step', { name: 'node2', connection, script }, {});
  });
const commandWith = async (login: Login) => (await runWith(login)).get('remote:Command step').inputs;

describe('a script of a build', () => {
  it('runs through sudo if the user is not root', async () => {
    const command = await commandWith({ user: 'odroid', sudo: true });
    expect(command).toMatchObject({
      create: "sudo -n -- sh -c 'timeout -k 30 1800 bash --norc -s'",
      stdin: script,
      connection: { value: { user: 'odroid' } },
    });
    expect(command).not.toHaveProperty('connection.value.sudo');
  });

  it.each([{ client: 'openssh' as const }, { privateKeyFile: 'key.pub', agentSocketPath: '/agent' }])(
    'is run by the provider if the plugin can not log in: %j',
    async (login) => {
      const recording = await runWith(login);
      expect(recording.ids.filter((id) => id.includes('Command'))).toEqual([]);
      expect(recording.get('Script step').inputs).toMatchObject({ name: 'node2', connection: login, script });
    },
  );

  it('gives the plugin no setting that it lacks', async () => {
    expect(await commandWith({ knownHostsFile: 'hosts' })).not.toHaveProperty('connection.value.knownHostsFile');
  });

  it('gives sudo its password on standard input, where nothing shows it', async () => {
    const command = await commandWith({ user: 'odroid', sudo: true, sudoPassword: 'word' });
    expect(command.stdin).toEqual(secret(`word\n\n${script}`));
    expect(command.create).toMatch(/^sudo -S -p '' -- sh -c '.*; timeout .* bash --norc -s'$/);
    expect(command).not.toHaveProperty('connection.value.sudoPassword');
  });
});
