/**
 * Brings back built images that nodes have lost, as by `docker image prune`. `up` calls this after a successful run of
 * Pulumi, which notices no such loss, as it asks no machine about a resource that hasn't changed.
 */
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
 * Copies each missing image from a node that still has it.
 * @param only names of stacks. Default: all
 * @returns options for a further `pulumi up` that builds the images that are still missing; empty if there are none
 */
export async function copyPrunedImages(
  running: RunningEnvironment,
  screen: Screen,
  only?: readonly string[],
): Promise<string[]> {
  const built = running.resources.filter(({ type }) => type === 'swarm:index:NodeImage');
  // Stacks that this run has changed are skipped, as their release has provided their images.
  const stacks = stacksAmong(running.resources).filter(
    ({ urn, name }) => !screen.changed.has(urn) && (only?.includes(name) ?? true),
  );
  const services = stacks.flatMap(({ name, model }) =>
    Object.entries(model?.services ?? {}).flatMap(([key, { image }]) =>
      isBuiltOnNodes(image) ? `${name}_${key}` : [],
    ),
  );
  if (built.length === 0 || services.length === 0) return [];
  // If no manager answers, the health check that follows says why.
  const swarm = await readSwarm(running.onManager, running).catch(() => undefined);
  if (!swarm) return [];
  const readMissing = (): Promise<MissingImage[]> =>
    readMissingImages(swarm, running, (name) => services.includes(name));
  const specs = (await readMissing()).flatMap(({ service }) => serviceNamed(service, swarm)?.Spec ?? []);
  if (specs.length === 0) return [];
  const context = { ...running.quietly, info: screen.say, warn: screen.say };
  // No service starts here. The built images of `spare` services are only copied, where that is possible.
  await screen.during('copying images', () =>
    provideImages({ starts: [], spare: specs, swarm }, { logins: {} }, running, context),
  );
  const lost = (await readMissing()).map(({ image }) => image);
  const targets = built.filter(({ inputs }) => lost.includes((inputs as NodeImageInputs).image));
  // Only the images are refreshed. A refresh of the stacks would also end a rollback, and undo changes made by hand.
  return targets.length > 0 ? ['--refresh', '--yes', ...targets.flatMap(({ urn }) => ['--target', urn])] : [];
}
