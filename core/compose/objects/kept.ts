/** Finds the configs of a running stack that need no new object, so that their services keep their tasks. */
import { createHash } from 'node:crypto';
import { isDeepStrictEqual } from 'node:util';
import type { ApiService, ApiSwarmFile } from '../../docker/types';
import { ownValue } from '../../records';
import { isVersionOf, ownLabels } from '.';
import type { FileObjectModel, StackModel } from '../model';
import { contentBytes } from './content';

/** Digests of the contents of a stack's configs, by their keys in the compose file. */
export type ConfigDigests = Readonly<Record<string, string>>;

/** Returns the digest of a content. @param content bytes, or text that `contentText` has encoded */
export function digestOf(content: Buffer | string): string {
  return createHash('sha256')
    .update(typeof content === 'string' ? contentBytes(content) : content)
    .digest('hex');
}

/**
 * Returns the names of the existing configs that can stay in use, by their keys in the compose file. A config stays if:
 * - it has the declared name, with or without a hash (`docker stack deploy` adds none),
 * - it has the declared content and labels, and
 * - a service that refers to its key uses it already.
 * @param digests a config without a digest or `content` counts as unchanged
 */
export function keptConfigs(
  { name: stack, model }: { name: string; model: StackModel },
  digests: ConfigDigests,
  swarm: { services: readonly ApiService[]; configs: readonly ApiSwarmFile[] },
): Map<string, string> {
  const kept = Object.entries(model.configs).flatMap(([key, config]): [string, string][] => {
    if (config.external) return [];
    const users = Object.entries(model.services)
      .filter(([, { configs }]) => configs.some(({ source }) => source === key))
      .map(([service]) => `${stack}_${service}`);
    const used = swarm.services
      .filter(({ Spec }) => users.includes(Spec.Name))
      .flatMap(({ Spec }) => (Spec.TaskTemplate.ContainerSpec?.Configs ?? []).map(({ ConfigName }) => ConfigName));
    const digest = config.content === undefined ? ownValue(digests, key) : digestOf(config.content);
    const names = swarm.configs
      .filter(({ Spec }) => used.includes(Spec.Name) && isAsDeclared(Spec, config, digest))
      .map(({ Spec }) => Spec.Name);
    const base = config.name ?? `${stack}_${key}`;
    const name = names.includes(base) ? base : names.find((one) => isVersionOf(one, base));
    return name === undefined ? [] : [[key, name]];
  });
  return new Map(kept);
}

function isAsDeclared(existing: ApiSwarmFile['Spec'], config: FileObjectModel, digest: string | undefined): boolean {
  return (
    existing.Templating?.Name === config.template_driver &&
    isDeepStrictEqual(ownLabels(existing.Labels), ownLabels(config.labels)) &&
    (digest === undefined || digest === digestOf(Buffer.from(existing.Data ?? '', 'base64')))
  );
}
