/**
 * Turns the inputs of a Host into shell scripts. Each top-level input, such as `packages`, `sysctl` or `firewall`, is a
 * part of the host. A part has one script that inspects the machine, and scripts that set it up. set-up.ts inspects all
 * parts, and sets up those that differ. The imported `.sh` files are texts, which are joined with `+`.
 */
import { activeFirewallsScript, FIREWALLD_PRIORITY, rulesFor, UFW_COMMENT } from '../../../core/hosts/firewalls';
import { type HostScript } from '../../../core/hosts/script';
import { type DockerDisk } from '../../../core/hosts/settings';
import { DATA_PATH_PORT } from '../../../core/settings/cluster';
import { type OpenSwarmPorts, type MemberHost } from '../../../core/settings/values';
import ownConnection from '../../../core/ssh/own-connection.sh';
import { iptablesRules, nftablesRules, type FirewallRules } from './firewall-rules';
import inspectDisk from './inspect/docker-disk.sh';
import inspectEntries from './inspect/entries.sh';
import inspectFirewall from './inspect/firewall.sh';
import inspectHostname from './inspect/hostname.sh';
import inspectModules from './inspect/kernel-modules.sh';
import inspectParameters from './inspect/kernel-parameters.sh';
import inspectNfs from './inspect/nfs.sh';
import inspectOpenPorts from './inspect/open-ports.sh';
import inspectPackages from './inspect/packages.sh';
import inspectCertificates from './inspect/registry-certificates.sh';
import inspectSshKeys from './inspect/ssh-keys.sh';
import { kernelModules, kernelParameters, swarmModules, swarmParameters } from './kernel';
import { nfs, noNfs } from './nfs';
import { packages } from './packages';
import { type HostInputs, type PartName } from './properties';
import diskScript from './scripts/docker-disk.sh';
import entriesScript from './scripts/entries.sh';
import firewallPaths from './scripts/firewall/firewall-paths.sh';
import removeFirewall from './scripts/firewall/firewall-remove.sh';
import firewallScript from './scripts/firewall/firewall.sh';
import hostnameScript from './scripts/hostname.sh';
import missingPackages from './scripts/missing-packages.sh';
import nfsPaths from './scripts/nfs-paths.sh';
import listing from './scripts/firewall/open-ports-listing.sh';
import openPortsScript from './scripts/firewall/open-ports.sh';
import parameterFile from './scripts/parameter-file.sh';
import certificatesScript from './scripts/registry-certificates.sh';
import rulesUnits from './scripts/firewall/rules-units.sh';
import sshPaths from './scripts/ssh-paths.sh';
import { sshKeys } from './ssh-keys';

const firewallFunctions = firewallPaths + rulesUnits;

export interface Part {
  /** The first segment of the paths of the part's settings, such as `sysctl` in `sysctl.vm.max_map_count`. */
  name: string;
  /** The scripts that set up the part, in the order in which they run. */
  setupScripts: HostScript[];
  /** Script that reads the current settings; runs after inspect/begin.sh, with the variables of the setup. */
  inspectScript: string;
}

/**
 * Returns the declared parts of a host, in the order of PART_NAMES.
 * @param members all hosts
 */
export function partsOf(inputs: HostInputs, members: readonly MemberHost[]): Part[] {
  const { name } = inputs;
  const addresses = members.map(({ address }) => address);
  const hasPackages = inputs.packages !== undefined && inputs.packages.length > 0;
  return [
    ...part('hostname', inputs.hostname, inspectHostname, (hostname) => [
      { script: hostnameScript, variables: { MACHINE: hostname } },
    ]),
    ...part('packages', hasPackages ? inputs.packages : undefined, missingPackages + inspectPackages, (names) => [
      packages(names),
    ]),
    ...part('kernelModules', inputs.kernelModules, inspectModules, (names) => [swarmModules, kernelModules(names)]),
    ...part('sysctl', inputs.sysctl, parameterFile + inspectParameters, (values) => [
      swarmParameters,
      kernelParameters(values),
    ]),
    ...part('registryAuthorities', inputs.registryAuthorities, inspectCertificates, (authorities) => [
      registryCertificates(authorities),
    ]),
    ...part('dockerDisk', inputs.dockerDisk, inspectDisk, (disk) => [dockerDisk(disk)]),
    ...part('entries', inputs.entries, inspectEntries, (isWanted) => [
      entries(isWanted ? members.filter((member) => member.name !== name) : []),
    ]),
    ...part('sshKeys', inputs.sshKeys, sshPaths + inspectSshKeys, (users) => [sshKeys(users, members)]),
    ...part(
      'firewall',
      inputs.firewall,
      ownConnection + firewallFunctions + inspectFirewall,
      ({ policy, ...rules }) => [
        policy === 'none'
          ? noFirewall
          : firewall({ dataPathPort: DATA_PATH_PORT, allow: [], ...rules, policy, members: addresses }),
      ],
    ),
    ...part('openSwarmPorts', inputs.openSwarmPorts, activeFirewallsScript + listing + inspectOpenPorts, (ports) => [
      openPorts(ports, name, members),
    ]),
    ...part('nfs', inputs.nfs, nfsPaths + inspectNfs, (settings) => [
      settings.exports.length + settings.mounts.length === 0 ? noNfs : nfs(settings, name, members, settings.service),
    ]),
  ];
}

/** Returns a list with the one part, or an empty list if its input isn't declared. */
function part<Value>(
  name: PartName,
  value: Value | undefined,
  inspectScript: string,
  scriptsFor: (value: Value) => HostScript[],
): Part[] {
  return value === undefined ? [] : [{ name, inspectScript, setupScripts: scriptsFor(value) }];
}

/** Puts Docker's data on a separate disk. */
export function dockerDisk({ device, filesystem, dataRoot }: DockerDisk): HostScript {
  return {
    script: diskScript,
    variables: { DOCKER_DISK: device, DOCKER_DISK_FILESYSTEM: filesystem, DOCKER_DISK_MOUNT: dataRoot },
  };
}

/** Writes the names and addresses of other hosts to /etc/hosts; without any, removes the old ones. */
export function entries(others: readonly Pick<MemberHost, 'name' | 'address'>[]): HostScript {
  return {
    script: entriesScript,
    variables: { HOST_ENTRIES: others.map(({ name, address }) => `${address} ${name}`).join('\n') },
  };
}

/**
 * Makes engines trust registries with a private certificate authority. Runs on every host, so that removed
 * certificates are deleted.
 * @param authorities certificates in PEM, by registry host
 */
export function registryCertificates(authorities: Readonly<Record<string, string>>): HostScript {
  const lines = Object.entries(authorities)
    .sort(([one], [other]) => (one < other ? -1 : 1))
    .map(([host, pem]) => `${host} ${Buffer.from(pem).toString('base64')}`);
  return { script: certificatesScript, variables: { CERTIFICATES: lines.join('\n') } };
}

/** Opens the swarm's ports to the other members, in ufw and firewalld where they are active. */
function openPorts(
  { dataPathPort = DATA_PATH_PORT }: OpenSwarmPorts,
  name: string,
  members: readonly MemberHost[],
): HostScript {
  const others = members.filter((member) => member.name !== name).map(({ address }) => address);
  return {
    script: activeFirewallsScript + listing + openPortsScript,
    variables: {
      UFW_COMMENT,
      UFW_RULES: rulesFor('ufw', others, dataPathPort).join('\n'),
      FIREWALLD_PRIORITY,
      FIREWALLD_RULES: rulesFor('firewalld', others, dataPathPort).join('\n'),
      OWN_ADDRESS: members.find((member) => member.name === name)?.address ?? '',
    },
  };
}

/** Opens the swarm's ports to its members only. */
export function firewall(rules: FirewallRules): HostScript {
  return {
    script: ownConnection + firewallFunctions + removeFirewall + firewallScript,
    variables: {
      FIREWALL: 'yes',
      FIREWALL_MEMBERS: rules.members.join('\n'),
      NFTABLES_RULES: nftablesRules(rules),
      IPTABLES_RULES: iptablesRules(rules, 4),
      IP6TABLES_RULES: iptablesRules(rules, 6),
    },
  };
}

/** Removes the firewall rules. */
export const noFirewall: HostScript = { script: firewallFunctions + removeFirewall, variables: { FIREWALL: 'no' } };
