/**
 * The provider tells the command's screen about the parts of a long step: a build, a copy, one service of a release. Each report
 * travels as a status line of Pulumi, which keeps it in order with the other events, and masks its secrets.
 */

/** The command sets this variable for the provider unless it shows Pulumi's own screen. */
export const SCREEN_VARIABLE = 'SWARM_SCREEN';

const STATES = ['running', 'done', 'failed', 'abandoned', 'watching'] as const;

export interface PartProgress {
  /**
   * `watching`: the part still runs, but its step only waits for time to pass. `abandoned`: the part's line goes away without
   * a result, as when another part has failed.
   */
  state: (typeof STATES)[number];
  /** Such as `copy shop-web to`. Parts with the same label share a line. */
  label: string;
  /** Completes the label. Default: none. */
  machine?: string;
  /** Such as `1 of 2 tasks replaced`. Default: the status line of the step, while the part runs. */
  detail?: string;
}

/** A report is no JSON, and has no keywords, as the mask for a secret may replace any word. */
const SEPARATOR = '\u001f';

export function encodeProgress(
  { state, label, machine = '', detail = '' }: PartProgress,
  mask: (text: string) => string,
): string {
  const texts = [label, machine, detail].map((text) => mask(text).replaceAll(SEPARATOR, ' '));
  return ['', STATES.indexOf(state), ...texts, ''].join(SEPARATOR);
}

/** Returns undefined for an ordinary status line. */
export function decodeProgress(line: string): Required<PartProgress> | undefined {
  const [start, index, label = '', machine = '', detail] = line.split(SEPARATOR);
  const state = STATES[Number(index)];
  if (start !== '' || !state || detail === undefined) return undefined;
  return { state, label, machine, detail };
}

/** The note of a deletion that only changes the state. The command's screen then doesn't call it a removal. */
export const TAKEN_OVER = 'nothing is removed, as another resource manages it now';
