/** Which package versions a pin stands for. */
import { matchesVersion } from '../../../../provider/resources/engine/plan';

describe('a version pin', () => {
  it.each([
    ['26.1.5+dfsg1-9', '26.1.5', true],
    ['26.1.5+dfsg1-9', '26.1.5+dfsg1-9', true],
    ['26.1.5+dfsg1-9', '26.1', true],
    ['26.1.50-1', '26.1.5', false],
    ['27.0.0', '26', false],
    [undefined, '26', false],
    ['27.0.0', undefined, true],
    ['5:27.3.1-1~debian.12~bookworm', '27.3.1', true],
    ['5:27.3.1-1~debian.12~bookworm', '5:27.3.1', true],
    ['5:27.3.1-1~debian.12~bookworm', '4:27.3.1', false],
  ])('%s matches %s: %s', (installed, pin, fits) => {
    expect(matchesVersion(installed, pin)).toBe(fits);
  });
});
