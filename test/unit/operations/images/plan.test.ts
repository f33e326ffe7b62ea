import fc from 'fast-check';
import { explainBuildFailure, stepIn } from '../../../../operations/images/build-output';
import { type Candidate, defaultBuilder, sharedLayers } from '../../../../operations/images/plan';
import { lacks } from '../../../../operations/images/supply';

describe('the default builder', () => {
  const candidate = fc.record<Candidate>({
    name: fc.constantFrom('a', 'b', 'c', 'd', 'e', 'f'),
    platform: fc.constantFrom('linux/amd64', 'linux/arm64'),
    versions: fc.subarray(['web:1']),
    isManager: fc.boolean(),
  });
  const machines = fc.uniqueArray(candidate, { selector: ({ name }) => name, minLength: 1 });

  it('has the platform of the machine that asks, and is the same whichever asks, once there is a manager or a version', () => {
    fc.assert(
      fc.property(machines, (all) => {
        const builderFor = (asker: Candidate): Candidate =>
          defaultBuilder(asker, all.filter((other) => other !== asker).reverse());
        for (const asker of all) {
          const alike = all.filter(({ platform }) => platform === asker.platform);
          const isSettled = alike.some(({ isManager, versions }) => isManager || versions.length > 0);
          expect(alike).toContain(builderFor(asker));
          expect(builderFor(asker).isManager).toBe(alike.some(({ isManager }) => isManager));
          expect(alike.map(builderFor)).toEqual(isSettled ? alike.map(() => builderFor(asker)) : alike);
        }
      }),
      { seed: 1 },
    );
  });
});

it('a layer is left out exactly if the machine has it on top of the same lower layers', () => {
  const layers = fc.array(fc.constantFrom('x', 'y'), { maxLength: 5 });
  fc.assert(
    fc.property(layers, fc.array(layers, { maxLength: 4 }), (image, present) => {
      const has = (count: number): boolean =>
        present.some((other) => other.join('').startsWith(image.slice(0, count).join('')));
      expect(sharedLayers(image, present)).toBe(image.filter((_, index) => has(index + 1)).length);
    }),
    { seed: 1 },
  );
});

it.each([
  [undefined, true],
  ['linux/arm64/v8', true],
  ['linux/arm64', true],
  ['linux/arm', false],
  ['linux/arm/v7', false],
  ['linux/amd64', false],
])('whether an arm64 machine gets an image for the platform %s: %s', (platform, expected) => {
  expect(lacks({ platform: 'linux/arm64', versions: ['web:1'] }, { image: 'web:2', platform })).toBe(expected);
});

describe('the output of a build', () => {
  const failed = { machine: 'node1', file: 'web/Dockerfile', hosts: [] };

  it('has a line for each step', () => {
    const lines = [
      '#1 [internal] load .dockerignore',
      '#5 [build 2/3] RUN make',
      '#5 0.3 [1/2] cc',
      'Step 1/2 : FROM a',
    ];
    expect(lines.map(stepIn)).toEqual([undefined, '[build 2/3] RUN make', undefined, 'Step 1/2 : FROM a']);
  });

  it.each([
    '------\n > [internal] load metadata for docker.io/library/node:22:\n------\nERROR: failed to solve: node:22: 429 Too Many Requests',
    'Step 1/2 : FROM node:22 AS build\ntoomanyrequests: You have reached your pull rate limit',
  ])('leads to a login if Docker Hub limits the pulls', (output) => {
    expect(explainBuildFailure(output, failed).fix).toContain('set username and password under registries.docker.io');
  });

  it('gives a short cause and a fix, whatever it is', () => {
    const line = fc.oneof(
      fc.string(),
      fc.constantFrom('------', ' > [1/1] FROM a:', 'Step 1/1 : FROM ', 'ERROR: failed to solve'),
    );
    fc.assert(
      fc.property(fc.array(line, { maxLength: 40, size: 'max' }), (lines) => {
        const { cause, fix } = explainBuildFailure(lines.join('\n'), failed);
        return cause !== '' && fix !== '' && cause.split('\n').length <= 10;
      }),
      { seed: 1 },
    );
  });
});
