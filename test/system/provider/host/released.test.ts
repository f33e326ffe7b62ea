/** Hosts that released versions have set up (test/released): after their scripts, this version finds nothing left to do. */
import * as fs from 'node:fs';
import { runPreflight, prepareHosts } from '../../../../components/hosts';
import { hostSettings } from '../../../../config/hosts';
import { environmentSchema } from '../../../../config/schema';
import { partsOf, type Part } from '../../../../provider/resources/host/parts';
import { type HostInputs } from '../../../../provider/resources/host/properties';
import { parseSettings } from '../../../../provider/resources/host/read-settings';
import { MachineRoot } from '../../../support/hosts/machine-root';
import { existingMachine } from '../../../support/machines';
import { needs } from '../../../support/needs';
import { record, Secret } from '../../../support/record';
import { outputsOf, readReleased, releasedEnvironments, scriptsRunOn } from '../../../support/released/fixtures';
import { settingsScript } from '../../../support/hosts/scripts';

needs('nft');

const UNITS = '/etc/systemd/system';
/** What systemd would do, as far as the scripts ask for it. */
const SYSTEMCTL = `case "$*" in
  *is-active*grace*) exit 1 ;;
  restart*firewall*) sed -n 's/^ExecStart=//p' ${UNITS}/pulumi-swarm-firewall.service |
    while read -r line; do eval "$line" || exit 1; done ;;
  "enable "*mount*) mkdir -p ${UNITS}/multi-user.target.wants; shift 2; cd ${UNITS}/multi-user.target.wants; touch "$@" ;;
  "start "*.mount) mount -t tmpfs none "$(sed -n 's/^Where=//p' "${UNITS}/$2")" ;;
esac`;

let root: MachineRoot;
beforeEach(() => {
  root = new MachineRoot();
  root.addUser('deploy', 1234);
  root.environment.SSH_CONNECTION = '10.9.0.4 50000 10.9.0.1 2222';
  fs.mkdirSync(root.etc('systemd/system'), { recursive: true });
  fs.mkdirSync(`${root.folder}/lib/nfs`, { recursive: true });
  root.install('modprobe', 'for module; do case $module in --*) ;; *) echo "builtin $module" ;; esac; done');
  root.install('dpkg-query', 'echo "installed curl, iptables, nfs-common, nfs-kernel-server"');
  root.install('systemctl', SYSTEMCTL);
  root.install('systemd-escape', 'echo "$2" | sed "s,^/,,; s,/,-,g"');
  root.install('timeout', 'case "$*" in *dev/tcp*) exit 0 ;; esac; exec /usr/bin/timeout "$@"');
  root.install('exportfs', 'cat /etc/exports.d/* >/var/lib/nfs/etab');
});
afterEach(() => {
  root.remove();
});

type Released = ReturnType<typeof readReleased>;

/** What this version gives a host, in both resources. */
async function partsNow({ config, state }: Released, name: string): Promise<Part[]> {
  const written = environmentSchema.parse(config);
  // Without the key, that release has set up no firewall, and this one adds it.
  const file = { ...written, hosts: { firewall: false as const, ...written.hosts } };
  const nodes = file.nodes.map((node) => ({
    ...node,
    address: node.address as string,
    hostKey: node.hostKey as string,
  }));
  const program = (): void => {
    const candidates = nodes.map(({ name, role, address }) => ({
      name,
      role,
      machine: existingMachine(name, address),
    }));
    const { preflight, machines } = runPreflight('test', candidates, {});
    prepareHosts('test', machines, { preflight, settings: hostSettings(file), managers: [] });
  };
  const { registrations } = await record(program, {
    outputs: ({ type, name }) => (type === 'swarm:index:KeyPair' ? outputsOf(state, type, name) : {}),
  });
  const given = registrations.filter(({ id }) => [`Host ${name}`, `Host ${name}-members`].includes(id));
  return given.flatMap(({ inputs }) => partsOf(plain(inputs) as HostInputs, nodes));
}

function plain(value: unknown): unknown {
  if (value instanceof Secret) return plain(value.value);
  if (Array.isArray(value)) return value.map(plain);
  if (typeof value !== 'object' || value === null) return value;
  return Object.fromEntries(Object.entries(value).map(([key, one]) => [key, plain(one)]));
}

// Later releases store no scripts in the state.
const environments = releasedEnvironments().filter(([release]) => release === 'fda450f');

describe.each(environments)('%s, environment %s', (release, environment) => {
  const released = readReleased(release, environment);
  // A disk takes LVM, which only a real machine has.
  const names = released.config.nodes.filter(({ dockerDisk }) => dockerDisk === undefined).map(({ name }) => name);

  it.each(names)('leaves nothing to set up again on %s', async (name) => {
    const parts = await partsNow(released, name);
    const scripts = scriptsRunOn(name, released.state).map((script) => `(\n${script})`);
    // The folders that are exported and mounted are in them.
    const folders = 'mount -t tmpfs none /srv && mount -t tmpfs none /mnt';
    const { status, stdout, stderr } = root.run(
      [folders, ...scripts, 'echo LOOK', settingsScript(name, parts)].join('\n'),
    );
    expect([status, stderr]).toEqual([0, '']);
    const { found, wanted } = parseSettings(stdout.replace(/^[^]*LOOK\n/, ''));
    expect(Object.keys(wanted)).not.toEqual([]);
    expect(found).toEqual(wanted);
  });
});
