/** The script that collects the facts of an engine, run for real while one of its probes fails. */
import { mkdirSync } from 'node:fs';
import { parseFacts } from '../../../provider/resources/engine/facts';
import script from '../../../provider/resources/engine/facts.sh';
import { MachineRoot, type RunResult } from '../../support/hosts/machine-root';

let root: MachineRoot;
beforeEach(() => {
  root = new MachineRoot();
  root.write('os-release', 'ID=ubuntu\nVERSION_ID=26.04\n');
  mkdirSync(root.etc('docker'));
  root.write('docker/daemon.json', '{"debug":true}');
  root.install('dockerd', 'exit 0');
  root.install('systemctl', '[ $1 = cat ] || exit 3');
  root.install('dpkg-query', "echo 'package.dpkg=installed install amd64 1.22'; exit 1");
});
afterEach(() => {
  root.remove();
});

const collect = (): RunResult => root.run(`PACKAGES=docker.io REPOSITORIES=\n${script}`);

it('the facts of an engine include that it is stopped, its settings, and the free space from a df without -m', () => {
  root.install('df', 'case $1 in -*m*) exit 1 ;; esac; echo heading; echo /dev/sda 9000 1000 8192 11% /');
  const { status, stdout } = collect();
  expect(status).toBe(0);
  expect(parseFacts(stdout)).toMatchObject({ isRunning: false, daemonFile: { debug: true }, diskFreeMegabytes: 8 });
});

it('the facts of an engine leave the free space unknown if df fails', () => {
  root.install('df', 'exit 1');
  expect(parseFacts(collect().stdout)).toMatchObject({ hasDocker: true, diskFreeMegabytes: undefined });
});

it.each([
  ['systemctl', '[ $1 = cat ]', 'whether Docker runs'],
  ['dpkg-query', 'exit 2', 'which packages are installed: dpkg-query failed'],
  ['base64', 'exit 1', 'what /etc/docker/daemon.json contains'],
])('reading the facts of an engine fails instead of guessing if %s fails', (name, failure, what) => {
  root.install(name, failure);
  expect(collect()).toMatchObject({ status: 1, stderr: `it is unknown ${what}\n` });
});
