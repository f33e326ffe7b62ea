/** Every script that machines get, as the product joins it, and with its variables. */
import mayUseDocker from '../../../components/images/scripts/may-use-docker.sh';
import pushIndex from '../../../components/images/scripts/push-index.sh';
import { type HostScript, joinScripts } from '../../../core/hosts/script';
import httpsParts from '../../../core/https/parts.sh';
import httpsRoutes from '../../../core/https/routes.sh';
import httpsProxy from '../../../core/https/serve.sh';
import { type SshConnection } from '../../../core/ssh/session';
import { CHECKS } from '../../../core/swarm/examination/checks';
import { surroundingsOf } from '../../../core/swarm/examination/judge';
import { type Access } from '../../../operations/access/access';
import { PROGRAM_TEXT as backupProgram, START_SCRIPT, STATE_SCRIPT } from '../../../operations/backup/program';
import { inParallel, QUESTIONS_SCRIPT } from '../../../operations/examination/ask';
import { REPAIR_SCRIPT } from '../../../operations/examination/repair';
import portCounters from '../../../operations/health/network/port-counters.sh';
import reachability from '../../../operations/health/network/reachability.sh';
import routes from '../../../operations/health/network/routes.sh';
import servers from '../../../operations/services/servers.sh';
import speaksTls from '../../../operations/services/speaks-tls.sh';
import { provideBuildKit } from '../../../operations/images/build';
import buildImage from '../../../operations/images/build.sh';
import contextsFolder from '../../../operations/images/contexts.sh';
import listContext from '../../../operations/images/list-context.sh';
import removeContexts from '../../../operations/images/remove-contexts.sh';
import removeImages from '../../../operations/images/remove.sh';
import missingPaths from '../../../operations/release/missing-paths.sh';
import { noTimer } from '../../../operations/schedules/timer';
import tryLogin from '../../../operations/release/try-login.sh';
import { PROGRAM_TEXT as scheduler } from '../../../operations/schedules/program';
import relay from '../../../operations/tunnel/relay.sh';
import { validateDaemonFile } from '../../../operations/access/daemon';
import { managePackages } from '../../../operations/update/packages';
import volumeCopy from '../../../operations/data/copy.sh';
import volumeFiles from '../../../operations/data/files.sh';
import { backupPart, noBackup, trySettings } from '../../../provider/resources/backup/settings';
import raftState from '../../../provider/resources/cluster/raft-state.sh';
import { collectFacts } from '../../../provider/resources/engine/facts';
import { changePackages, type Installation } from '../../../provider/resources/engine/install';
import { REPOSITORY_SCRIPT } from '../../../provider/resources/engine/repository';
import { noNfs } from '../../../provider/resources/host/nfs';
import { noFirewall, type Part, partsOf } from '../../../provider/resources/host/parts';
import { type HostPartInputs } from '../../../provider/resources/host/properties';
import { filterPart, filterRemoval } from '../../../provider/resources/port-filter/part';
import { readState } from '../../../provider/resources/preflight/machine-state';
import { timerPart } from '../../../provider/resources/scheduler/timer';
import { StaticAddressResource } from '../../../provider/resources/static-address/resource';
import { settings as preflightSettings } from '../../unit/core/swarm/preflight/builders';
import { recordedMachines } from '../examination/recorded';
import { settingsScript, withVariables } from './scripts';
import { contextOf } from '../provider/swarm';

const machine = { name: 'node1', connection: { host: 'node1' } };
const context = contextOf('dev');
const backup = { ...machine, environment: 'home', repository: '/backups', password: 'word' };

const HOST: Required<HostPartInputs> = {
  hostname: 'node1',
  packages: ['vim'],
  kernelModules: [],
  sysctl: {},
  registryAuthorities: {},
  dockerDisk: { device: '/dev/vdb', filesystem: 'ext4', dataRoot: '/var/lib/docker' },
  entries: true,
  sshKeys: [],
  firewall: { policy: 'drop' },
  openSwarmPorts: {},
  nfs: { server: 'node1', exports: [{ path: '/srv', clients: ['members'], options: ['rw'] }], mounts: [] },
};

/** Returns the scripts by names for messages. */
export async function machineScripts(): Promise<Record<string, string>> {
  const parts = [
    ...partsOf({ ...machine, ...HOST }, []),
    filterPart({ name: 'node1', rules: { policy: 'closed', allow: [] }, ports: [] }, []),
    timerPart({ stack: 'shop' }),
    backupPart(backup),
  ];
  const alone = (script: HostScript): string => joinScripts('node1', [script]);
  const empty = (...names: string[]) => Object.fromEntries(names.map((name) => [name, '']));
  const address = { ...machine, address: '10.0.0.5', prefixLength: 24 };
  return {
    ...Object.fromEntries(parts.flatMap(scriptsOfPart)),
    'removing the firewall': alone(noFirewall),
    'removing NFS': alone(noNfs),
    // Only a function of paths.sh that a removal doesn't call reads these.
    'removing the port filter': alone({
      ...filterRemoval('own', 'id'),
      variables: empty('NFTABLES_FILTER', 'IPTABLES_FILTER', 'IP6TABLES_FILTER'),
    }),
    'removing the timer': alone(noTimer('shop')),
    'removing backups': alone(noBackup),
    'trying the settings of backups': alone(trySettings(backup)),
    'access to Docker': alone({ script: mayUseDocker }),
    'image index': alone({ script: pushIndex, variables: empty('REFERENCE', 'IMAGES', 'USERNAME', 'PASSWORD') }),
    preflight: await sentBy((ssh) => readState(ssh, preflightSettings, context.signal)),
    // The script reads ID from /etc/os-release.
    facts: `ID=debian\n${await sentBy((ssh) => collectFacts(ssh, [], context.signal))}`,
    apt: await sentBy((ssh) => changePackages(ssh, 'install', installation('apt'), context)),
    dnf: await sentBy((ssh) => changePackages(ssh, 'install', installation('dnf'), context)),
    'daemon.json': await sentBy((ssh) => validateDaemonFile(ssh, {}, context)),
    update: await sentBy((ssh) => managePackages(ssh, 'update', context)),
    'static address': await sentBy((ssh) => new StaticAddressResource(accessTo(ssh)).create(address, context)),
    // Each action gets only the variables that it needs.
    repository: withVariables(
      empty('ACTION', 'MANAGER', 'FILE', 'TEXT', 'KEY', 'KEY_FILE', 'KEY_URL'),
      REPOSITORY_SCRIPT,
    ),
    BuildKit: await sentBy((ssh) => provideBuildKit(ssh, 1, context)),
    'copy of a build context': withVariables(empty('NAME'), contextsFolder + listContext),
    'removing copies of build contexts': withVariables({}, contextsFolder + removeContexts),
    'building an image': withVariables(
      empty('FOLDER', 'DOCKERFILE', 'RULES', 'BUILDKIT', 'BASES', 'PULL', 'LOGINS', 'SECRETS'),
      buildImage,
    ),
    'removing images': removeImages,
    'raft state': withVariables(empty('ROOT'), raftState),
    // The program reads its settings from a file.
    'backup program': `${trySettings(backup).variables?.SETTINGS ?? ''}\n${backupProgram}\n`,
    scheduler: `${scheduler}\n`,
    'starting a backup': START_SCRIPT,
    'state of backups': STATE_SCRIPT,
    'files of volumes': volumeFiles,
    'copy of a volume': volumeCopy,
    // Both source the fragment from a file in their container.
    'routes of a stack': httpsParts + httpsRoutes,
    'HTTPS proxy': httpsParts + httpsProxy,
    relay,
    reachability: withVariables(empty('WAIT_SECONDS'), reachability),
    'port counters': portCounters,
    routes: withVariables(empty('PROXY_PID', 'RESOLV_CONF', 'ANSWER_SECONDS'), speaksTls + routes),
    servers: withVariables(empty('ANSWER_SECONDS'), speaksTls + servers),
    'missing paths': missingPaths,
    'login of a database': withVariables(empty('KIND', 'LOGIN', 'PASSWORD'), tryLogin),
    examination: QUESTIONS_SCRIPT,
    'second round of an examination': inParallel(followUps()),
    repair: withVariables(empty('STEP'), REPAIR_SCRIPT),
  };
}

/** Returns a script of each check that has a second round. */
function followUps(): string[] {
  const swarms = ['read-only', 'full-disk', 'manager-cut-off', 'docker-hangs', 'frozen-task'].map(recordedMachines);
  return CHECKS.flatMap(({ followUp }) => {
    const scripts = swarms.flatMap((all) => all.flatMap((one) => followUp?.(one, surroundingsOf(all, 'home')) ?? []));
    return scripts.slice(0, 1);
  });
}

function scriptsOfPart(part: Part): [string, string][] {
  return [
    [`setting up ${part.name}`, joinScripts('node1', part.setupScripts)],
    [`checking ${part.name}`, settingsScript('node1', [part])],
  ];
}

function installation(manager: 'apt' | 'dnf'): Installation {
  return { software: { manager, packages: [], conflicts: [] }, limitSeconds: 1 };
}

function accessTo(ssh: SshConnection): Access {
  return { ssh: () => Promise.resolve(ssh) } as unknown as Access;
}

/** Returns the input of the first command of a step, which never gets its answer. */
function sentBy(step: (ssh: SshConnection) => Promise<unknown>): Promise<string> {
  return new Promise((resolve, reject) => {
    const exec = (_command: string, { stdin }: { stdin: string }): Promise<never> => {
      resolve(stdin);
      return new Promise(() => undefined);
    };
    const run = (_step: string, ...call: Parameters<typeof exec>): Promise<never> => exec(...call);
    step({ machine: 'node1', exec, run } as unknown as SshConnection).catch(reject);
  });
}
