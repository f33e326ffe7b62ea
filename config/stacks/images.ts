import * as path from 'node:path';
import type { ConnectionArgs } from '../../components/resources';
import { isImageReference } from '../../core/compose/image';
import type { Problem } from '../../core/problem';
import { readBytes } from '../../core/read-text';
import { hasRegistry } from '../../core/registries';
import { usesOpenSsh } from '../../core/ssh/connection';
import { suggest } from '../../core/suggest';
import type { NodeSettings } from '../environment';
import type { EnvironmentFile } from '../schema';

type ImageEntry = EnvironmentFile['images'][string];

/** Reports problems that would keep images from being built. */
export function imageProblems(
  { images, stacks, build }: Pick<EnvironmentFile, 'images' | 'stacks' | 'build'>,
  nodes: readonly NodeSettings[],
): Problem[] {
  const ofImages = Object.entries(images).flatMap(([name, image]) => [
    ...contextProblems(image, `images.${name}`),
    ...(image.repository === undefined
      ? onNodesProblems(name, image)
      : [
          ...repositoryProblems(image.repository, `images.${name}.repository`),
          ...builderProblems(image, nodes, `images.${name}.platforms`),
        ]),
  ]);
  const ofVariables = Object.entries(stacks).flatMap(([stack, entry]) =>
    Object.keys(entry.images)
      .filter((variable) => Object.hasOwn(entry.variables, variable))
      .map((variable) => ({
        path: `stacks.${stack}.images.${variable}`,
        message: `${variable} is also set under variables; remove one of them`,
      })),
  );
  const ofBuild = build ? [...registryProblems(build), ...builderProblems(build, nodes, 'build.platforms')] : [];
  return [...ofImages, ...ofBuild, ...ofVariables, ...mistypedNames(stacks, Object.keys(images))];
}

/** Reports a plain word that is almost the name of an entry of `images`: a typo rather than an image of Docker Hub. */
function mistypedNames(stacks: EnvironmentFile['stacks'], names: readonly string[]): Problem[] {
  return Object.entries(stacks).flatMap(([stack, { services }]) =>
    Object.entries(services).flatMap(([service, { image = '' }]) => {
      const nearest = /^[a-z0-9_-]+$/.test(image) && !names.includes(image) ? suggest(image, names) : undefined;
      if (nearest === undefined) return [];
      const message = `there is no image ${image} (did you mean "${nearest}"? If not, add a tag, as in ${image}:latest)`;
      return [{ path: `stacks.${stack}.services.${service}.image`, message }];
    }),
  );
}

function contextProblems({ context, dockerfile = 'Dockerfile' }: ImageEntry, at: string): Problem[] {
  const file = path.join(context, dockerfile);
  const read = readBytes(file);
  return 'bytes' in read ? [] : [{ path: `${at}.context`, message: `${file}: ${read.failure}` }];
}

/** Checks an image that every node builds for itself. */
function onNodesProblems(name: string, { platforms, dependsOn, dockerfile = '' }: ImageEntry): Problem[] {
  const needsRepository = 'needs a repository; without one, every node builds the image for itself before it joins';
  const rules: [isBroken: boolean, key: string, message: string][] = [
    [Object.keys(platforms).length > 0, '.platforms', needsRepository],
    [dependsOn.length > 0, '.dependsOn', needsRepository],
    [/^(\.\.)?\//.test(path.posix.normalize(dockerfile)), '.dockerfile', 'must be a path inside the context'],
    [
      !isImageReference(name),
      '',
      'is no name that Docker accepts; put a letter or digit after each dash and underscore',
    ],
  ];
  return rules.filter(([isBroken]) => isBroken).map(([, key, message]) => ({ path: `images.${name}${key}`, message }));
}

function registryProblems({ registry }: NonNullable<EnvironmentFile['build']>): Problem[] {
  if (hasRegistry(`${registry}/name`) && isImageReference(`${registry}/name:tag`)) return [];
  return [{ path: 'build.registry', message: 'must be a registry, as in 127.0.0.1:5000 or docker.io/me' }];
}

/**
 * Checks that the repository names its registry, which the plugin `docker` requires even for Docker Hub (docker.io).
 */
function repositoryProblems(repository: string, at: string): Problem[] {
  const isBare = isImageReference(`${repository}:tag`) && isImageReference(`${repository}@sha256:${'0'.repeat(64)}`);
  if (hasRegistry(repository) && isBare) return [];
  const message = 'must be a registry and a name without a tag, as in 127.0.0.1:5000/swarm/httpd or docker.io/me/httpd';
  return [{ path: at, message }];
}

function builderProblems(
  { platforms }: Pick<ImageEntry, 'platforms'>,
  nodes: readonly NodeSettings[],
  at: string,
): Problem[] {
  if (Object.keys(platforms).length === 0) return [{ path: at, message: 'must not be empty' }];
  return Object.entries(platforms).flatMap(([platform, name]) => {
    const node = nodes.find((one) => one.name === name);
    const place = `${at}.${platform}`;
    if (!node) return [{ path: place, message: `there is no node ${name}` }];
    return node.machine.kind === 'existing' ? loginProblems(name, node.machine.connection, place) : [];
  });
}

/** Reports logins that need a person at a terminal: image builds run the program `ssh` without one. */
function loginProblems(node: string, connection: ConnectionArgs, at: string): Problem[] {
  const logins = [connection, ...(connection.proxy ? [connection.proxy] : [])];
  const isUsable = ({ agentSocketPath, privateKey, privateKeyPassword, password }: (typeof logins)[number]): boolean =>
    agentSocketPath !== undefined ||
    (privateKeyPassword === undefined &&
      (privateKey !== undefined || (usesOpenSsh(connection) && password === undefined)));
  if (logins.every(isUsable)) return [];
  const message =
    `${node} is logged in to with a password or a key with a passphrase, which don't work for building images; use a key ` +
    'without a passphrase or an SSH agent (agentSocketPath)';
  return [{ path: at, message }];
}
