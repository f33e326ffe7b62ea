/** Finds the services whose new tasks may be converting their data, so that no timer stops them. */
import type { ApiImage } from '../../core/docker/machine-types';
import { earlierSpecsOf } from '../../core/swarm/releases/downgrades';
import { currentRelease } from '../../core/swarm/releases/history';
import type { ServiceConvergence } from '../../core/swarm/services/rollout/convergence';
import type { Investigation } from '../access/on-node';
import { findDowngrades } from './downgrades';
import type { PlannedRelease } from './observe';

export class Conversions {
  /** A task may only pull its image later, so an image that no node had is looked for again. */
  private readonly images = new Map<string, ApiImage>();

  constructor(
    private readonly release: PlannedRelease,
    private readonly access: Investigation,
  ) {}

  /** Lists the services with data whose base image differs from that before this run, or from that of the last release. */
  findRebased(): Promise<string[]> {
    const { request, seen, guard } = this.release;
    const specs = guard?.plan.specs ?? request.specs;
    const versions = [currentRelease(request.history)?.services ?? [], seen.swarm.services.map(({ Spec }) => Spec)];
    const earlier = versions.flatMap((version) => earlierSpecsOf(specs, version));
    return findDowngrades(specs, earlier, seen.swarm, this.access, this.images);
  }

  /** Returns those of these services that may be converting their data. */
  async among(names: readonly string[]): Promise<string[]> {
    const upgradable = names.filter((name) => this.release.request.upgradable?.includes(name));
    if (upgradable.length === 0) return [];
    return (await this.findRebased()).filter((name) => upgradable.includes(name));
  }

  /**
   * Finds the conversions that a release has failed to wait for. An unchanged server that is overdue may be `waiting` for
   * any of them, as nginx does in front of Nextcloud.
   * @param applied names of the services of the waves so far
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
