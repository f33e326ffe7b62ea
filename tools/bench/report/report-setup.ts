/** The section about the time from a fresh clone to a working service. */
import { type SetupFigures } from '../figures';
import { section } from './page';
import { list, originLine } from './report-parts';

export function setupSection({ origin, coldSeconds, warmSeconds }: SetupFigures): string {
  return section('A fresh clone', [
    'The time until the services of five lab machines answer includes building the machine image, and installing Pulumi ' +
      'and the npm packages. The computer’s Debian packages are installed already.',
    originLine(origin),
    list([
      `With empty caches, including npm’s: ${(coldSeconds / 60).toFixed(1)} min.`,
      `With filled caches: ${(warmSeconds / 60).toFixed(1)} min.`,
    ]),
  ]);
}
