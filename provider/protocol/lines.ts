/** Status lines, messages and warnings of a resource, without the secrets of its inputs. */
import { encodeProgress, type SubstepProgress, SCREEN_VARIABLE } from '../../core/progress';
import { type PropertyMap } from '../../core/state/values';
import { type EngineLog } from './engine';
import { maskFor } from './masking';
import { type AnyResource, type Existing, type OperationContext } from './resource';
import { type Decoded } from './values';

export interface OperationLines extends Pick<OperationContext, 'status' | 'info' | 'warn' | 'report'> {
  /**
   * Clears the status line and waits until all lines have arrived: a later one would appear after the resource is done.
   */
  end: () => Promise<void>;
}

/**
 * Returns the functions that an operation writes its lines with. A status line is only sent if it differs from the last
 * one. `report` exists only if the command shows its own screen: it sends progress as an encoded status line, which the
 * command decodes.
 */
export function linesTo(log: EngineLog, urn: string, mask: (text: string) => string): OperationLines {
  let shown = '';
  let hasEnded = false;
  const show = (message: string): void => {
    if (hasEnded || message === shown) return;
    shown = message;
    log.status(urn, message);
  };
  const reported = new Map<string, string>();
  const report = (progress: SubstepProgress): void => {
    const line = encodeProgress(progress, mask);
    if (!hasEnded && line !== reported.get(progress.label)) log.status(urn, line);
    reported.set(progress.label, line);
  };
  return {
    ...(process.env[SCREEN_VARIABLE] && { report }),
    status: (message) => {
      show(mask(message));
    },
    end: async () => {
      show('');
      hasEnded = true;
      await log.delivered();
    },
    info: (message) => {
      log.info(urn, mask(message));
    },
    warn: (message) => {
      log.warn(urn, mask(message));
    },
  };
}

/** A resource in the state, with the paths of its secret inputs. */
export type ExistingWithSecrets = Existing<PropertyMap, PropertyMap> & Pick<Decoded, 'secretPaths'>;

/** Shows what an operation will change before it starts. */
export async function showChanges(
  log: EngineLog,
  urn: string,
  resource: AnyResource,
  news: Decoded,
  old?: ExistingWithSecrets,
): Promise<void> {
  if (!resource.describe) return;
  const before = { value: old?.inputs ?? {}, secretPaths: old?.secretPaths ?? new Set() };
  const mask = maskFor(urn, resource, [before, news]);
  const secretPaths = new Set([...before.secretPaths, ...news.secretPaths]);
  for (const line of resource.describe(news.value, old, secretPaths)) log.info(urn, mask(line));
  await log.delivered();
}
