/** Fills in `{environment}` in the file of a guest, so that one file serves the previews of all pull requests. */
import { isRecord } from '../../core/records';
import { environmentsAmong } from './environment-file';

const PLACEHOLDER = '{environment}';

/** True for the settings of a guest, which have the key `target` in place of machines. They need not be validated. */
export function namesTarget(settings: unknown): boolean {
  return isRecord(settings) && settings.target !== undefined;
}

/**
 * Replaces the placeholder in all keys and texts: `shop-{environment}` becomes `shop-pr-12`.
 * @param file such as `Pulumi.pr-12.yaml`. If it isn't the name of an environment file, nothing is replaced
 */
export function withEnvironmentName<Value>(value: Value, file: string): Value {
  const [name] = environmentsAmong([file]);
  if (name === undefined) return value;
  const fill = (item: unknown): unknown => {
    if (typeof item === 'string') return item.replaceAll(PLACEHOLDER, name);
    if (Array.isArray(item)) return item.map(fill);
    return isRecord(item) ? Object.fromEntries(Object.entries(item).map(fill) as [string, unknown][]) : item;
  };
  return fill(value) as Value;
}
