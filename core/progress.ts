/**
 * Sends progress from the provider to the command's screen. A step is the change of one resource, and a long step
 * reports on its activities: a build, a copy, or one service of a release. Each report is encoded as a status line of
 * Pulumi, which keeps it in order with the other events, and masks its secrets.
 */

/** The command sets this variable for the provider unless it shows Pulumi's own screen. */
export const SCREEN_VARIABLE = 'SWARM_SCREEN';

const STATES = ['running', 'done', 'failed', 'abandoned', 'watching'] as const;

/** The progress of one activity within a step. */
export interface SubstepProgress {
  /**
   * `watching`: the activity still runs, but its step only waits for time to pass. `abandoned`: the activity's line
   * goes away without a result, as when another activity has failed.
   */
  state: (typeof STATES)[number];
  /** Such as `copy shop-web to`. Activities with the same label share a line. */
  label: string;
  /** Completes the label. Default: none. */
  machine?: string;
  /** Such as `1 of 2 tasks replaced`. Default: the status line of the step, while the activity runs. */
  detail?: string;
}

/**
 * Separates the fields of a report. A report isn't JSON, and gives its state as a number, as Pulumi's mask for a secret
 * may replace any word in it.
 */
const SEPARATOR = '\u001f';

export function encodeProgress(
  { state, label, machine = '', detail = '' }: SubstepProgress,
  mask: (text: string) => string,
): string {
  const texts = [label, machine, detail].map((text) => mask(text).replaceAll(SEPARATOR, ' '));
  return ['', STATES.indexOf(state), ...texts, ''].join(SEPARATOR);
}

/** Returns undefined for an ordinary status line. */
export function decodeProgress(line: string): Required<SubstepProgress> | undefined {
  const [start, index, label = '', machine = '', detail] = line.split(SEPARATOR);
  const state = STATES[Number(index)];
  if (start !== '' || !state || detail === undefined) return undefined;
  return { state, label, machine, detail };
}

/**
 * The provider's message for a deletion that only removes a resource from the state. The command's screen recognizes
 * it, and doesn't call the step a removal.
 */
export const TAKEN_OVER = 'nothing is removed, as another resource manages it now';
