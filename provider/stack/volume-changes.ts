/** Compares the policies of a stack's volumes. */
import { declaredMounts, localNames, policyOf } from '../../core/swarm/volumes/local';
import { type Diff, type PreviewInputs } from '../protocol/resource';
import { isResolved } from '../shared/inputs';
import { type StackInputs } from './properties';

export function volumeChanges(old: StackInputs, news: PreviewInputs<StackInputs>): Diff['changes'] {
  if (volumeLines(old, news).length === 0) return {};
  return { volumes: { kind: old.volumes ? (news.volumes ? 'update' : 'delete') : 'add' } };
}

/**
 * Returns a line for each service with a volume whose policy changes. Policies of other stacks' volumes change nothing.
 * The lines have no names of volumes, which may come from secret variables.
 */
export function volumeLines({ name, model, volumes: old }: StackInputs, news: PreviewInputs<StackInputs>): string[] {
  const { volumes: wanted } = news;
  if (!isResolved(wanted)) return ['volumes: [unknown]'];
  if (!model) return [];
  return Object.entries(model.services).flatMap(([key, service]) =>
    localNames(declaredMounts(name, model, service)).flatMap((volume) => {
      const [before = 'not pinned', after = 'not pinned'] = [policyOf(volume, old), policyOf(volume, wanted)];
      return before === after ? [] : [`services.${key}.volumes: ${before} => ${after} (restarts no task)`];
    }),
  );
}
