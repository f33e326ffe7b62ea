/** Brings back the built images that nodes have lost. Pulumi asks no machine about a resource that hasn't changed. */
import { isBuiltOnNodes } from '../../core/registries';
import { type NodeImageInputs } from '../../core/settings/values';
import { serviceNamed } from '../../core/swarm/snapshot';
import { readSwarm } from '../../operations/access/services';
import { type MissingImage, readMissingImages } from '../../operations/health/workloads/images';
import { provideImages } from '../../operations/release/images';
import { type RunningEnvironment } from '../open';
import { type Screen } from '../screen/screen';
import { stacksAmong } from '../stored';

/**
 * Copies the images that services may need from other nodes.
 * @param only names of stacks. Default: all
 * @returns options for Pulumi that build the images that no node has; none if there is no such image
 */
export async function copyPrunedImages(
  running: RunningEnvironment,
  screen: Screen,
  only?: readonly string[],
): Promise<string[]> {
  const built = running.resources.filter(({ type }) => type === 'swarm:index:NodeImage');
  // A release has provided its own images.
  const stacks = stacksAmong(running.resources).filter(
    ({ urn, name }) => !screen.changed.has(urn) && (only?.includes(name) ?? true),
  );
  const names = stacks.flatMap(({ name, model }) =>
    Object.entries(model?.services ?? {}).flatMap(([key, { image }]) =>
      isBuiltOnNodes(image) ? `${name}_${key}` : [],
    ),
  );
  if (built.length === 0 || names.length === 0) return [];
  // The verdict says why no manager answers.
  const swarm = await readSwarm(running.onManager, running).catch(() => undefined);
  if (!swarm) return [];
  const readMissing = (): Promise<MissingImage[]> => readMissingImages(swarm, running, (name) => names.includes(name));
  const spare = (await readMissing()).flatMap(({ service }) => serviceNamed(service, swarm)?.Spec ?? []);
  if (spare.length === 0) return [];
  const context = { ...running.quietly, info: screen.say, warn: screen.say };
  await screen.during('copying images', () =>
    provideImages({ starts: [], spare, swarm }, { logins: {} }, running, context),
  );
  const lost = (await readMissing()).map(({ image }) => image);
  const targets = built.filter(({ inputs }) => lost.includes((inputs as NodeImageInputs).image));
  // A refresh of the stacks would also end a rollback, and undo changes made by hand.
  return targets.length > 0 ? ['--refresh', '--yes', ...targets.flatMap(({ urn }) => ['--target', urn])] : [];
}
