/**
 * Opens the "origins" of a run: the other environments that it takes built images from. For example, with
 * `build.from: staging`, production gets the image that staging runs. An origin's state has the logins to its swarm. It
 * is read at most once, and only when an image has to be taken.
 */
import { commandLine } from '../../core/command-line';
import { firstLineOf } from '../../core/errors';
import { type Connection } from '../../core/ssh/connection';
import { originIn } from '../../core/state/origin';
import { type WantedPromotion } from '../../core/swarm/releases/promotion';
import { Origin, promotionRefusal } from '../../operations/images/origin';
import { type StoredState } from './stored-state';

export class Origins {
  private readonly opened = new Map<string, Promise<Origin | undefined>>();

  constructor(private readonly state: StoredState) {}

  /**
   * @param urn of the resource that asks
   * @param ownLogin a login of this environment, in case the other one has another passphrase
   * @throws StepError
   */
  async open(wanted: WantedPromotion, urn: string, ownLogin?: Connection): Promise<Origin> {
    const { from } = wanted;
    const open = async (): Promise<Origin | undefined> => {
      const stored = originIn(from, await this.state.readOther(from, urn), ownLogin);
      return stored && new Origin(stored);
    };
    const opening = this.opened.get(from) ?? open();
    this.opened.set(from, opening);
    const fix = `deploy it first, with the same backend for both states: ${commandLine('up', from)}`;
    const origin = await opening.catch((error: unknown) => {
      const { stderr = '' } = error as { stderr?: string };
      const reason = /^error: (.*)/m.exec(stderr)?.[1] ?? firstLineOf(error);
      throw promotionRefusal(wanted, { cause: `the state of ${from} can’t be read: ${reason}`, fix });
    });
    if (!origin) throw promotionRefusal(wanted, { cause: `${from} has no swarm`, fix });
    return origin;
  }

  async close(): Promise<void> {
    await Promise.allSettled([...this.opened.values()].map(async (origin) => (await origin)?.close()));
  }
}
