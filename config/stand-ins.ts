/**
 * Lets host names and allowed addresses be outputs. The settings are read with a stand-in text for each output, such as
 * `[unknown:shop]`, so everything else is checked before any resource exists. Only the inputs that depend on an output
 * wait for it.
 *
 * `findOutputs` lists the outputs, `withTexts` puts their stand-ins into the settings, and `withOutputs` turns
 * stand-ins back into outputs in the inputs of resources.
 */
import * as pulumi from '@pulumi/pulumi';
import { isDeferred } from '../components/deferred';
import { failLater } from '../components/under-mocks';
import type { Path } from '../core/compose/yaml/source';
import { network } from '../core/hosts/rules';
import type { Problem } from '../core/problem';
import { isRecord, mapValues } from '../core/records';
import { standIn } from '../core/stand-ins';
import { changedAt } from './file/edit';
import { pathText } from './file/locations';
import type { EnvironmentFile } from './schema';
import { hostName } from './schema/https';

/** A setting whose value is an output or a promise. */
export interface OutputSetting {
  keys: Path;
  standIn: string;
  /** Fails with an EnvironmentError if the value is invalid. */
  value: pulumi.Output<string>;
}

export interface OutputSettings {
  /** `host` and the entries of `allow`, of all sites. */
  ofSites: OutputSetting[];
  /** The entries of `hosts.firewall.allow[].from`. */
  ofFirewall: OutputSetting[];
}

export type SettingsWithOutputs = Partial<Pick<EnvironmentFile, 'hosts' | 'machines'>> & {
  https?: Pick<NonNullable<EnvironmentFile['https']>, 'sites'>;
};

const SECRET_OUTPUT_MESSAGE =
  'is a secret output, but host names and addresses are shown in previews and stored unencrypted on the nodes; ' +
  'if that is acceptable, wrap it in pulumi.unsecret()';

/**
 * Lists the settings that are outputs, each with a check of its value that runs once the value is known.
 * @param errorOf returns the error for an invalid value
 */
export function findOutputs(
  { https, hosts, machines }: SettingsWithOutputs,
  errorOf: (problem: Problem) => Error,
): OutputSettings {
  const settingAt = (keys: Path, given: unknown, label: string, problemOf: Check): OutputSetting[] => {
    if (!isDeferred(given)) return [];
    const output = pulumi.output<unknown>(given) as pulumi.Output<unknown>;
    const value = pulumi.all([output, pulumi.isSecret(output)]).apply(async ([resolved, isSecret]) => {
      const text = typeof resolved === 'string' ? resolved : '';
      const message = isSecret ? SECRET_OUTPUT_MESSAGE : problemOf(text);
      if (message === undefined) return text;
      await failLater(errorOf({ path: pathText(keys), message }));
      return standIn(label);
    });
    return [{ keys, standIn: standIn(label), value }];
  };
  const outputs: OutputSettings = { ofSites: [], ofFirewall: [] };
  for (const [key, site] of Object.entries(https?.sites ?? {})) {
    if (typeof site === 'string') continue;
    outputs.ofSites.push(...settingAt(['https', 'sites', key, 'host'], site.host, key, hostProblem));
    for (const [index, client] of (site.allow ?? []).entries()) {
      const keys = ['https', 'sites', key, 'allow', index];
      outputs.ofSites.push(...settingAt(keys, client, `allow[${index}]`, networkProblem));
    }
  }
  const check = machines?.kind === 'aws' ? awsSourceProblem : sourceProblem;
  for (const [rule, { from = [] }] of (hosts?.firewall ? hosts.firewall.allow : []).entries()) {
    for (const [index, source] of from.entries()) {
      const keys = ['hosts', 'firewall', 'allow', rule, 'from', index];
      outputs.ofFirewall.push(...settingAt(keys, source, `allow[${rule}].from[${index}]`, check));
    }
  }
  return outputs;
}

/** Returns the problem of a value; undefined if it has none. */
type Check = (value: string) => string | undefined;

function hostProblem(value: string): string | undefined {
  return hostName.safeParse(value).error?.issues[0]?.message;
}

function networkProblem(value: string): string | undefined {
  return network.isGood(value) ? undefined : network.error;
}

/**
 * Checks an output in the `from` of a firewall rule. It must be an address or a network, and not `members` or the whole
 * internet: which ports are filtered is decided before the value is known.
 */
function sourceProblem(value: string): string | undefined {
  if (value !== 'members' && !value.endsWith('/0')) return networkProblem(value);
  return `is an output with the value ${value}, but a preview counts an output as a limited network; write ${value} as plain text`;
}

function awsSourceProblem(value: string): string | undefined {
  const ipv6 = 'is an IPv6 address, but outputs get IPv4 rules in the security groups; pass an IPv4 address';
  return sourceProblem(value) ?? (value.includes(':') ? ipv6 : undefined);
}

/** Returns the settings with these texts in place of the outputs. Default: their stand-ins. */
export function withTexts<File>(file: File, outputs: readonly OutputSetting[], texts: readonly string[] = []): File {
  let changed: unknown = file;
  for (const [index, output] of outputs.entries())
    changed = changedAt(changed, output.keys, texts[index] ?? output.standIn);
  return changed as File;
}

/** Returns plain data for the input of a resource, in which each text with a stand-in has become an output. */
export function withOutputs<Data>(data: Data, outputs: readonly OutputSetting[]): Data {
  if (outputs.length === 0) return data;
  if (Array.isArray(data)) return data.map((item: unknown) => withOutputs(item, outputs)) as Data;
  if (isRecord(data)) return mapValues(data, (item) => withOutputs(item, outputs)) as Data;
  if (typeof data !== 'string') return data;
  const output = outputs.find((one) => data.includes(one.standIn));
  return output ? (output.value.apply((value) => data.replace(output.standIn, value)) as Data) : data;
}
