/** Fills in `{environment}` in the file of a guest, so that one file serves the previews of all pull requests. */
import { isRecord } from '../../core/records';
import { environmentsAmong } from './environment-file';

const PLACEHOLDER = '{environment}';

/** True for the settings of an environment without machines. @param settings not validated */
export function namesTarget(settings: unknown): boolean {
  return isRecord(settings) && settings.target !== undefined;
}

/** Replaces the placeholder in all keys and texts. @param file such as `Pulumi.pr-12.yaml` */
export function withEnvironmentName<Value>(value: Value, file: string): Value {
  const [name] = environmentsAmong([file]);
  if (name === undefined) return value;
  const fill = (part: unknown): unknown => {
    if (typeof part === 'string') return part.replaceAll(PLACEHOLDER, name);
    if (Array.isArray(part)) return part.map(fill);
    return isRecord(part) ? Object.fromEntries(Object.entries(part).map(fill) as [string, unknown][]) : part;
  };
  return fill(value) as Value;
}
