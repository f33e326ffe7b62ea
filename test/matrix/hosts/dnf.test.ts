/** The script that installs Docker, with the real dnf 4 and dnf 5 on empty packages with Docker's names. No network. */
import { execFileSync, spawnSync, type SpawnSyncReturns } from 'node:child_process';
import * as fs from 'node:fs';
import { tmpdir } from 'node:os';
import * as path from 'node:path';
import { parseFacts } from '../../../provider/resources/engine/facts';
import factsScript from '../../../provider/resources/engine/facts.sh';
import { INSTALL_SCRIPTS } from '../../../provider/resources/engine/install';
import { withVariables } from '../../support/hosts/scripts';
import { providedBy } from '../../support/tools';

const PACKAGES = 'docker-ce docker-ce-cli';

/** Builds the repository. Version 29.0 refuses to be installed. */
const REPOSITORY = `set -e
build() {
  printf 'Name: %s\\nVersion: %s\\nRelease: 1\\nSummary: a\\nLicense: MIT\\nBuildArch: noarch\\n%%description\\n%%files\\n%b' "$@" >spec
  rpmbuild --quiet -bb --define "_rpmdir $PWD/changes/repository" --define "_topdir $PWD/build" spec
}
for name in ${PACKAGES}; do
  build $name 28.4 ''; build $name 28.5 ''; build $name 29.0 '%pre -p <lua>\\nerror("refused")\\n'
done
build ca-certificates 1 ''; build rpm 1 ''
createrepo_c --quiet changes/repository`;

/** Debian's rpm keeps its database elsewhere than dnf expects, and its dnf has plugins that others leave out. */
const machineWith = (dnf: string): string => `set -e
mkdir -p /etc/yum.repos.d /etc/dnf/vars /etc/rpm
echo 9 >/etc/dnf/vars/releasever
find /usr/lib/python3/dist-packages/dnf-plugins -name '*.py' ! -name versionlock.py -delete
rm -f /etc/dnf/libdnf5-plugins/*.conf
echo '%_dbpath /var/lib/rpm' >/etc/rpm/macros
printf '[own]\\nname=own\\nbaseurl=file:///repository\\ngpgcheck=0\\nmetadata_expire=0\\nskip_if_unavailable=0\\n' >/etc/yum.repos.d/own.repo
ln -s "$(readlink -f /usr/bin/${dnf})" /usr/local/bin/dnf
rpm --install --quiet /repository/noarch/rpm-*
ln -s /usr/bin/true /usr/local/bin/systemctl`;

describe.each([
  [4, 'dnf'],
  [5, 'dnf5'],
])('a pinned Docker with dnf %i', (major, dnf) => {
  let folder: string;
  let base: string;

  const run = (script: string): SpawnSyncReturns<string> => {
    const inside = `mount -t overlay -o lowerdir=${base},upperdir=changes,workdir=work none root
      mount -t proc none root/proc && exec chroot root sh -c "$(cat)"`;
    const env = { PATH: '/usr/local/bin:/usr/bin:/usr/sbin:/bin', HOME: '/root' };
    return spawnSync('unshare', ['--mount', '--net', 'sh', '-ec', inside], {
      cwd: folder,
      env,
      input: script,
      encoding: 'utf8',
    });
  };
  /** @returns the errors of a change that has failed; `done` otherwise */
  const change = (ACTION: string, VERSION: string): string => {
    const { status, stderr } = run(withVariables({ ACTION, VERSION, PACKAGES, CONFLICTS: '' }, INSTALL_SCRIPTS.dnf));
    return status === 0 ? 'done' : stderr;
  };
  const expectHeldAt = (version: string): void => {
    const { packages, heldPackages } = parseFacts(
      run(withVariables({ PACKAGES, REPOSITORIES: '' }, factsScript)).stdout,
    );
    expect([packages['docker-ce'], heldPackages]).toEqual([`0:${version}-1`, PACKAGES.split(' ')]);
    // Status 100 would mean that there is an update.
    expect(run('dnf -q check-update')).toMatchObject({ status: 0 });
  };

  beforeAll(() => {
    base = providedBy('dnf-root');
    folder = fs.mkdtempSync(path.join(tmpdir(), 'dnf-'));
    for (const name of ['changes', 'work', 'root']) fs.mkdirSync(path.join(folder, name));
    execFileSync('sh', ['-c', REPOSITORY], { cwd: folder });
    expect(run(`${machineWith(dnf)}\ndnf --version`).stdout).toMatch(new RegExp(`^(dnf5 version )?${major}\\.`));
  });

  afterAll(() => {
    fs.rmSync(folder, { recursive: true });
  });

  it('is installed and held', () => {
    expect(change('install', '28.4')).toBe('done');
    expectHeldAt('28.4');
  });

  it.each([
    ['a version that does not exist', 'download', '30', /no docker-ce has version 30/],
    ['a download', 'download', '28.5', /^done$/],
    ['an installation that fails', 'install', '29', /transaction failed/i],
  ])('stays held after %s', (_case, action, version, outcome) => {
    expect(change(action, version)).toMatch(outcome);
    expectHeldAt('28.4');
  });

  it('stays held if the repository cannot be read', () => {
    run('mv /repository /gone');
    expect(change('download', '28.5')).toMatch(/Failed to download metadata/);
    run('mv /gone /repository');
    expectHeldAt('28.4');
  });

  it('is upgraded, and held at its new version', () => {
    expect(change('install', '28.5')).toBe('done');
    expectHeldAt('28.5');
  });
});
