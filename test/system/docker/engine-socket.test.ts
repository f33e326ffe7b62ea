import { chmodSync, writeFileSync } from 'node:fs';
import { type ServerResponse } from 'node:http';
import { join } from 'node:path';
import { type EngineApi } from '../../../core/docker/engine-api';
import { until } from '../../unit/ssh/server';
import { type Route, Scene } from '../../unit/docker/engine';

describe('the Engine API where the socket can not be forwarded', () => {
  const scene = new Scene();
  afterEach(() => scene.stop());

  /** Stands in for `docker system dial-stdio`. */
  const DOCKER =
    '#!/bin/sh\nexec node -e "const s = require(\'net\').connect(process.argv[1]); process.stdin.pipe(s.on(\'close\', () => process.exit())).pipe(process.stdout)" "${2#unix://}"\n';
  const SUDO = '#!/bin/sh\nshift 2; exec "$@"\n';

  const install = (name: string, script: string): void => {
    const path = join(scene.engine.folder, name);
    writeFileSync(path, script);
    chmodSync(path, 0o755);
  };
  const version = { 'GET /info': () => ({ Version: '26.1.5' }) };

  it("goes through Docker's command line when sshd forwards nothing", async () => {
    const api = await scene.start(version, { server: { forwarding: false } });
    install('docker', DOCKER);
    expect(await api.info()).toEqual({ Version: '26.1.5' });
  });

  it('goes through sudo when the user is not root', async () => {
    const api = await scene.start(version, { connection: { sudo: true } });
    install('docker', DOCKER);
    install('sudo', SUDO);
    expect(await api.info()).toEqual({ Version: '26.1.5' });
    expect(scene.ssh.commandLines[0]).toMatch(/^sudo -n -- sh -c 'echo output-follows; exec docker --host /);
  });

  it('sends the sudo password to sudo first, and never to the engine', async () => {
    const api = await scene.start(version, { connection: { sudo: true, sudoPassword: 'open sesame' } });
    install('docker', DOCKER);
    // Takes a password to prove it, and asks for none after that.
    install(
      'sudo',
      '#!/bin/sh\ncase "$*" in *-v) IFS= read -r p; [ "$p" = "open sesame" ] ;; *) shift 4; exec "$@" ;; esac\n',
    );
    expect(await api.info()).toEqual({ Version: '26.1.5' });
    expect(scene.ssh.commandLines.join()).not.toContain('sesame');
  });

  describe('with sudo', () => {
    async function start(routes: Record<string, Route>): Promise<EngineApi> {
      const api = await scene.start({ ...version, ...routes }, { connection: { sudo: true } });
      install('docker', DOCKER);
      install('sudo', SUDO);
      return api;
    }

    it('starts one docker client for any number of questions and changes in a row', async () => {
      const api = await start({ 'POST /swarm/leave': () => Buffer.alloc(0) });
      for (let round = 0; round < 5; round++) {
        await api.info();
        await api.swarmLeave(false);
      }
      expect(scene.ssh.commandLines).toHaveLength(1);
    });

    it('shares a few docker clients among bursts of calls', async () => {
      const api = await start({});
      const burst = (size: number): Promise<unknown> => Promise.all(Array.from({ length: size }, () => api.info()));
      await burst(3);
      for (let round = 0; round < 5; round++) await burst(12);
      expect(scene.engine.requests).toHaveLength(63);
      // A computer that stalls for a second adds one.
      expect(scene.ssh.commandLines.length).toBeLessThan(6);
    });

    it('answers a question while three other calls hang', async () => {
      const api = await start({ 'POST /swarm/leave': () => undefined });
      for (let call = 0; call < 3; call++) api.swarmLeave(false).catch(() => undefined);
      expect(await api.info({ timeoutSeconds: 20 })).toEqual({ Version: '26.1.5' });
    });

    it('closes a fourth connection after slow calls, without an unhandled error', async () => {
      const unanswered: ServerResponse[] = [];
      const api = await start({ 'GET /info': (_request, response) => void unanswered.push(response) });
      const calls = Promise.all([1, 2, 3, 4].map(() => api.info()));
      await until(() => unanswered.length === 4);
      for (const response of unanswered) response.end('{}');
      await calls;
      await until(() => scene.ssh.openSessions === 3);
    });

    it('sends a change over a new connection after the engine has ended the idle one, as at a restart', async () => {
      const api = await start({ 'POST /swarm/leave': () => Buffer.alloc(0) });
      await api.info();
      scene.engine.endIdle();
      await until(() => scene.ssh.openSessions === 0);
      await api.swarmLeave(false);
      expect(scene.engine.connections).toBe(2);
    });

    it('does not send a change again when its connection breaks', async () => {
      const api = await start({ 'POST /swarm/leave': (_request, response) => void response.destroy() });
      await api.info();
      await expect(api.swarmLeave(false)).rejects.toMatchObject({ code: 'dropped' });
      expect(scene.engine.requests.map(({ path }) => path)).toEqual(['/info', '/swarm/leave']);
    });
  });

  it('reports sudo’s error if sudo fails', async () => {
    const api = await scene.start(version, { connection: { sudo: true } });
    install('sudo', '#!/bin/sh\necho "sudo: a password is required" >&2; exit 1\n');
    await expect(api.info()).rejects.toThrow(
      /^node1: asking the engine for its state failed: .*sudo: a password is required/,
    );
  });
});
