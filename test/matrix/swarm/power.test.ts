/** `off` and `on` with three real machines whose power is really off in between. */
import { devInLab } from '../../support/labs/e2e-config';
import { Environment, succeed } from '../../support/environment';
import { bootWithDocker, fetchText, lab, machineSettings, Shell, type LabMachine } from '../../support/lab';
import { lasting } from '../../support/reliability';

const LAB = { LAB: 'power', LAB_SUBNET: '10.137.0' };
const NAMES = ['node1', 'node2', 'node3'];

describe('a swarm that is switched off and on', () => {
  const shell = new Shell();
  let machines: LabMachine[];
  let environment: Environment;

  const on = async (name: string, command: string): Promise<string> => {
    const machine = machines.find((one) => one.name === name);
    if (!machine) throw new RangeError(`there is no ${name}`);
    return (await shell.run(machine, command)).trim();
  };
  const stored = (): Promise<string> => on('node3', 'cat /var/lib/docker/volumes/shop_store/_data/log');

  beforeAll(async () => {
    await lab(['down'], LAB);
    machines = await bootWithDocker(LAB, NAMES);
    const base = devInLab('power', '10.137.0');
    environment = await Environment.create('e2e-power', {
      ...base,
      nodes: base.nodes.slice(0, 3),
      stacks: { shop: { compose: 'test/matrix/swarm/power.compose.yaml' } },
    });
    succeed(await environment.up());
  });

  afterAll(async () => {
    await shell.close();
    await lab(['down'], LAB);
    environment.forget();
  });

  it('stops the page before the store that it needs, and leaves no machine running', async () => {
    const cut = await environment.cutOff('off', /^shop_page +stopped$/m, 'SIGINT');
    expect(cut).toContain(
      'interrupted\n  fix: to continue, run: setup/command off e2e-power; to undo it: setup/command on e2e-power',
    );
    const begin = Date.now();
    const text = await environment.command('off');
    process.stderr.write(`  off after ${Math.round((Date.now() - begin) / 1000)} s\n`);
    expect(text).toContain('continuing the shutdown that was interrupted');
    expect(text).toMatch(/shop_page +stopped\n[^]*shop_store +stopped\n[^]*node\d +is off/);
    expect(text).toMatch(/All 3 machines are off; node\d, the last manager, /);
    // A machine stops answering a moment before it is off.
    expect(await lasting(async () => (await lab(['status'], LAB)).match(/up, node\d/g) ?? [])).toEqual([]);
  });

  it('has all services back afterwards, with the data that the store saved when it was stopped', async () => {
    shell.renew();
    const begin = Date.now();
    await environment.command('on');
    process.stderr.write(`  on after ${Math.round((Date.now() - begin) / 1000)} s\n`);
    expect(await stored()).toBe('saved');
    for (const { forward } of machines)
      expect(await fetchText(`http://${forward}/cgi-bin/lbtest`)).toContain('container');
    expect(succeed(await environment.up({ refresh: true })).changes).toEqual({ same: expect.any(Number) as number });
  });

  it('goes off and on although this computer and a manager lose power in the middle of both', async () => {
    const cutPower = () => lab(['machine', 'off'], { ...LAB, ...machineSettings('node1', `${LAB.LAB_SUBNET}.11`) });
    await environment.cutOff('off', /^shop_page +stopped$/m, 'SIGKILL');
    const text = await environment.cutOff('off', /^shop_page +stopped$/m, cutPower);
    expect(text).toMatch(
      /continuing the shutdown[^]*shop_store +stopped[^]*unknown whether these machines are off.*: node1/,
    );
    expect(await lasting(async () => (await lab(['status'], LAB)).match(/up, node\d/g) ?? [])).toEqual([]);
    await environment.cutOff('on', /refreshing/, 'SIGKILL');
    expect(await environment.cutOff('on', /refreshing/, cutPower)).toContain(
      'continuing the start that was interrupted',
    );
    await environment.command('on');
    shell.renew();
    expect(await stored()).toBe('saved\nsaved');
    const isDown = async () =>
      environment.command('status').then(
        () => [],
        (error: unknown) => [String(error)],
      );
    expect(await lasting(isDown)).toEqual([]);
  });
});
