/** Removes secrets from the errors and logs of other programs. */
import { withoutEscapes } from './templates';

/** Shorter values, and shorter lines of multi-line values, are too likely to be ordinary words, and are not masked. */
const SHORTEST = 4;
const SHORTEST_LINE = 8;

export const MASK = '[secret]';

/** Stands for a secret until all secrets are replaced, as the letters of the mask itself could match another secret. */
const PLACEHOLDER = '\0';

/**
 * Returns a function that masks the secrets in a text. Each line of a multi-line secret is masked separately, because
 * errors and logs may show single lines.
 * @param names public texts in which nothing is masked. With the password `shop`, `[secret]_web` for the service
 * `shop_web` would give the password away
 */
export function maskOf(secrets: Iterable<string>, names: readonly string[] = []): (text: string) => string {
  const whole = [...secrets].flatMap((secret) => spellingsOf(secret.trim()));
  const lines = whole.flatMap((secret) => (secret.includes('\n') ? secret.split('\n') : [])).map((line) => line.trim());
  const values = [
    ...whole.filter(({ length }) => length >= SHORTEST),
    ...lines.filter(({ length }) => length >= SHORTEST_LINE),
  ];
  if (values.length === 0) return (text) => text;
  const longestFirst = [...new Set(values)].sort((one, other) => other.length - one.length);
  // The values are replaced one by one, not by one regular expression: V8 refuses an expression above some 32 KB, and
  // quotes all of it in its error.
  return (text) =>
    longestFirst.reduce((rest, value) => without(rest, value, names), text).replaceAll(PLACEHOLDER, MASK);
}

/**
 * Lists the forms in which a secret can appear: as it is; without the escapes of a Go template, as a container gets it;
 * and with backslashes as in JSON, as Docker's errors quote it.
 */
function spellingsOf(secret: string): string[] {
  return secret.length < SHORTEST ? [] : [secret, withoutEscapes(secret), JSON.stringify(secret).slice(1, -1)];
}

/** Replaces a value wherever it isn't wholly inside one of the names. */
function without(text: string, value: string, names: readonly string[]): string {
  if (!text.includes(value)) return text;
  const namesWithValue = names.filter((name) => name.includes(value));
  // Searches only so far around the value at `at` that any name found there covers the whole value.
  const isInName = (at: number): boolean =>
    namesWithValue.some((name) =>
      text.slice(Math.max(at + value.length - name.length, 0), at + name.length).includes(name),
    );
  return text.replaceAll(value, (match, at: number) => (isInName(at) ? match : PLACEHOLDER));
}
