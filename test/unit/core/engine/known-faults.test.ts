import { faultOf } from '../../../../core/engine/known-faults';

describe('the warning of known faults of Docker', () => {
  it.each([
    [
      '5:28.2.2-1~debian.12~bookworm',
      3,
      /^with Docker 28\.2, DNS .* some services .*: set engine\.version to 28\.3, or to 29\.9 or later/,
    ],
    ['28.2', 50, /^with Docker 28\.2, DNS .*, and managers of a large swarm .*: set engine\.version to 29\.9 or later/],
    ['29.0.0', 2, /^with Docker 29\.0, encrypted networks .*: set engine\.version to 29\.9 or later$/],
    ['29.2.1', 5, /^with Docker 29\.2, DNS can lose the services [^:]*: set engine\.version to 29\.9 or later$/],
    ['29.7', 2, /^with Docker 29\.7, DNS can lose /],
    ['28.2', 1, /version to 28\.3 or later$/],
    ['29.1', 3, /^with Docker 29\.1, encrypted networks /],
    ['5:29.2.0-1~ubuntu.24.04~noble', 3, /^with Docker 29\.2, encrypted networks /],
    [
      '29.1.3',
      50,
      /^with Docker 29\.1, encrypted networks .*, and managers .*: set engine\.version to 29\.9 or later$/,
    ],
    ['26.1.5+dfsg1-9', 50, /^with Docker 26\.1, managers of a large swarm .*: set engine\.version to 29\.9 or later/],
  ])('names the version to take for %s on %i nodes', (version, nodes, warning) => {
    expect(faultOf(version, nodes)).toMatch(warning);
  });

  it.each([
    ['26.1.5+dfsg1-9', 5],
    ['28.1.1', 5],
    ['28.3.0', 5],
    ['28.5.2', 5],
    ['29.1.3', 1],
    ['29.7.1', 1],
    ['29.8.0', 200],
    ['29', 200],
  ])('is not given for %s on %i nodes', (version, nodes) => {
    expect(faultOf(version, nodes)).toBeUndefined();
  });
});
