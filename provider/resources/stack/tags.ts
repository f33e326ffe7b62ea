/**
 * Decides for which image tags a deployment asks the registry for the current digest, and which images the other
 * services keep. By default a service keeps its digest, even if its tag has moved on. The user asks for newer images by
 * giving the stack's setting `pull` a new value.
 */
import { hasDigest, hasName, normalImage } from '../../../core/compose/image';
import { type ServiceModel, type StackModel } from '../../../core/compose/model';
import { mountsOf } from '../../../core/compose/swarm-spec/mounts';
import { grouped } from '../../../core/records';
import { isBuiltOnNodes } from '../../../core/registries';
import { storageOf } from '../../../core/swarm/specs';
import { type Diff, type Existing, type PreviewInputs } from '../../protocol/resource';
import { isResolved } from '../../run/inputs';
import { type StackInputs, type StackOutputs } from './state/properties';

type Before = Pick<Existing<StackInputs, StackOutputs>, 'inputs' | 'outputs'>;
type Pull = Pick<PreviewInputs<StackInputs>, 'pull'>;

/** The services that name one tag. */
interface TagUsers {
  tag: string;
  /** Names in the compose file, sorted. */
  services: string[];
  /** The services that write to a volume or a folder. A newer image may change their data for good. */
  withData: string[];
}

/** True if `pull` has a value that no deployment has applied yet. */
export function isPullAsked({ inputs, outputs }: Before, { pull }: Pull): boolean {
  return pull !== undefined && (pull !== inputs.pull || outputs.isPullPending === true);
}

export function pullChanges(before: Before, news: Pull): Diff['changes'] {
  return news.pull !== undefined && news.pull !== before.inputs.pull ? { pull: { kind: 'update' } } : {};
}

/**
 * Lists the tags to look up again. With a new `pull`, these are all tags. Otherwise they are the tags of failed services,
 * as a newly pushed image may be the fix, except for tags that a service with data uses.
 */
export function tagsToLookUp(before: Before, { model, pull }: Pull & { model: StackModel }): string[] {
  const isLookedUp = (users: TagUsers): boolean =>
    isPullAsked(before, { pull }) || (hasFailed(users, before) && users.withData.length === 0);
  return usersOfTags(model)
    .filter(isLookedUp)
    .map(({ tag }) => tag);
}

/**
 * Returns the image that each service keeps if its tag isn't looked up. Services with the same tag share one image,
 * preferably the image of a service with data. A service with data always keeps its own image.
 *
 * For example, `db` has a volume and runs `postgres:17` at digest A. A new job `dump` with the same tag gets A too,
 * although the tag now points to B. A second database that already runs B keeps B.
 * @param imageOf returns the image that a service has had so far
 */
export function keptImages(model: StackModel, imageOf: (service: string) => string | undefined): Map<string, string> {
  const kept = usersOfTags(model).flatMap(({ tag, services, withData }) => {
    const ownImage = (service: string): string | undefined => {
      const image = imageOf(service);
      return image !== undefined && hasName(image, tag) ? image : undefined;
    };
    const images = [...withData, ...services].flatMap((service) => ownImage(service) ?? []);
    const shared = images.find((image) => hasDigest(image)) ?? images[0];
    if (shared === undefined) return [];
    return services.map((service) => {
      const dataImage = withData.includes(service) ? ownImage(service) : undefined;
      return [service, dataImage ?? shared] as const;
    });
  });
  return new Map(kept);
}

export function deployedImage(deployed: StackOutputs['deployed'], service: string): string | undefined {
  return deployed[service]?.image as string | undefined;
}

/**
 * Returns the preview's lines on images that the compose file doesn't explain: for `pull`, after a failure, or for a
 * shared tag.
 */
export function tagLines(
  before: Before,
  news: PreviewInputs<StackInputs>,
  isSecret: (keys: readonly string[]) => boolean,
): string[] {
  // A preview doesn't know the digest of an image that is still to be pushed.
  const model = isResolved(news.model) ? (news.model as StackModel) : before.inputs.model;
  const withPublicImage = (services: readonly string[]): string[] =>
    services.filter((service) => !isSecret(['services', service, 'image']));
  const movableTags = model ? usersOfTags(model).filter(({ tag }) => !isBuiltOnNodes(tag) && !hasDigest(tag)) : [];
  if (isPullAsked(before, news)) {
    return [
      'images: looking up all tags again (tasks are replaced if a tag has a newer image)',
      ...withPublicImage(movableTags.flatMap(({ withData }) => withData)).map(
        (service) => `services.${service}.image: has data, and is upgraded if its tag has a newer image`,
      ),
    ];
  }
  if (!model) return [];
  const kept = keptImages(model, (service) => deployedImage(before.outputs.deployed, service));
  const linesOf = (users: TagUsers): string[] => {
    const { services, withData } = users;
    const lines = (some: readonly string[], text: string): string[] =>
      withPublicImage(some).map((service) => `services.${service}.image: ${text}`);
    if (hasFailed(users, before)) {
      return withData.length === 0
        ? lines(services, 'its tag is looked up again, as a newer image may fix the failure')
        : lines(withData, 'may have data, so its tag is not looked up again; to get a newer image, change `pull`');
    }
    const joining = services.filter(
      (service) => kept.has(service) && kept.get(service) !== deployedImage(before.outputs.deployed, service),
    );
    return lines(joining, 'gets the image that the stack runs under this tag; to get a newer one, change `pull`');
  };
  return movableTags.flatMap(linesOf);
}

/** True if a service with this tag has failed since the last successful deployment. */
function hasFailed({ services }: TagUsers, { outputs: { failedServices = [] } }: Before): boolean {
  return services.some((service) => failedServices.includes(service));
}

/** Lists the volumes and folders that a service of a stack writes to. */
export function storageIn(stack: string, { volumes }: StackModel, service: ServiceModel): string[] {
  return storageOf({ ContainerSpec: { Image: service.image, Mounts: mountsOf(service.volumes, { stack, volumes }) } });
}

function usersOfTags(model: StackModel): TagUsers[] {
  const { services } = model;
  // The stack's name is only the prefix of the volumes' names, so any name will do for counting them.
  const hasData = (service: ServiceModel): boolean => storageIn('any', model, service).length > 0;
  const sorted = Object.entries(services).sort(([one], [other]) => (one < other ? -1 : 1));
  return [...grouped(sorted, ([, { image }]) => normalImage(image))].map(([tag, users]) => ({
    tag,
    services: users.map(([name]) => name),
    withData: users.filter(([, service]) => hasData(service)).map(([name]) => name),
  }));
}
