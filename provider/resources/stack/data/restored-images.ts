/**
 * In a run that restores an environment from its backups, gives each new service the image that wrote its backup
 * (core/swarm/data/restore/images.ts). For example, `postgres:latest` was version 17 then, and is 18 now. The service
 * gets the digest of 17, as 18 can't read the data.
 */
import { hasDigest, normalImage } from '../../../../core/compose/image';
import { StepError } from '../../../../core/errors';
import { isHttpsStack } from '../../../../core/https/sites';
import { restoreRequest } from '../../../../core/restore-request';
import { environmentOf } from '../../../../core/state/urn';
import { type Cause } from '../../../../core/swarm/cause';
import { isDatabaseFolder, suggestsDatabase } from '../../../../core/swarm/data/paths';
import { backupsOf, chooseImage, formerImage } from '../../../../core/swarm/data/restore/images';
import { type RestoredBackup } from '../../../../core/swarm/data/restore/restored';
import { type OperationContext } from '../../../protocol/resource';
import { type Deployment } from '../deployment';
import { storageIn } from '../tags';

/**
 * Returns the images by the services' names in the compose file. A service without an entry gets its image as usual.
 * @param services names in the compose file of the services that have no image yet
 * @param restored the backups that this run has restored; empty in any other run
 * @param whyMissing returns why an image can't be had; undefined if it can
 * @throws StepError if a service can't get its image
 */
export async function restoredImages(
  { name: stack, model }: Pick<Deployment, 'name' | 'model'>,
  services: readonly string[],
  restored: readonly RestoredBackup[],
  whyMissing: (image: string) => Promise<string | undefined>,
  context: OperationContext,
): Promise<Map<string, string>> {
  const images = new Map<string, string>();
  // Any version of the proxy can read its certificates.
  if (restored.length === 0 || isHttpsStack(stack)) return images;
  // The digests that the services had in the lost swarm, for backups that don't name their image.
  const { digests } = restoreRequest(environmentOf(context.urn)) ?? {};
  const refusals: Cause[] = [];
  for (const [key, service] of Object.entries(model.services).filter(([name]) => services.includes(name))) {
    const [name, image] = [`${stack}_${key}`, normalImage(service.image)];
    const isDatabase =
      service.volumes.some(({ target }) => isDatabaseFolder(target, image)) ||
      suggestsDatabase({ Name: key, TaskTemplate: { ContainerSpec: { Image: image } } });
    const declared = { name, image, isDatabase, storage: storageIn(stack, model, service) };
    const backups = backupsOf(declared, restored);
    if (backups.length === 0) continue;
    const former = formerImage(declared, backups, digests);
    // Only an image with a digest is looked for.
    const pullFailure = former && hasDigest(former) ? await whyMissing(former) : undefined;
    const choice = chooseImage(declared, former, pullFailure);
    if (choice.image) images.set(key, choice.image);
    if (choice.warning) context.warn(choice.warning);
    if (choice.refusal) refusals.push(choice.refusal);
  }
  if (refusals.length > 0) {
    throw new StepError({
      subject: `stack ${stack}`,
      step: 'finding the images for its restored data',
      outcome: 'no service was started',
      cause: refusals.map(({ cause }) => cause).join('; '),
      fix: [...new Set(refusals.map(({ fix }) => fix))].join('; '),
    });
  }
  for (const key of images.keys()) context.info(`${stack}_${key} gets the image that wrote its backup`);
  return images;
}
