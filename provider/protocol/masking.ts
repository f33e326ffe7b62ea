/** Decides what is masked in the messages of a resource. */
import { maskOf } from '../../core/text/mask';
import { environmentOf } from '../../core/state/urn';
import { type AnyResource } from './resource';
import { type Decoded, secretTexts } from './values';

/**
 * Returns a function that masks the secrets of a resource's inputs in a text.
 *
 * The resource's `readable` lists two kinds of exceptions. `names`, such as the service `shop_web`, stay readable even
 * if a password is `shop`. `settings`, such as `production`, are values that are only secret because a `.env` file has
 * them. These show up in the `derived` inputs, which `check` computes from the given ones.
 * @param versions the inputs; during a change, the old and the new ones
 * @param moreNames further names that stay readable
 */
export function maskFor(
  urn: string,
  resource: Pick<AnyResource, 'derived' | 'readable'> | undefined,
  versions: readonly Decoded[],
  moreNames: readonly string[] = [],
): (text: string) => string {
  const { derived = [] } = resource ?? {};
  const perVersion = versions.map(({ value, secretPaths }) => {
    const { names = [], settings = [] } = resource?.readable?.(value, secretPaths) ?? {};
    const given = Object.fromEntries(Object.entries(value).filter(([key]) => !derived.includes(key)));
    const exceptSettings = secretTexts({ value, secretPaths }, derived).filter((text) => !settings.includes(text));
    // A secret in the given inputs is masked even if it equals a setting.
    return { names, secrets: [...exceptSettings, ...secretTexts({ value: given, secretPaths })] };
  });
  const environment = resource?.readable ? [environmentOf(urn)] : [];
  return maskOf(
    perVersion.flatMap(({ secrets }) => secrets),
    [...environment, ...perVersion.flatMap(({ names }) => names), ...moreNames],
  );
}
