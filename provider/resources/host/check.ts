/**
 * Validates the inputs of the resource Host. Each value is listed with its path and its rule; a value that breaks the
 * rule would be invalid on the machine, or mean something else there.
 */
import * as rules from '../../../core/hosts/rules';
import { type AllowedTraffic } from '../../../core/hosts/settings';
import { childPath, type PropertyPath } from '../../../core/state/values';
import { type CheckFailure, type PreviewInputs } from '../../protocol/resource';
import { connectionFailures, getResolved, limitFailures } from '../../run/inputs';
import { type HostInputs, type HostPartInputs } from './properties';

type Rule = rules.TextRule;
/** A value with its path and rule. */
type ValueToCheck = [PropertyPath, string | number | undefined, Rule];

/** Host names as described in hostname(7). */
const hostname: Rule = {
  isGood: (text) => /^(?!-)[A-Za-z0-9-]{1,63}(?<!-)(\.(?!-)[A-Za-z0-9-]{1,63}(?<!-))*$/.test(text),
  error: 'must be a host name: letters, digits and dashes',
};

/** A package's name, or its names in apt and dnf with a space between them. */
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
    ...settingFailures(inputs),
  ];
}

function settingFailures(inputs: PreviewInputs<HostInputs>): CheckFailure[] {
  // Leaves out the inputs that a preview doesn't know yet, so that the others are still checked.
  const known = Object.entries(inputs).filter(
    ([name, value]) => getResolved(value) !== undefined && name !== 'connection',
  );
  return failuresAmong(valuesToCheck(Object.fromEntries(known) as HostPartInputs));
}

/** Returns the invalid values in a list of firewall rules. */
export function allowedTrafficFailures(path: PropertyPath, allow: readonly AllowedTraffic[]): CheckFailure[] {
  return failuresAmong(allowedValues(path, allow));
}

function failuresAmong(values: readonly ValueToCheck[]): CheckFailure[] {
  return values.flatMap(([property, value, { isGood, error }]) => {
    return value === undefined || isGood(String(value)) ? [] : [{ property, reason: error }];
  });
}

function valuesToCheck(parts: HostPartInputs): ValueToCheck[] {
  const { packages, kernelModules, sysctl = {}, registryAuthorities = {}, dockerDisk, sshKeys = [] } = parts;
  return [
    ['hostname', parts.hostname, hostname],
    ...each('packages', packages, packageNames),
    ...each('kernelModules', kernelModules, rules.kernelModule),
    ...Object.entries(sysctl).flatMap(([name, value]): ValueToCheck[] => [
      [childPath('sysctl', name), name, rules.kernelParameter],
      [childPath('sysctl', name), value, rules.parameterValue],
    ]),
    ...Object.keys(registryAuthorities).map((host): ValueToCheck => [
      childPath('registryAuthorities', host),
      host,
      registry,
    ]),
    ['dockerDisk.device', dockerDisk?.device, rules.device],
    ['dockerDisk.filesystem', dockerDisk?.filesystem, filesystem],
    ['dockerDisk.dataRoot', dockerDisk?.dataRoot, rules.folder],
    ...sshKeys.flatMap(({ user, publicKey }, index): ValueToCheck[] => [
      [`sshKeys[${index}].user`, user, rules.userName],
      [`sshKeys[${index}].publicKey`, publicKey, rules.oneLine],
    ]),
    ...firewallValues(parts.firewall),
    ['openSwarmPorts.dataPathPort', parts.openSwarmPorts?.dataPathPort, rules.portOrRange],
    ...nfsValues(parts.nfs),
  ];
}

function firewallValues(firewall: HostPartInputs['firewall']): ValueToCheck[] {
  if (!firewall || firewall.policy === 'none') return [];
  const { sshFrom, allow = [] } = firewall;
  return [
    ['firewall.policy', firewall.policy, policy],
    ['firewall.dataPathPort', firewall.dataPathPort, rules.portOrRange],
    ...each('firewall.sshFrom', sshFrom, rules.membersOrNetwork),
    ...allowedValues('firewall.allow', allow),
  ];
}

function allowedValues(path: PropertyPath, allow: readonly AllowedTraffic[]): ValueToCheck[] {
  return allow.flatMap((traffic, index): ValueToCheck[] => [
    [`${path}[${index}].port`, traffic.port, rules.portOrRange],
    [`${path}[${index}].protocol`, traffic.protocol, protocol],
    ...each(`${path}[${index}].from`, traffic.from, rules.membersOrNetwork),
  ]);
}

function nfsValues(nfs: HostPartInputs['nfs']): ValueToCheck[] {
  if (!nfs) return [];
  return [
    ['nfs.server', nfs.server, rules.serverName],
    ['nfs.service.server', nfs.service?.server, rules.serverName],
    ...each('nfs.service.options', nfs.service?.options, rules.nfsOption),
    ...nfs.exports.flatMap(({ path, clients, options }, index): ValueToCheck[] => [
      [`nfs.exports[${index}].path`, path, rules.folder],
      ...each(`nfs.exports[${index}].clients`, clients, rules.membersOrNetwork),
      ...each(`nfs.exports[${index}].options`, options, rules.nfsOption),
    ]),
    ...nfs.mounts.flatMap(({ server, source, target, options, folders }, index): ValueToCheck[] => [
      [`nfs.mounts[${index}].server`, server, rules.serverName],
      [`nfs.mounts[${index}].source`, source, rules.exportedFolder],
      [`nfs.mounts[${index}].target`, target, rules.folder],
      ...each(`nfs.mounts[${index}].options`, options, rules.nfsOption),
      ...each(`nfs.mounts[${index}].folders`, folders, rules.folderInside),
    ]),
  ];
}

function each(path: PropertyPath, values: readonly string[] | undefined, rule: Rule): ValueToCheck[] {
  return (values ?? []).map((value, index) => [`${path}[${index}]`, value, rule]);
}
