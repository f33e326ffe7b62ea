/**
 * Finds the images that were built on the nodes and that a node has lost, as by `docker system prune`. No registry has
 * them, so the node can't pull them again.
 */
import { commandLine } from '../../../core/command-line';
import { isNotFound } from '../../../core/docker/engine-api';
import { type ApiNode, type ServiceSpec } from '../../../core/docker/types';
import { grouped } from '../../../core/records';
import { isBuiltOnNodes } from '../../../core/registries';
import { lacksImageOf, shortImage } from '../../../core/swarm/missing-images';
import { compareNames, nameOf, takesTasks } from '../../../core/swarm/nodes';
import { fittingNodes } from '../../../core/swarm/releases/outage';
import { isJob } from '../../../core/swarm/services/mode';
import type { SwarmSnapshot } from '../../../core/swarm/snapshot';
import { imageOf } from '../../../core/swarm/specs';
import type { NodeAccess } from '../../access/on-node';
import { type Finding } from '../findings';

export interface MissingImage {
  image: string;
  service: string;
  /** Names of the nodes that may get a task of the service, and lack the image. */
  nodes: string[];
  /** True if no other node is left for the service. */
  isNowhere: boolean;
}

/**
 * A node that doesn't answer isn't listed, as it has a finding of its own.
 * @param isWanted returns true for the name of a service to check
 */
export async function readMissingImages(
  snapshot: SwarmSnapshot,
  { machineOf, signal }: NodeAccess,
  isWanted: (service: string) => boolean,
): Promise<MissingImage[]> {
  const answers = new Map<string, Promise<boolean>>();
  const isMissingOn = async (node: ApiNode, image: string): Promise<boolean> => {
    try {
      await (await machineOf(node))?.api.image(image, { signal });
      return false;
    } catch (error) {
      return isNotFound(error);
    }
  };
  const lacks = (node: ApiNode, image: string): Promise<boolean> => {
    const key = `${node.ID} ${image}`;
    const answer = answers.get(key) ?? isMissingOn(node, image);
    answers.set(key, answer);
    return answer;
  };
  const specs = snapshot.services
    .map(({ Spec }) => Spec)
    .filter((spec) => isWanted(spec.Name) && needsBuiltImage(spec));
  const results = specs.map(async (spec): Promise<MissingImage[]> => {
    const image = imageOf(spec);
    // Skips a node that has missed the image while it was down: a label keeps the service's tasks off that node.
    const candidates = fittingNodes(spec, snapshot.nodes).filter(
      (node) => takesTasks(node) && !lacksImageOf(node, spec),
    );
    const isLacking = await Promise.all(candidates.map((node) => lacks(node, image)));
    const nodes = candidates.filter((_, index) => isLacking[index]).map(nameOf);
    if (nodes.length === 0) return [];
    return [{ image, service: spec.Name, nodes: nodes.sort(compareNames), isNowhere: !isLacking.includes(false) }];
  });
  return (await Promise.all(results)).flat();
}

/** False for a service with 0 replicas, and for a job without a schedule, which only runs in a deployment. */
function needsBuiltImage(spec: ServiceSpec): boolean {
  return isBuiltOnNodes(imageOf(spec)) && !isJob(spec.Mode) && spec.Mode.Replicated?.Replicas !== 0;
}

export function imageFindings(environment: string, missing: readonly MissingImage[]): Finding[] {
  const groups = grouped(missing, ({ image, nodes, isNowhere }) => JSON.stringify([image, nodes, isNowhere]));
  return [...groups.values()].map((group): Finding => {
    const { image, nodes, isNowhere } = group[0];
    const services = group.map(({ service }) => service).sort();
    const consequence = isNowhere ? 'so no new task can start' : 'so new tasks fail there';
    return {
      severity: isNowhere ? 'problem' : 'warning',
      code: 'image-missing',
      services,
      subject: services.join(', '),
      cause: `the built image ${shortImage(image)} is missing on ${nodes.join(', ')}, ${consequence}`,
      fix: commandLine('up', environment, '--refresh'),
    };
  });
}
