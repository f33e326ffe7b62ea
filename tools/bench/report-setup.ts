/** The section about the time from a fresh clone to a working service. */
import { type SetupFigures } from './figures';
import { section } from './page';
import { judged, list, originLine } from './report-parts';

const TARGETS = { coldMinutes: 8, warmMinutes: 2.5 };

export function setupSection({ origin, coldSeconds, warmSeconds }: SetupFigures): string {
  return section('A fresh clone', [
    'The time until the services of five lab machines answer includes building the machine image, and installing Pulumi ' +
      'and the npm packages. The computer’s Debian packages are installed already.',
    originLine(origin),
    list([
      `With empty caches, including npm’s: ${judged(coldSeconds / 60, TARGETS.coldMinutes, ' min')}.`,
      `With filled caches: ${judged(warmSeconds / 60, TARGETS.warmMinutes, ' min')}.`,
    ]),
  ]);
}
