/**
 * Finds the services whose new tasks may be converting their data. For example, a database that gets a newer image may
 * upgrade its files for minutes before it answers. Stopping it then could leave the data half converted, so a release
 * (rollout.ts) doesn't roll such a service back just because it is slow.
 *
 * A service may be converting if it has data, and is "rebased": it runs another pulled image than before, or a built
 * image with another base image.
 */
import type { ApiImage } from '../../core/docker/machine-types';
import { earlierSpecsOf } from '../../core/swarm/releases/downgrades';
import { currentRelease } from '../../core/swarm/releases/history';
import type { ServiceConvergence } from '../../core/swarm/services/rollout/convergence';
import type { Investigation } from '../access/on-node';
import { findDowngrades } from './downgrades';
import type { PlannedRelease } from './observe';

export class Conversions {
  /**
   * Caches the images that were found on the nodes. An image that no node had is looked for again, as a task may only
   * pull it later.
   */
  private readonly images = new Map<string, ApiImage>();

  constructor(
    private readonly release: PlannedRelease,
    private readonly access: Investigation,
  ) {}

  /**
   * Lists the services with data whose base image differs from the one they had before this run, or in the last
   * release.
   */
  private findRebased(): Promise<string[]> {
    const { request, seen, guard } = this.release;
    const specs = guard?.plan.specs ?? request.specs;
    const versions = [currentRelease(request.history)?.services ?? [], seen.swarm.services.map(({ Spec }) => Spec)];
    const earlier = versions.flatMap((version) => earlierSpecsOf(specs, version));
    return findDowngrades(specs, earlier, seen.swarm, this.access, this.images);
  }

  /** Returns the rebased services among `names`, except those whose compose file asks for a rollback in any case. */
  async among(names: readonly string[]): Promise<string[]> {
    const upgradable = names.filter((name) => this.release.request.upgradable?.includes(name));
    if (upgradable.length === 0) return [];
    return (await this.findRebased()).filter((name) => upgradable.includes(name));
  }

  /**
   * Explains the services that have failed only because the release's time was up, while their tasks still run or
   * start.
   *
   * If such a service is unchanged, it may be waiting for a conversion in any applied service, as nginx does in front
   * of Nextcloud. Otherwise only the overdue services themselves are checked.
   * @param applied names of the services of the waves so far
   * @returns `converting`: the services that may be converting their data; `waiting`: the unchanged, overdue services,
   * if any service is converting
   */
  async behind(
    failed: readonly ServiceConvergence[],
    applied: readonly string[],
  ): Promise<Record<'converting' | 'waiting', string[]>> {
    const live = failed.filter(({ running, states }) => running > 0 || 'starting' in states);
    const overdue = live.filter(({ isOverdue }) => isOverdue).map(({ name }) => name);
    const waiting = overdue.filter((name) => !this.release.seen.touched.has(name));
    const converting = await this.among(waiting.length > 0 ? applied : overdue);
    return { converting, waiting: converting.length > 0 ? waiting : [] };
  }
}
