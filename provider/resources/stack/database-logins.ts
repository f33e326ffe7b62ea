/**
 * Says in a preview that an existing database ignores a changed user or password. Images such as `postgres` only read
 * `POSTGRES_PASSWORD` when they set up an empty volume.
 */
import type { ServiceModel, StackModel } from '../../../core/compose/model';
import { ownValue } from '../../../core/records';
import { isSetUpByEntrypoint } from '../../../core/swarm/data/paths';
import type { DataEntry } from '../../../core/swarm/data/record';
import {
  changedLogins,
  describeChange,
  isRabbitFolder,
  type LoginSettings,
} from '../../../core/swarm/releases/database-logins';
import type { Existing, PreviewInputs } from '../../protocol/resource';
import { getResolved } from '../../run/inputs';
import { knownModel } from './downtime';
import type { StackInputs, StackOutputs } from './state/properties';

export function databaseLoginLines(
  news: PreviewInputs<StackInputs>,
  old: Existing<StackInputs, StackOutputs>,
): string[] {
  const { inputs, outputs } = old;
  const model = knownModel(news, old);
  if (!model || !inputs.model) return [];
  const contents = {
    configs: getResolved(news.configs) ?? inputs.configs,
    secrets: getResolved(news.secrets) ?? inputs.secrets,
  };
  const lines: string[] = [];
  for (const [name, service] of Object.entries(model.services)) {
    const before = ownValue(inputs.model.services, name);
    if (!before) continue;
    const logins = changedLogins(settingsOf(before, inputs.model, inputs), settingsOf(service, model, contents));
    if (logins.length === 0 || !isDatabase(name, outputs)) continue;
    const changes = logins.map(describeChange).join(' and ');
    lines.push(
      `${name} has data, so it ignores the new ${changes}: set it in the database first, or up stops and prints the command for that`,
    );
  }
  return lines;
}

/** True if the stack's record of data shows the service with a database folder that its image sets up. */
function isDatabase(service: string, { name, data }: StackOutputs): boolean {
  return (JSON.parse(data) as DataEntry[]).some(
    ({ service: owner, path, isOfImage }) =>
      owner === `${name}_${service}` && ((isOfImage === true && isSetUpByEntrypoint(path)) || isRabbitFolder(path)),
  );
}

/** Returns where a service may get a login from: its variables, and its configs and secrets by their target paths. */
function settingsOf(
  service: ServiceModel,
  model: StackModel,
  contents: Pick<StackInputs, 'configs' | 'secrets'>,
): LoginSettings {
  const files = new Map<string, string>();
  for (const section of ['configs', 'secrets'] as const) {
    for (const { source, target } of service[section]) {
      const { content, name = source } = ownValue(model[section], source) ?? {};
      // Of an external secret, only the name is known.
      files.set(target, content ?? ownValue(contents[section] ?? {}, source) ?? name);
    }
  }
  return { variables: service.environment, files };
}
