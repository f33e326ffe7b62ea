/**
 * Compares an edit of the environment file with the state. The program calls this function of the provider before any
 * machine changes, as two edits would do harm before a resource could refuse them:
 * - A new node changes the default choice of HTTPS proxies, so that a node loses its proxy while DNS points at it.
 * - The shared files on AWS (EFS) would be deleted, as they have left the file or the region has changed.
 */
import { withFix } from '../../core/errors';
import { PROXY_LABEL } from '../../core/https/sites';
import { type Edit, type EditVerdict, type ProxyChoice } from '../../core/state/edit';
import { type StoredResource } from '../../core/state/exported';
import { deletionCommand, isSharedFiles, regionOf } from '../../core/state/shared-files';
import { compareNames } from '../../core/swarm/nodes';
import { deletionRefusal } from '../old-formats/shared-files';
import { type ExportedResource, isCurrent } from './stored-state';

/** @param state of the whole Pulumi stack, which may have several environments */
export function checkEdit({ environment, proxies, aws }: Edit, state: readonly ExportedResource[]): EditVerdict {
  const resources = descendantsOf(environment, state).filter(isCurrent);
  const sharedFiles = resources.find(isSharedFiles);
  const refusal = proxies && proxyRefusal(proxies, resources);
  if (refusal !== undefined) return { refusal };
  if (!aws || !sharedFiles) return {};
  const storedRegion = regionOf(sharedFiles) ?? aws.region;
  const keepsSharedFiles = aws.sharedFiles && aws.region === storedRegion;
  if (keepsSharedFiles) return {};
  return {
    refusal: deletionRefusal(sharedFiles),
    warning: sharedFiles.retainOnDelete ? retentionWarning(sharedFiles) : undefined,
  };
}

function descendantsOf(ancestor: string, state: readonly ExportedResource[]): ExportedResource[] {
  const family = new Set<string | undefined>([ancestor]);
  // A state has each resource after its parent.
  for (const { urn, parent } of state) if (family.has(parent)) family.add(urn);
  return state.filter(({ urn }) => family.has(urn));
}

/** Returns a refusal if a new node would get a proxy while a node that stays loses its proxy; otherwise undefined. */
function proxyRefusal({ chosen, passedOver }: ProxyChoice, resources: readonly StoredResource[]): string | undefined {
  const nodes = resources.filter(({ type }) => type === 'swarm:index:Node').map(({ inputs }) => inputs as StoredNode);
  const proxies = nodes.filter(({ labels }) => labels?.[PROXY_LABEL.key] === PROXY_LABEL.value).map(({ name }) => name);
  const added = chosen.filter((name) => !nodes.some((node) => node.name === name));
  const losing = passedOver.filter((name) => proxies.includes(name));
  if (added.length === 0 || losing.length === 0) return undefined;
  const staying = [...chosen, ...passedOver].filter((name) => proxies.includes(name)).sort(compareNames);
  return withFix(
    `${added.join(', ')} would take over the proxy from ${losing.join(', ')}, away from its DNS record; nothing was changed`,
    `to keep the proxies where they are, add this under \`https\`: nodes: [${staying.join(', ')}]`,
  );
}

interface StoredNode {
  name: string;
  labels?: Record<string, string>;
}

function retentionWarning(files: StoredResource): string {
  return withFix(
    'the shared files leave the environment, but stay in AWS with their data, which still costs money',
    `to delete them after this run: ${deletionCommand(files)}`,
  );
}
