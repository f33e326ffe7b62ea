/** Finds settings of an environment file that nothing uses, most likely because of a typo. */
import { areMountsUnknown } from '../../core/compose/files';
import { ALL_PROFILES } from '../../core/compose/load/profiles';
import { textsOf } from '../../core/compose/load/reading';
import { dataVolumeKey, imageMounts, normalPath, pathMounts } from '../../core/compose/mounted';
import type { ComposeFile } from '../../core/compose/parse';
import type { Problem } from '../../core/problem';
import { registryOf } from '../../core/registries';
import { hintAt, suggest } from '../../core/text/suggest';
import type { EnvironmentFile } from '../schema';
import type { StackEntry } from '../schema/stack';
import type { ParsedStack } from './checks';
import { basesOfImage } from './stack-images';

/** Lists the variables and secrets of a stack that its compose file doesn't have. */
export function unusedByStack({ name: stack, model }: ParsedStack, entry: StackEntry, compose: ComposeFile): Problem[] {
  const secrets = Object.keys(entry.secrets).flatMap((name) => {
    const declared = model.secrets[name];
    if (declared && !declared.external) return [];
    const near = suggest(name, Object.keys(model.secrets));
    const message = declared
      ? 'has no effect: the compose file declares this secret external, so it was made elsewhere'
      : `has no effect: no secret ${name} in the compose file${near === undefined ? '' : `; did you mean ${near}?`}`;
    return [{ path: `stacks.${stack}.secrets.${name}`, message }];
  });
  return [...mistypedVariables(stack, entry, compose), ...secrets];
}

/** Lists the profiles of a stack that no service has. */
export function unusedProfiles(stack: string, { profiles = [] }: StackEntry, declared: ReadonlySet<string>): Problem[] {
  return profiles
    .filter((profile) => profile !== ALL_PROFILES && !declared.has(profile))
    .map((profile) => ({
      path: `stacks.${stack}.profiles`,
      message: `${profile} has no effect: no service has this profile (${hintAt(profile, [...declared])})`,
    }));
}

/** Lists the paths under `mounts` that no service mounts. */
export function unusedMounts({ name: stack, model, root }: ParsedStack, { mounts = {} }: StackEntry): Problem[] {
  if (Object.keys(mounts).length === 0 || areMountsUnknown({ root })) return [];
  const mounted = [...new Set(pathMounts(root.at('services')).map(({ path }) => path))];
  // A path may also stand for a `VOLUME` of an image, such as `web:/app/storage`. Only a deployment reads images, so
  // such a path gets no warning here.
  const ofImages = imageMounts(model, root.at('services'), mounts).map(({ path }) => path);
  const mayBeOfImage = (path: string): boolean =>
    // For such a path, the parser has added a volume to the model if it is `data`, and nothing if it is `source`.
    mounts[path] === 'data'
      ? Object.hasOwn(model.volumes, dataVolumeKey(path))
      : mounts[path] === 'source' && ofImages.includes(normalPath(path));
  return Object.keys(mounts)
    .filter((path) => !mounted.includes(normalPath(path)) && !mayBeOfImage(path))
    .map((path) => ({
      path: `stacks.${stack}.mounts`,
      message: `${path} has no effect: no service mounts it (${hintAt(normalPath(path), mounted)})`,
    }));
}

/**
 * Reports a variable that the compose file doesn't use, if the file uses a variable with a similar name that has no
 * value: `DB_PASWORD` is set, and `${DB_PASSWORD}` isn't. Other unused variables are fine: a YAML anchor may share them
 * between stacks.
 */
function mistypedVariables(stack: string, { variables, images }: StackEntry, compose: ComposeFile): Problem[] {
  const { layers = [], files = {} } = compose;
  const text = [compose.text, ...layers.map((layer) => layer.text), ...Object.values(textsOf(files))].join('\n');
  const occursInCompose = (name: string): boolean => new RegExp(`(?<!\\w)${name}(?!\\w)`).test(text);
  const usedInCompose = new Set([...text.matchAll(/\$\{?([a-z_]\w*)/gi)].map(([, name = '']) => name));
  const unset = [...usedInCompose].filter((name) => !Object.hasOwn(variables, name) && !Object.hasOwn(images, name));
  return Object.entries({ variables, images }).flatMap(([kind, given]) =>
    Object.keys(given).flatMap((name) => {
      const near = /^\w+$/.test(name) && !occursInCompose(name) ? suggest(name, unset) : undefined;
      if (near === undefined) return [];
      const message = `has no effect: no \${${name}} in the compose file; did you mean ${near}?`;
      return [{ path: `stacks.${stack}.${kind}.${name}`, message }];
    }),
  );
}

/**
 * Lists the registries with a login that no image comes from or goes to.
 * @param used images of all services
 */
export function unusedRegistries(
  { registries, images }: Pick<EnvironmentFile, 'registries' | 'images'>,
  used: readonly string[],
): Problem[] {
  const ofBuilds = Object.values(images).flatMap((image) => [image.repository ?? [], basesOfImage(image)].flat());
  const hosts = [...new Set([...used, ...ofBuilds].map(registryOf))];
  return Object.entries(registries).flatMap(([host, { username }]) => {
    if (username === undefined || hosts.includes(host)) return [];
    const near = suggest(host, hosts);
    const hint = near === undefined ? '' : `; did you mean ${near}?`;
    return [{ path: `registries.${host}`, message: `this login has no effect, as no image uses the registry${hint}` }];
  });
}
