/**
 * The environment `odroid` as it ships, on an emulated arm64 board, and a swarm of both architectures that comes of it.
 * Each test goes on from where the one before has left the swarm.
 * @steps
 */
import { setTimeout as pause } from 'node:timers/promises';
import { packGo, provideBaseImages } from '../../support/labs/base-images';
import { odroidEnvironment, prepareBoard } from '../../support/labs/boards';
import { Environment, succeed } from '../../support/environment';
import { LabMachines } from '../../support/existing';
import { fetchText, lab } from '../../support/lab';
import { lasting, missing } from '../../support/reliability';

/** Of the lab's machines: the board, and one of this computer's architecture. */
const BOARD = 1;
const MACHINE = 2;

/** An emulated processor takes ten times as long as a real one: minutes for packages to install. */
jest.setTimeout(60 * 60_000);

describe('an arm64 board', () => {
  const machines = LabMachines.withDocker('odroid', '10.98.0', '22 80 8080 8081', 1024, 512);
  let environment: Environment;

  const answer = (number: number, port: number, path = ''): Promise<string> =>
    fetchText(`http://${machines.get(number).forward}:${port}/${path}`);

  beforeAll(async () => {
    await lab(['prepare', 'board'], {});
    await machines.start();
    await Promise.all([machines.bootBoard(BOARD), machines.boot(MACHINE)]);
    await prepareBoard(machines, BOARD);
    await provideBaseImages(machines, BOARD, await packGo('arm64'));
    await provideBaseImages(machines, MACHINE, await packGo('amd64'));
    environment = await Environment.create('e2e-odroid', odroidEnvironment(machines, [BOARD]));
  });

  afterAll(async () => {
    await machines.end();
    environment.forget();
  });

  it('becomes what Pulumi.odroid.yaml says, with the stack home', async () => {
    succeed(await environment.up());
    expect(await machines.run(BOARD, "docker info --format '{{.Architecture}} {{.Swarm.ControlAvailable}}'")).toEqual([
      'aarch64 true',
    ]);
    expect((await machines.services(BOARD)).sort()).toEqual(['home_httpd 3/3', 'home_visualizer 1/1']);
    expect(await answer(BOARD, 80, 'cgi-bin/lbtest')).toContain('container: ');
    expect(await answer(BOARD, 8080)).toContain('<html');
    expect(await machines.run(BOARD, 'hostname; command -v dig curl parallel-ssh; showmount -e --no-headers')).toEqual([
      ...['c2-swarm-00', '/usr/bin/dig', '/usr/bin/curl', '/usr/bin/parallel-ssh'],
      expect.stringContaining('/srv/share'),
    ]);
  });

  it('changes nothing when run again', async () => {
    expect(succeed(await environment.up()).operations).toEqual([]);
  });

  it('forms a swarm with a machine of another architecture, and each runs the image that is made for it', async () => {
    const shipped = odroidEnvironment(machines, [BOARD]);
    environment.configure({
      ...shipped,
      machines: { kind: 'existing' },
      hosts: { entries: true },
      nodes: [...shipped.nodes, machines.node(MACHINE, 'worker')],
      stacks: { ...shipped.stacks, architecture: { compose: 'test/matrix/machines/architecture.compose.yaml' } },
    });
    succeed(await environment.up());
    expect(await machines.services(BOARD)).toContain('architecture_name 2/2');
    expect(await answer(BOARD, 8081)).toBe('aarch64\n');
    expect(await answer(MACHINE, 8081)).toBe('x86_64\n');
    for (const number of [BOARD, MACHINE]) expect(await answer(number, 80, 'cgi-bin/lbtest')).toContain('container: ');
  });

  it('is back in the swarm after a power cut', async () => {
    await machines.off(BOARD);
    await pause(1000);
    await machines.bootBoard(BOARD);
    succeed(await environment.up({ refresh: true }));
    // Swarm starts the tasks again by itself, which takes the board minutes.
    const wanted = ['architecture_name 2/2', 'home_httpd 3/3', 'home_visualizer 1/1'];
    const incomplete = async (): Promise<string[]> => {
      await pause(15_000);
      return missing(wanted, await machines.services(BOARD));
    };
    expect(await lasting(incomplete, 600)).toEqual([]);
    expect(await answer(BOARD, 8081)).toBe('aarch64\n');
  });
});
