/** Plays histories as tests. */
import { type Installation } from '../installation';
import { formatHistory, type History } from './history';
import { play } from './play';
import { installForHistories } from './project';
import { type World } from './world';

/** Enough for the command that has broken a rule. */
const SHOWN_ENTRIES = 5;

/**
 * Installs the package for the tests of the current file.
 * @param options for tools/histories, to replay a history on such a world
 * @returns a function that plays a history, and returns an empty text or the rule that it breaks
 */
export function historyPlayer(
  createWorld: () => World | Promise<World>,
  ...options: string[]
): (history: History) => Promise<string> {
  let installation: Promise<Installation> | undefined;
  afterAll(async () => {
    (await installation)?.remove();
  });
  return async (history) => {
    const log: string[] = [];
    installation ??= installForHistories();
    const { violation } = await play(history, await installation, await createWorld(), (text) => log.push(text));
    const replay = ['to replay and shrink it: tools/histories', ...options, `'${formatHistory(history)}'`].join(' ');
    return violation ? [...log.slice(-SHOWN_ENTRIES), replay].join('\n') : '';
  };
}
