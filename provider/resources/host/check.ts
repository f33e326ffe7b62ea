/** Rejects settings of a host that would be invalid or have another meaning on the machine. */
import * as rules from '../../../core/hosts/rules';
import { type AllowedTraffic } from '../../../core/hosts/settings';
import { childPath, type PropertyPath } from '../../../core/state/values';
import { type CheckFailure, type PreviewInputs } from '../../protocol/resource';
import { connectionFailures, getResolved, limitFailures } from '../../run/inputs';
import { type HostInputs, type HostPartInputs } from './properties';

type Rule = rules.TextRule;
/** A value with its path and rule. */
type Tried = [PropertyPath, string | number | undefined, Rule];

/** Host names as described in hostname(7). */
const hostname: Rule = {
  isGood: (text) => /^(?!-)[A-Za-z0-9-]{1,63}(?<!-)(\.(?!-)[A-Za-z0-9-]{1,63}(?<!-))*$/.test(text),
  error: 'must be a host name: letters, digits and dashes',
};

const packageNames: Rule = {
  ...rules.packageName,
  isGood: (text) => text.split(' ').length <= 2 && text.split(' ').every(rules.packageName.isGood),
};

const filesystem: Rule = { isGood: (text) => ['ext4', 'xfs'].includes(text), error: 'must be ext4 or xfs' };
const policy: Rule = {
  isGood: (text) => ['accept', 'drop', 'none'].includes(text),
  error: 'must be accept, drop or none',
};
const protocol: Rule = { isGood: (text) => ['tcp', 'udp'].includes(text), error: 'must be tcp or udp' };
const registry: Rule = {
  isGood: (text) => /^[A-Za-z0-9][A-Za-z0-9.-]*(:\d+)?$/.test(text),
  error: 'must be the host of a registry, such as registry.lan:5000',
};

/** Returns the invalid settings of a host. */
export function hostFailures(inputs: PreviewInputs<HostInputs>): CheckFailure[] {
  return [
    ...connectionFailures(inputs.connection, 'connection'),
    ...limitFailures(inputs.limits),
    ...partFailures(inputs),
  ];
}

function partFailures(inputs: PreviewInputs<HostInputs>): CheckFailure[] {
  // Checks each part separately, so that an unknown part does not prevent the check of the others.
  const known = Object.entries(inputs).flatMap(([name, value]) => {
    const plain: unknown = getResolved(value);
    return plain === undefined || name === 'connection' ? [] : [[name, plain]];
  });
  return failuresAmong(triedValues(Object.fromEntries(known) as HostPartInputs));
}

/** Returns the invalid values in a list of firewall rules. */
export function allowedTrafficFailures(path: PropertyPath, allow: readonly AllowedTraffic[]): CheckFailure[] {
  return failuresAmong(allowedValues(path, allow));
}

function failuresAmong(values: readonly Tried[]): CheckFailure[] {
  return values.flatMap(([property, value, { isGood, error }]) => {
    return value === undefined || isGood(String(value)) ? [] : [{ property, reason: error }];
  });
}

function triedValues(parts: HostPartInputs): Tried[] {
  const { packages, kernelModules, sysctl = {}, registryAuthorities = {}, dockerDisk, sshKeys = [] } = parts;
  return [
    ['hostname', parts.hostname, hostname],
    ...each('packages', packages, packageNames),
    ...each('kernelModules', kernelModules, rules.kernelModule),
    ...Object.entries(sysctl).flatMap(([name, value]): Tried[] => [
      [childPath('sysctl', name), name, rules.kernelParameter],
      [childPath('sysctl', name), value, rules.parameterValue],
    ]),
    ...Object.keys(registryAuthorities).map((host): Tried => [childPath('registryAuthorities', host), host, registry]),
    ['dockerDisk.device', dockerDisk?.device, rules.device],
    ['dockerDisk.filesystem', dockerDisk?.filesystem, filesystem],
    ['dockerDisk.dataRoot', dockerDisk?.dataRoot, rules.folder],
    ...sshKeys.flatMap(({ user, publicKey }, index): Tried[] => [
      [`sshKeys[${index}].user`, user, rules.userName],
      [`sshKeys[${index}].publicKey`, publicKey, rules.oneLine],
    ]),
    ...firewallValues(parts.firewall),
    ['openSwarmPorts.dataPathPort', parts.openSwarmPorts?.dataPathPort, rules.portOrRange],
    ...nfsValues(parts.nfs),
  ];
}

function firewallValues(firewall: HostPartInputs['firewall']): Tried[] {
  if (!firewall || firewall.policy === 'none') return [];
  const { sshFrom, allow = [] } = firewall;
  return [
    ['firewall.policy', firewall.policy, policy],
    ['firewall.dataPathPort', firewall.dataPathPort, rules.portOrRange],
    ...each('firewall.sshFrom', sshFrom, rules.membersOrNetwork),
    ...allowedValues('firewall.allow', allow),
  ];
}

function allowedValues(path: PropertyPath, allow: readonly AllowedTraffic[]): Tried[] {
  return allow.flatMap((traffic, index): Tried[] => [
    [`${path}[${index}].port`, traffic.port, rules.portOrRange],
    [`${path}[${index}].protocol`, traffic.protocol, protocol],
    ...each(`${path}[${index}].from`, traffic.from, rules.membersOrNetwork),
  ]);
}

function nfsValues(nfs: HostPartInputs['nfs']): Tried[] {
  if (!nfs) return [];
  return [
    ['nfs.server', nfs.server, rules.serverName],
    ['nfs.service.server', nfs.service?.server, rules.serverName],
    ...each('nfs.service.options', nfs.service?.options, rules.nfsOption),
    ...nfs.exports.flatMap(({ path, clients, options }, index): Tried[] => [
      [`nfs.exports[${index}].path`, path, rules.folder],
      ...each(`nfs.exports[${index}].clients`, clients, rules.membersOrNetwork),
      ...each(`nfs.exports[${index}].options`, options, rules.nfsOption),
    ]),
    ...nfs.mounts.flatMap(({ server, source, target, options, folders }, index): Tried[] => [
      [`nfs.mounts[${index}].server`, server, rules.serverName],
      [`nfs.mounts[${index}].source`, source, rules.exportedFolder],
      [`nfs.mounts[${index}].target`, target, rules.folder],
      ...each(`nfs.mounts[${index}].options`, options, rules.nfsOption),
      ...each(`nfs.mounts[${index}].folders`, folders, rules.folderInside),
    ]),
  ];
}

function each(path: PropertyPath, values: readonly string[] | undefined, rule: Rule): Tried[] {
  return (values ?? []).map((value, index) => [`${path}[${index}]`, value, rule]);
}
