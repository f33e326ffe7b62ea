/**
 * Measures the MTU between machines, with packets that must not be fragmented. A path is a pair of machines. For each
 * path, rounds of packets narrow the range between a size that `fits` and one that is `tooLarge`. The first round tries
 * only the largest size that the interfaces allow, which usually fits.
 */
import { grouped } from '../../../core/records';
import { LEAST_MTU } from '../../../core/swarm/mtu';
import { type SwarmPort } from '../../../core/swarm/preflight/machine';
import { narrowed, pathsAmong, sizesToTry, type MtuRange } from '../../../core/swarm/preflight/path-mtu';
import { type ReachProcess } from './reach';

/** Seconds to wait for the answers of a round. Each packet is sent three times in them. */
const ROUND_SECONDS = 1.4;

/** One round for the largest size, three for the search, and two spare ones, as a busy machine may lose a round. */
const ROUNDS = 6;

/** A machine that takes part. */
export interface PathEnd {
  name: string;
  address: string;
  process: Pick<ReachProcess, 'ask'>;
  /** The UDP port of overlay networks; `icmp/0` if Docker has that port, so that only the kernel answers. */
  answersAt: SwarmPort;
  interfaceMtu: number;
}

interface Path extends MtuRange {
  to: PathEnd;
}

/**
 * Returns the smallest MTU of each machine's paths, by name, at most that of Ethernet. Paths on which no
 * packet gets an answer are left out.
 */
export async function measureMtus(ends: readonly PathEnd[]): Promise<Map<string, number>> {
  const mtus = new Map<string, number>();
  const searches = [...grouped(pathsAmong(ends), ({ from }) => from.name).values()].map(async (pairs) => {
    const from = (pairs[0] as { from: PathEnd }).from;
    const paths = pairs.map(({ to }) => ({
      to,
      fits: LEAST_MTU,
      tooLarge: Math.min(from.interfaceMtu, to.interfaceMtu) + 1,
    }));
    for (const { to, fits } of await search(from, paths)) {
      // If the path is as wide as the smaller interface allows, each machine keeps its own interface's MTU. Otherwise
      // the network between them is the limit, and both get the measured value.
      const isLimitedByInterface = fits === Math.min(from.interfaceMtu, to.interfaceMtu);
      for (const end of [from, to]) {
        const mtu = isLimitedByInterface ? end.interfaceMtu : fits;
        mtus.set(end.name, Math.min(mtu, mtus.get(end.name) ?? mtu));
      }
    }
  });
  await Promise.all(searches);
  return mtus;
}

/** Returns the paths whose MTU was found. */
async function search(from: PathEnd, all: readonly Path[]): Promise<Path[]> {
  const addresses = new Map(all.map(({ to }) => [to.name, to.address]));
  let paths = [...all];
  for (let round = 0; round < ROUNDS && paths.some(hasSizesToTry); round++) {
    const sizesOf = (path: Path): number[] => sizesToTry(path).slice(round === 0 ? -1 : 0);
    // Each round ends with a packet of LEAST_MTU, which always fits. If that is lost too, the round says nothing about
    // sizes.
    const probes = paths.filter(hasSizesToTry).flatMap((path) =>
      [...sizesOf(path), LEAST_MTU].map((size) => ({
        from: from.name,
        to: path.to.name,
        port: `${path.to.answersAt}/${size}`,
      })),
    );
    const failures = await from.process.ask(probes, addresses, ROUND_SECONDS);
    paths = paths.flatMap((path) => {
      const failuresOnPath = failures.filter(({ to }) => to === path.to.name);
      const lost = new Set(failuresOnPath.map(({ port }) => Number(port.split('/')[2])));
      // A path that doesn't answer in the first round is dropped. After a later round, it is tried again.
      if (lost.has(LEAST_MTU)) return round === 0 ? [] : [path];
      return [{ ...path, ...narrowed(path, sizesOf(path), lost) }];
    });
  }
  return paths.filter((path) => !hasSizesToTry(path));
}

function hasSizesToTry(range: MtuRange): boolean {
  return sizesToTry(range).length > 0;
}
