/** The parts of a host, with the scripts that set up and check each of them. */
import { type HostScript } from '../../core/hosts/script';
import { DATA_PATH_PORT } from '../../core/settings/cluster';
import ownConnection from '../../core/ssh/own-connection.sh';
import { dockerDisk } from './docker-disk';
import { entries } from './entries';
import { firewall, noFirewall } from './firewall';
import { kernelModules, kernelParameters, swarmModules, swarmParameters } from './kernel';
import inspectDisk from './inspect/docker-disk.sh';
import inspectEntries from './inspect/entries.sh';
import inspectFirewall from './inspect/firewall.sh';
import inspectHostname from './inspect/hostname.sh';
import inspectModules from './inspect/kernel-modules.sh';
import inspectParameters from './inspect/kernel-parameters.sh';
import inspectNfs from './inspect/nfs.sh';
import inspectPackages from './inspect/packages.sh';
import inspectCertificates from './inspect/registry-certificates.sh';
import inspectSshKeys from './inspect/ssh-keys.sh';
import { type MemberHost } from './member-host';
import { nfs, noNfs } from './nfs';
import { inspectOpenPorts, openPorts } from './open-ports';
import { packages } from './packages';
import { type HostInputs, type PartName } from './properties';
import { registryCertificates } from './registry-certificates';
import firewallPaths from './scripts/firewall-paths.sh';
import hostnameScript from './scripts/hostname.sh';
import missingPackages from './scripts/missing-packages.sh';
import nfsPaths from './scripts/nfs-paths.sh';
import sshPaths from './scripts/ssh-paths.sh';
import parameterFile from './scripts/parameter-file.sh';
import { sshKeys } from './ssh-keys';

export interface Part {
  /** Begins the paths of its settings. */
  name: string;
  /** Sets up the part, in this order. */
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
    ...part('firewall', inputs.firewall, ownConnection + firewallPaths + inspectFirewall, ({ policy, ...rules }) => [
      policy === 'none'
        ? noFirewall
        : firewall({ dataPathPort: DATA_PATH_PORT, allow: [], ...rules, policy, members: addresses }),
    ]),
    ...part('openSwarmPorts', inputs.openSwarmPorts, inspectOpenPorts, (ports) => [openPorts(ports, name, members)]),
    ...part('nfs', inputs.nfs, nfsPaths + inspectNfs, (settings) => [
      settings.exports.length + settings.mounts.length === 0 ? noNfs : nfs(settings, name, members, settings.service),
    ]),
  ];
}

function part<Value>(
  name: PartName,
  value: Value | undefined,
  inspectScript: string,
  scriptsFor: (value: Value) => HostScript[],
): Part[] {
  return value === undefined ? [] : [{ name, inspectScript, setupScripts: scriptsFor(value) }];
}
