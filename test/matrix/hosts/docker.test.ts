/**
 * Where Docker comes from and what it trusts, on a lab machine: a private registry with a login and a certificate, and
 * a move from the distribution's Docker to a repository like Docker's own. Each test goes on from the one before.
 * @steps
 */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import * as path from 'node:path';
import { makeDockerRepository, REPOSITORY_VERSION, sourceOf } from '../../support/hosts/docker-repository';
import { Environment, succeed } from '../../support/environment';
import { existingEnvironment, LabMachines } from '../../support/existing';
import { fetchText } from '../../support/lab';
import { LabServices } from '../../support/labs/lab-services';
import { type RepositoryKey } from '../../support/hosts/signing';

const SUBNET = '10.89.0';
const REGISTRY = 'registry.lab:5443';
const login = { username: 'puller', password: 'pa:ss of a test' };

describe('a swarm with a private registry and a repository of its own', () => {
  const folder = mkdtempSync(path.join(tmpdir(), 'docker-'));
  const machines = new LabMachines('docker', SUBNET);
  const services = new LabServices('docker', SUBNET);
  let environment: Environment;
  let key: RepositoryKey;
  let mirror: string;
  let certificateAuthority: string;

  const settings = (registry: object, engine: object = {}): object =>
    existingEnvironment([machines.node(1, 'manager')], {
      engine: { daemon: {}, ...engine },
      registries: { [REGISTRY]: { certificateAuthority, ...registry } },
      stacks: { private: { compose: 'test/matrix/hosts/private.compose.yaml' } },
    });
  const source = (more: object = {}): object => ({ source: { ...sourceOf(mirror, key), ...more } });
  const on = async (command: string): Promise<string> => (await machines.run(1, command)).join('\n');
  const configure = async (engine: object = {}): Promise<void> => {
    environment.configure(settings({ username: login.username }, engine));
    await environment.encrypt(`registries["${REGISTRY}"].password`, login.password);
  };

  beforeAll(async () => {
    await machines.start();
    const booted = machines.boot(1);
    certificateAuthority = await services.servePrivateRegistry(path.join(folder, 'registry'), login);
    key = makeDockerRepository(path.join(folder, 'packages'));
    mirror = await services.serveFolder(path.join(folder, 'packages'));
    await booted;
    environment = await Environment.create('e2e-docker', settings({}));
  });

  afterAll(async () => {
    await services.end();
    await machines.end();
    environment.forget();
    rmSync(folder, { recursive: true });
  });

  it('says which registry needs a login, and where to set it', async () => {
    const { succeeded, text } = await environment.up();
    expect(succeeded).toBe(false);
    expect(text).toMatch(
      /private_web can’t start: cannot pull registry\.lab:5443\/swarm\/httpd:1 from registry\.lab:5443: .*\n.*no service was changed.*\n\s+fix: set username and password under registries\.registry\.lab:5443/,
    );
  });

  it('pulls once the login is set, and stores it on no node', async () => {
    await configure();
    const { text } = succeed(await environment.up());
    expect(await fetchText(`http://127.${SUBNET.slice(3)}.11:8080/`)).toContain('<html');
    const basic = Buffer.from(`${login.username}:${login.password}`).toString('base64');
    for (const secret of [login.password, basic]) {
      expect(text).not.toContain(secret);
      expect(environment.stateFiles()).not.toContain(secret);
    }
    const left =
      'ls -A /root/.docker /dev/shm 2>/dev/null | grep -v : || true; find / -xdev -name config.json -path "*tmp*"';
    expect(await on(left)).toBe('');
  });

  it('takes nothing from a repository whose key has another fingerprint, and changes nothing', async () => {
    await on('docker volume create kept && touch /var/lib/docker/volumes/kept/_data/file');
    const state = 'dpkg -l; systemctl show -p MainPID docker; ls -A /etc/apt/sources.list.d /etc/apt/keyrings';
    const before = await on(state);
    await configure(source({ keyFingerprint: '0'.repeat(40) }));
    const { succeeded, text } = await environment.up();
    expect(succeeded).toBe(false);
    expect(text).toMatch(
      new RegExp(
        `node1: the key at ${mirror}/gpg has the fingerprint ${key.fingerprint}, not 0{40}\\n.*\\(nothing was changed\\)\\n\\s+fix: `,
      ),
    );
    expect(await on(state)).toEqual(before);
  });

  it('moves to the repository with images and volumes, and holds the version', async () => {
    const images = 'docker image ls --quiet --no-trunc';
    const before = await on(images);
    await configure({ ...source(), version: '28.5' });
    succeed(await environment.up());
    const packages = "dpkg-query -W -f '${Package} ${db:Status-Abbrev} ${Version}\\n' 'docker*' 'container*' runc";
    const lines = await on(packages);
    expect(lines).toContain(`docker-ce hi  ${REPOSITORY_VERSION}`);
    expect(lines).toContain(`containerd.io hi  ${REPOSITORY_VERSION}`);
    expect(lines).not.toMatch(/^(docker\.io|docker-cli|containerd|runc) .i/m);
    expect(await on(images)).toEqual(before);
    expect(await on('ls /var/lib/docker/volumes/kept/_data')).toBe('file');
    expect(await fetchText(`http://127.${SUBNET.slice(3)}.11:8080/`)).toContain('<html');
  });

  it('finds a released hold of the version and sets it again; another run changes nothing', async () => {
    expect(succeed(await environment.preview()).operations).toEqual([]);
    await on('apt-mark unhold docker-ce');
    const { operations, text } = succeed(await environment.up({ refresh: true }));
    expect(operations.filter((line) => line.startsWith('update'))).toEqual(['update Engine node1']);
    expect(text).toContain('~held');
    expect(await on('apt-mark showhold')).toContain('docker-ce');
  });

  it('releases the holds once the version is taken out of the file', async () => {
    await configure(source());
    expect(succeed(await environment.up()).operations).toEqual(['update Engine node1']);
    expect(await on('apt-mark showhold')).toBe('');
  });

  it('installs Docker again from a folder on the machine, without any repository, after somebody has removed it', async () => {
    const files = 'Packages,Release,Release.gpg,containerd.io.deb,docker-ce-cli.deb,docker-ce.deb';
    await on(`mkdir /srv/offline && cd /srv/offline && curl -fsS --remote-name-all '${mirror}/{${files}}'`);
    await on('apt-get remove -qq -y --allow-change-held-packages docker-ce && apt-get clean');
    const offline = { url: 'file:///srv/offline', keyUrl: undefined, key: key.publicKey };
    await configure({ ...source(offline), version: '28.5' });
    const { operations } = succeed(await environment.up({ refresh: true }));
    expect(operations).toContain('create Engine node1');
    expect(await on('apt-cache policy docker-ce')).toMatch(/\*{3}.*\n\s+\d+ file:\/srv\/offline/);
    // Swarm starts the service again by itself.
    await on(
      'timeout 60 sh -c "until curl -fs --max-time 5 http://127.0.0.1:8080/ | grep -q html; do sleep 0.5; done"',
    );
  });
});
