/** Lists the host names that machines must be able to resolve before any container runs. Preflight checks them. */
import { isIP } from 'node:net';
import { DOCKER_URL, keepsInstalled, type EngineSource } from '../../core/engine/source';
import { DOCKER_HUB, registryOf } from '../../core/registries';
import type { EnvironmentFile } from '../schema';

/** Host name of Docker Hub's registry. Source: docker/cli, registry.DefaultV2Registry. */
const DOCKER_HUB_NAME = 'registry-1.docker.io';

/**
 * Lists the host names of package sources, registry mirrors and registries. Excluded are the mirrors of the
 * distribution's own packages, which only the machines know, and the names of nodes, which are set up later.
 * @param images of all stacks
 */
export function neededNames({ engine, nodes }: EnvironmentFile, images: readonly string[]): string[] {
  const declared = engine.daemon?.['registry-mirrors'];
  const mirrors: unknown[] = Array.isArray(declared) ? declared : [];
  const registries = new Set(images.map(registryOf));
  // Mirrors replace Docker Hub.
  if (mirrors.length > 0) registries.delete(DOCKER_HUB);
  const names = [...[...sourceUrls(engine.source), ...mirrors].map(hostOfUrl), ...[...registries].map(hostOfRegistry)];
  const needNoLookup = new Set(['', 'localhost', ...nodes.map(({ name }) => name)]);
  return [...new Set(names)]
    .filter((name) => !needNoLookup.has(name) && isIP(name.replace(/^\[|\]$/g, '')) === 0)
    .sort();
}

function sourceUrls(source: EngineSource | undefined): string[] {
  // With keepInstalled, a machine may never need the repository.
  if (!source || source.kind === 'distribution' || keepsInstalled(source)) return [];
  if (source.kind === 'docker') return [source.url ?? DOCKER_URL];
  return [source.url, ...(source.keyUrl === undefined ? [] : [source.keyUrl])];
}

/** Returns the host name of a URL; empty for files. */
function hostOfUrl(url: unknown): string {
  return typeof url === 'string' && URL.canParse(url) ? new URL(url).hostname : '';
}

function hostOfRegistry(registry: string): string {
  return registry === DOCKER_HUB ? DOCKER_HUB_NAME : registry.replace(/:\d+$/, '');
}
