/** Which packages, from where, a machine's engine takes. */
import { chooseSoftware, isRefusal, PACKAGES_OF_INTEREST, type SoftwareFacts } from '../../../../core/engine/software';
import { checkSource, type EngineSource } from '../../../../core/engine/source';

const FINGERPRINT = 'D4E822C3AAFAEFB2D6DBFA8C5062272DDD8E9CDC';

const debian = (more: Partial<SoftwareFacts> = {}): SoftwareFacts => ({
  ...{ manager: 'apt', distribution: 'debian 13', codename: 'trixie', packageArchitecture: 'amd64', packages: {} },
  ...more,
});
const rocky = (more: Partial<SoftwareFacts> = {}): SoftwareFacts => ({
  ...{ manager: 'dnf', distribution: 'rocky 9.4', codename: '', packageArchitecture: 'aarch64', packages: {} },
  ...more,
});
const choose = (facts: SoftwareFacts, source?: EngineSource, packages?: string[]) => {
  const choice = chooseSoftware({ source, packages }, facts);
  if (isRefusal(choice)) throw new Error(`${choice.cause}; ${choice.fix}`);
  return choice;
};

describe('without engine.source', () => {
  it.each([
    ['debian 13', ['docker.io', 'docker-cli']],
    ['debian 12', ['docker.io']],
    ['debian ', ['docker.io', 'docker-cli']],
    ['ubuntu 24.04', ['docker.io']],
    ['raspbian 12', ['docker.io']],
  ])('%s gets the distribution’s own packages', (distribution, packages) => {
    expect(choose(debian({ distribution }))).toEqual({ manager: 'apt', packages, conflicts: [] });
  });

  it('Fedora and Amazon Linux get their own packages, by dnf', () => {
    expect(choose(rocky({ distribution: 'fedora 42' })).packages).toEqual(['moby-engine', 'docker-cli']);
    expect(choose(rocky({ distribution: 'amzn 2023' }))).toMatchObject({ manager: 'dnf', packages: ['docker'] });
  });

  it('an installed Docker is used, whatever its source, and no package is removed', () => {
    const packages = { 'docker-ce': '5:28.0.0-1', 'docker-ce-cli': '5:28.0.0-1', 'docker-compose': '1.29' };
    const expected = { manager: 'apt', packages: ['docker-ce', 'docker-ce-cli'], conflicts: [] };
    expect(choose(debian({ packages }))).toEqual(expected);
    expect(choose(debian({ packages: { 'docker-cli': '26.1' } })).packages).toEqual(['docker.io', 'docker-cli']);
  });

  it('a distribution without Docker packages is refused in one line that lists those with them', () => {
    expect(() => choose(rocky())).toThrow(
      'rocky 9.4 has no Docker package of its own that pulumi-swarm knows; ' +
        'set engine.source or engine.packages; known distributions: debian, ubuntu, raspbian, fedora, amzn',
    );
  });

  it('a machine with another package manager is refused', () => {
    expect(() => choose(debian({ distribution: 'alpine 3.22', manager: undefined }))).toThrow(
      /^alpine 3\.22 has neither apt-get nor dnf; install Docker yourself/,
    );
  });
});

describe('with Docker’s own repositories as source', () => {
  const docker: EngineSource = { kind: 'docker' };

  it('apt systems get the repository of their code name, with Docker’s apt key', () => {
    const { packages, repository } = choose(debian({ packageArchitecture: 'arm64' }), docker);
    expect(packages).toEqual(['docker-ce', 'docker-ce-cli', 'containerd.io']);
    expect(repository).toEqual({
      path: '/etc/apt/sources.list.d/docker.sources',
      text: `# From engine.source of the environment file.
# Key: 9DC858229FC7DD38854AE2D88D81803C0EBFCD88
Types: deb
URIs: https://download.docker.com/linux/debian
Suites: trixie
Components: stable
Architectures: arm64
Signed-By: /etc/apt/keyrings/docker.gpg
`,
      key: {
        path: '/etc/apt/keyrings/docker.gpg',
        fingerprint: '9DC858229FC7DD38854AE2D88D81803C0EBFCD88',
        url: 'https://download.docker.com/linux/debian/gpg',
      },
    });
  });

  it('dnf systems get the folder of their distribution, with Docker’s rpm key', () => {
    const { repository } = choose(rocky(), docker);
    expect(repository?.text).toBe(`# From engine.source of the environment file.
# Key: 060A61C51B558A7F742B77AAC52FEB6B621E9F35
[docker-ce-stable]
name=Docker
baseurl=https://download.docker.com/linux/centos/9/aarch64/stable
enabled=1
gpgcheck=1
gpgkey=file:///etc/pki/rpm-gpg/RPM-GPG-KEY-docker-ce
`);
    const urls = ['rhel 9.4', 'fedora 42', 'centos 10'].map(
      (distribution) => /baseurl=(.*)/.exec(choose(rocky({ distribution }), docker).repository?.text ?? '')?.[1],
    );
    expect(urls).toEqual([
      'https://download.docker.com/linux/rhel/9/aarch64/stable',
      'https://download.docker.com/linux/fedora/42/aarch64/stable',
      'https://download.docker.com/linux/centos/10/aarch64/stable',
    ]);
  });

  it.each(['rocky', 'almalinux', 'ol'])('%s 8 gets RHEL’s repository, as that of CentOS 8 has ended', (id) => {
    const textOf = (release: string): string | undefined =>
      choose(rocky({ distribution: `${id} ${release}` }), docker).repository?.text;
    expect(textOf('8.10')).toContain('baseurl=https://download.docker.com/linux/rhel/8/aarch64/stable\n');
    expect(textOf('9.4')).toContain('baseurl=https://download.docker.com/linux/centos/9/aarch64/stable\n');
  });

  it('Raspbian 13 gets Debian’s repository, as it has none of its own', () => {
    const facts = debian({ distribution: 'raspbian 13', codename: 'trixie', packageArchitecture: 'armhf' });
    const { repository } = choose(facts, docker);
    expect(repository?.text).toContain('URIs: https://download.docker.com/linux/debian\nSuites: trixie\n');
    expect(repository?.key.url).toBe('https://download.docker.com/linux/debian/gpg');
  });

  it.each(['amd64', 'arm64', 'armhf', 's390x'])('Debian and Ubuntu are supported on %s', (packageArchitecture) => {
    expect(choose(debian({ packageArchitecture }), docker).repository).toBeDefined();
    expect(choose(debian({ distribution: 'ubuntu 24.04', packageArchitecture }), docker).repository).toBeDefined();
  });

  it('a mirror and another channel can be used', () => {
    const mirror: EngineSource = { kind: 'docker', url: 'http://mirror.lan/docker/', channel: 'test' };
    const { repository } = choose(debian({ distribution: 'raspbian 12', packageArchitecture: 'armhf' }), mirror);
    expect(repository?.text).toMatch(/URIs: http:\/\/mirror\.lan\/docker\/raspbian\n[^]*Components: test\n/);
    expect(repository?.key.url).toBe('http://mirror.lan/docker/raspbian/gpg');
  });

  it.each([
    ['linuxmint 22', 'amd64'],
    ['debian 10', 'amd64'],
    ['debian 13', 'mips64el'],
  ])('%s on %s is refused in one line that lists what is supported', (distribution, architecture) => {
    expect(() => choose(debian({ distribution, packageArchitecture: architecture }), docker)).toThrow(
      new RegExp(
        `^Docker’s own repositories do not support ${distribution} on ${architecture}; .*debian 11\\+ \\(amd64`,
      ),
    );
  });

  it('conflicting packages are removed, and no others', () => {
    const packages = { 'docker.io': '26.1', 'docker-cli': '26.1', containerd: '1.7', runc: '1.1', podman: '5' };
    expect(choose(debian({ packages }), docker).conflicts).toEqual(['docker.io', 'docker-cli', 'containerd', 'runc']);
    expect(choose(debian({ packages: { 'docker-ce': '5:28' } }), docker).conflicts).toEqual([]);
  });

  it('a change back to the distribution’s packages removes Docker’s', () => {
    const packages = {
      'docker-ce': '5:28',
      'docker-ce-cli': '5:28',
      'containerd.io': '1.7',
      'docker-buildx-plugin': '0',
    };
    const found = choose(debian({ packages }), { kind: 'distribution' });
    expect(found.packages).toEqual(['docker.io', 'docker-cli']);
    expect(found.conflicts).toEqual(['docker-ce', 'docker-ce-cli', 'containerd.io', 'docker-buildx-plugin']);
    expect(found.repository).toBeUndefined();
  });
});

describe('with a custom repository as source', () => {
  const apt: EngineSource = {
    kind: 'apt',
    url: 'http://mirror.lan/debian',
    keyFingerprint: FINGERPRINT,
    keyUrl: 'file:/k',
  };

  it('apt takes a suite and components, which have defaults', () => {
    expect(choose(debian(), apt).repository?.text).toMatch(/Suites: trixie\nComponents: main\nArchitectures: amd64\n/);
    const other = choose(debian(), { ...apt, suite: 'bookworm', components: ['main', 'contrib'] });
    expect(other.repository?.text).toMatch(/Suites: bookworm\nComponents: main contrib\n/);
    expect(choose(debian(), { ...apt, suite: './' }).repository?.text).not.toMatch(/Components/);
  });

  it('other package names than Docker’s can be given', () => {
    expect(choose(debian(), apt, ['docker.io']).packages).toEqual(['docker.io']);
    expect(choose(debian(), apt).packages[0]).toBe('docker-ce');
  });

  it('a machine with another package manager is refused', () => {
    expect(() => choose(rocky(), apt)).toThrow(
      'rocky 9.4 installs packages with dnf, but engine.source has the kind apt; set engine.source.kind to rpm',
    );
  });
});

it('the query of a machine covers every package that the choice of software may depend on', () => {
  expect(PACKAGES_OF_INTEREST).toEqual(expect.arrayContaining(['docker-ce', 'docker.io', 'moby-engine', 'runc']));
});

describe('the check of engine.source in preview', () => {
  const problems = (source: EngineSource) =>
    checkSource(source, 'source').map(({ path, message }) => `${path}: ${message}`);
  const rpm = { kind: 'rpm', url: 'https://mirror.lan/rpm/$basearch', keyFingerprint: FINGERPRINT } as const;

  it('accepts a valid source', () => {
    expect(problems({ kind: 'docker' })).toEqual([]);
    expect(problems({ ...rpm, keyUrl: 'https://mirror.lan/key' })).toEqual([]);
  });

  it.each<[EngineSource, RegExp]>([
    [{ kind: 'docker', url: 'mirror.lan' }, /^source\.url: must be a URL/],
    [{ kind: 'docker', url: 'http://mirror.lan/a\nenabled=0' }, /^source\.url: must be a URL/],
    [{ ...rpm, keyUrl: 'ftp://x' }, /^source\.keyUrl: must be a URL/],
    [rpm, /^source\.keyUrl: set either keyUrl or key/],
    [{ ...rpm, keyUrl: 'file:/k', key: 'x' }, /^source\.keyUrl: set either keyUrl or key/],
    [{ ...rpm, keyUrl: 'file:/k', keyFingerprint: '0EBFCD88' }, /^source\.keyFingerprint: must be a fingerprint, 40/],
    [{ ...rpm, key: 'no key' }, /^source\.key: holds no OpenPGP public key/],
    [{ ...rpm, kind: 'apt', keyUrl: 'file:/k', suite: 'a b' }, /^source\.suite: must be a suite/],
    [
      { ...rpm, kind: 'apt', keyUrl: 'file:/k', suite: './', components: ['main'] },
      /^source\.components: .*has no components/,
    ],
  ])('refuses %j', (source, message) => {
    expect(problems(source)[0]).toMatch(message);
  });
});
