/** Tells the provider what the run is going to do, so that Preflight can compare it with a swarm that exists. */
import * as pulumi from '@pulumi/pulumi';
import { isDeferred, knownTexts } from '../components/deferred';
import { valueOr } from '../components/known-outputs';
import type { ApplicationSettings, ParsedEnvironment } from '../config';
import { besideCompose, type ComposeFiles } from '../core/compose/files';
import type { StackModel } from '../core/compose/model';
import { type ConfigDigests, digestOf } from '../core/compose/objects/kept';
import { readBytes } from '../core/read-text';
import { mapValues } from '../core/records';
import { type OwnerKey } from '../core/swarm/guests';
import { DECLARE_APPLICATION, DECLARE_INTENT, type Intent } from '../core/swarm/takeover/intent';

/**
 * Sends the intent by a provider function. As an input of Preflight, it would put every compose file into the state
 * twice.
 * @returns an empty list for Preflight's `dependsOn`, which resolves once the provider has the intent
 */
export async function declareIntent(
  environment: ParsedEnvironment,
  provider: pulumi.ProviderResource,
): Promise<pulumi.Resource[]> {
  if (pulumi.runtime.isDryRun()) return [];
  const { nodes, engine, cluster, hosts, portRules, images, stacks, preflight, guests, https, backup } = environment;
  // Waiting for the outputs here also keeps every host as it is if one of them is invalid.
  const models = await resolvedModels(environment);
  const rules = await resolvedRules({ firewall: hosts.firewall, portRules });
  const intent: Intent = {
    nodes: nodes.map(({ name, role, labels, otherLabels, availability }) => {
      // The Node resource compares such a node, once its labels are known.
      if (Object.values(labels).some(isDeferred)) return { name, role };
      return { name, role, labels: knownTexts(labels), otherLabels, availability };
    }),
    engine,
    firewall: rules.firewall,
    limitedPorts: preflight.limitedPorts,
    encryptNetworks: typeof cluster.encryptNetworks === 'boolean' ? cluster.encryptNetworks : undefined,
    portRules: rules.portRules,
    stacks: models,
    configDigests: mapValues(models, (model, name) =>
      configDigests(model, stacks.find((one) => one.name === name)?.files),
    ),
    built: images.map(({ repository }) => repository),
    offered: [guests && 'guests', https && 'https', backup && 'backup'].filter(
      (key): key is OwnerKey => key !== undefined,
    ),
  };
  await pulumi.runtime.invoke(DECLARE_INTENT, { intent: pulumi.secret(JSON.stringify(intent)) }, { provider });
  return [];
}

/**
 * Tells the provider which stacks and sites an application has, so that a release is judged by the routes that it will get.
 */
export async function declareApplication(
  settings: ApplicationSettings,
  provider: pulumi.ProviderResource,
): Promise<void> {
  if (pulumi.runtime.isDryRun()) return;
  const models = await resolvedModels(settings);
  await pulumi.runtime.invoke(DECLARE_APPLICATION, { stacks: pulumi.secret(JSON.stringify(models)) }, { provider });
}

/** Adds the stack of sites with outputs, unless the run has skipped the resources of these. */
async function resolvedModels({ models, resolvedSites }: ApplicationSettings): Promise<Record<string, StackModel>> {
  return resolvedSites ? { ...models, ...(await valueOr(resolvedSites.models, {})) } : models;
}

/** Waits for the sources that are outputs. If the run has skipped their resources, it also skips the rules. */
function resolvedRules(rules: Pick<Intent, 'firewall' | 'portRules'>): Promise<typeof rules> {
  return valueOr<typeof rules>(pulumi.output(rules), {});
}

function configDigests({ configs }: StackModel, compose: Pick<ComposeFiles, 'file'> = { file: '' }): ConfigDigests {
  const digests = Object.entries(configs).flatMap(([key, { file }]): [string, string][] => {
    const read = file === undefined ? undefined : readBytes(besideCompose(compose, file));
    return read && 'bytes' in read ? [[key, digestOf(read.bytes)]] : [];
  });
  return Object.fromEntries(digests);
}
