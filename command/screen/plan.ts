/** Formats the changes of a preview for the command's screen, as lines such as `+  add node node2, node3`. */
import { grouped } from '../../core/records';
import { removalsIn } from '../deploy/removals';
import { type Message } from '../project/pulumi/messages';
import { type Planned } from '../project/pulumi/steps';
import { MAX_NOTES, noteLines, withoutHashes } from './messages';
import { byRank, joinTitles, titleOf } from './wording';

const SIGNS = { create: '+', update: '~', replace: '-+', delete: '-' };

/**
 * Returns a line for each change, with its details below. Machines with the same change share a line.
 * @param notes the provider's descriptions of the changes. Those of resources without a line are listed first.
 */
export function planLines(resources: readonly Planned[], notes: readonly Message[]): string[] {
  const notesByUrn = grouped(notes, ({ urn }) => urn);
  const removals = removalsIn(resources);
  const changes = resources.flatMap((resource) => {
    const { action, urn, after } = resource;
    // A deletion that is no removal is that of a renamed node's old name, which only leaves the state.
    const isOldName = action === 'delete' && !removals.has(urn);
    // A resource that is deleted although it is still declared (`after`) is the old one of a replacement.
    const title = titleOf(isOldName ? { ...resource, inState: 'forget' } : resource, after !== undefined);
    if (!action || !title) return [];
    // A replacement that removes nothing, as of an image or a script, looks like an update.
    const sign = SIGNS[action === 'replace' && !title.isRemoval ? 'update' : action];
    const details = notesByUrn.get(urn) ?? changedProperties(resource);
    notesByUrn.delete(urn);
    return { ...title, sign, details };
  });
  const lines = [...grouped(changes.sort(byRank), ({ sign, label }) => sign + label).values()].flatMap((all) => {
    const details = all.flatMap((change) => change.details);
    const texts = all.length === 1 ? details.map(({ text }) => withoutHashes(text)) : limited(details);
    return [`  ${all[0].sign.padEnd(3)}${joinTitles(all)}`, ...texts.map((text) => text.replace(/^/gm, '       '))];
  });
  return [...noteLines([...notesByUrn.values()].flat()).map((text) => `  note ${text}`), ...lines];
}

function limited(notes: readonly Message[]): string[] {
  const lines = noteLines(notes);
  const rest = lines.splice(2 * MAX_NOTES);
  return rest.length > 0 ? [...lines, `and ${rest.length} more, which --verbose shows`] : lines;
}

/** Names the properties of a resource that doesn't describe its change. Their values may be secret. */
function changedProperties({ urn, kind, diff }: Planned): Message[] {
  const paths = Object.keys(diff).sort();
  const isExplained = ['image', 'promoted image', 'check'].includes(kind);
  return paths.length === 0 || isExplained ? [] : [{ urn, severity: 'info', text: `changes: ${paths.join(', ')}` }];
}
