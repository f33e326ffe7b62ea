/** Decides what is masked in the messages of a resource. */
import { maskOf } from '../../core/text/mask';
import { environmentOf } from '../../core/state/urn';
import { type AnyResource } from './resource';
import { type Decoded, secretTexts } from './values';

/**
 * Returns a function that masks the secrets of a resource's inputs.
 * @param versions the inputs; during a change, the old and the new ones
 * @param more further names that stay readable
 */
export function maskFor(
  urn: string,
  resource: Pick<AnyResource, 'derived' | 'readable'> | undefined,
  versions: readonly Decoded[],
  more: readonly string[] = [],
): (text: string) => string {
  const { derived = [] } = resource ?? {};
  const parts = versions.map(({ value, secretPaths }) => {
    const { names = [], settings = [] } = resource?.readable?.(value, secretPaths) ?? {};
    const given = Object.fromEntries(Object.entries(value).filter(([key]) => !derived.includes(key)));
    const all = secretTexts({ value, secretPaths }, derived).filter((text) => !settings.includes(text));
    // What the user has marked as a secret is never taken for a setting.
    return { names, secrets: [...all, ...secretTexts({ value: given, secretPaths })] };
  });
  const environment = resource?.readable ? [environmentOf(urn)] : [];
  return maskOf(
    parts.flatMap(({ secrets }) => secrets),
    [...environment, ...parts.flatMap(({ names }) => names), ...more],
  );
}
