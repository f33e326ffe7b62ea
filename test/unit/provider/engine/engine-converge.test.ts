/** What is said of a daemon.json that a machine can't have, by one that is none. */
import { type ExecResult } from '../../../../core/ssh/channel';
import { type SshConnection } from '../../../../core/ssh/session';
import { type Access } from '../../../../operations/access/access';
import { EngineUpdater } from '../../../../operations/update/engine-updater';
import { RollingUpdate } from '../../../../operations/update/rolling-update';
import { convergeEngine } from '../../../../provider/resources/engine/converge';
import { Run } from '../../../../provider/run/run';
import { contextOf } from '../../../support/provider/swarm';

const FACTS = 'distribution=debian 13\ncodename=trixie\nmanager=apt\ndockerd=\ndiskFreeMegabytes=20000\n';
const NOT_STARTED = 'Job for docker.service failed because the control process exited with error code.';
const REFUSED =
  'unable to configure the Docker daemon with file /tmp/tmp.x: the following directives don’t match: no-such-key';
const done: ExecResult = { code: 0, stdout: '', stderr: '' };

/** @param validation what dockerd says of the file once it is there */
async function install(validation: ExecResult): Promise<unknown> {
  const exec = (_command: string, { stdin }: { stdin: string }): Promise<ExecResult> => {
    if (stdin.includes("ACTION='validate'")) return Promise.resolve(validation);
    const isWrite = stdin.includes("ACTION='write'");
    return Promise.resolve(isWrite ? done : { ...done, code: 1, stderr: NOT_STARTED });
  };
  const ssh = { machine: 'node1', exec, run: () => Promise.resolve(FACTS) } as unknown as SshConnection;
  const access = { ssh: () => Promise.resolve(ssh) } as unknown as Access;
  const inputs = { name: 'node1', connection: { host: 'node1' }, daemon: { 'no-such-key': true } };
  return convergeEngine(new Run(access), new EngineUpdater(access, new RollingUpdate()), inputs, contextOf('dev'));
}

describe('a newly installed Docker that does not start', () => {
  it('fails with dockerd’s error about daemon.json', async () => {
    await expect(install({ ...done, code: 1, stderr: REFUSED })).rejects.toThrow(
      /^node1: starting Docker for the first time failed: dockerd rejects the file: .*no-such-key\n\s+fix: correct engine\.daemon/,
    );
  });

  it('fails with the installation’s error if daemon.json is valid', async () => {
    await expect(install(done)).rejects.toThrow(/^node1: installing Docker failed: Job for docker\.service failed/);
  });
});

describe('a daemon.json with another data folder', () => {
  const GOES_ON = 'it goes on';
  const CERTIFICATE = '/swarm/certificates/swarm-node.crt';
  /** @param certificates where there is one of a swarm; the engine is down, so that only its files can tell */
  const tryOut = async (
    refusal: string | RegExp,
    found: object,
    wanted: object,
    ...certificates: string[]
  ): Promise<string[]> => {
    const daemonFile = Buffer.from(JSON.stringify(found)).toString('base64');
    const facts = `${FACTS}dockerd=/usr/bin/dockerd\ndaemonFile=${daemonFile}\n`;
    const calls: string[] = [];
    const run = (_step: string, command: string): Promise<string> => {
      const [, file] = /^for file in (\S+);/.exec(command) ?? [];
      if (file === undefined) return Promise.resolve(facts);
      calls.push(file);
      return Promise.resolve(certificates.filter((path) => file === path + CERTIFICATE).join('\n'));
    };
    const ssh = { machine: 'node1', exec: () => Promise.reject(new Error(GOES_ON)), run } as unknown as SshConnection;
    const access = { ssh: () => Promise.resolve(ssh) } as unknown as Access;
    const inputs = { name: 'node1', connection: { host: 'node1' }, daemon: { ...wanted } };
    const change = convergeEngine(
      new Run(access),
      new EngineUpdater(access, new RollingUpdate()),
      inputs,
      contextOf('dev'),
    );
    await expect(change).rejects.toThrow(refusal);
    return calls;
  };

  it('is refused on a machine in a swarm, which would lose its membership', async () => {
    const refusal =
      /^node1: changing data-root in daemon\.json \(nothing was changed\) failed: .* no longer in the swarm\n {2}fix: keep data-root/;
    await tryOut(refusal, {}, { 'data-root': '/srv/docker' }, "'/var/lib/docker'");
    await tryOut(refusal, { 'data-root': '/srv/docker' }, {}, "'/srv/docker'");
    await tryOut('changing userns-remap', { 'userns-remap': 'default' }, {}, "'/var/lib/docker'/*.*");
  });

  it('is accepted on a machine that is in no swarm', async () => {
    expect(await tryOut(GOES_ON, {}, { 'data-root': '/srv/docker' })).toEqual([`'/var/lib/docker'${CERTIFICATE}`]);
  });

  it('is accepted if the disk with Docker’s data is mounted at the new folder', async () => {
    await tryOut(GOES_ON, {}, { 'data-root': '/srv/docker' }, "'/var/lib/docker'", "'/srv/docker'");
  });

  it('is accepted if it only spells out the current folder', async () => {
    const same = { 'data-root': '/var/lib/docker' };
    expect(await tryOut(GOES_ON, { debug: true }, same, "'/var/lib/docker'")).toEqual([]);
  });
});
