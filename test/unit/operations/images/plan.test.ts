import * as fc from 'fast-check';
import { explainBuildFailure, stepIn } from '../../../../operations/images/build-output';
import { type BuilderCandidate, closestImage, defaultBuilder } from '../../../../operations/images/plan';
import { lacks } from '../../../../operations/images/supply';

describe('the default builder', () => {
  const candidate = fc.record<BuilderCandidate>({
    name: fc.constantFrom('a', 'b', 'c', 'd', 'e', 'f'),
    platform: fc.constantFrom('linux/amd64', 'linux/arm64'),
    hasImage: fc.constant(false),
    hasEarlierVersion: fc.boolean(),
    isManager: fc.boolean(),
  });
  const machines = fc.uniqueArray(candidate, { selector: ({ name }) => name, minLength: 1 });

  it('has the platform of the machine that asks, and is the same whichever asks, once there is a manager or a version', async () => {
    await fc.assert(
      fc.property(machines, (all) => {
        const builderFor = (asker: BuilderCandidate): BuilderCandidate =>
          defaultBuilder(asker, all.filter((other) => other !== asker).reverse());
        for (const asker of all) {
          const alike = all.filter(({ platform }) => platform === asker.platform);
          const isSettled = alike.some(({ isManager, hasEarlierVersion }) => isManager || hasEarlierVersion);
          expect(alike).toContain(builderFor(asker));
          expect(builderFor(asker).isManager).toBe(alike.some(({ isManager }) => isManager));
          expect(alike.map(builderFor)).toEqual(isSettled ? alike.map(() => builderFor(asker)) : alike);
        }
      }),
      { seed: 1 },
    );
  });
});

it('a layer is left out exactly if the machine has it on top of the same lower layers', async () => {
  const layers = fc.array(fc.constantFrom('x', 'y'), { maxLength: 5 });
  await fc.assert(
    fc.property(layers, fc.array(layers, { maxLength: 4 }), (image, present) => {
      const has = (count: number): boolean =>
        present.some((other) => other.join('').startsWith(image.slice(0, count).join('')));
      const { closest, shared } = closestImage(
        image,
        present.map((own) => ({ layers: own })),
      );
      expect(closest?.layers.slice(0, shared) ?? []).toEqual(image.slice(0, shared));
      expect(shared).toBe(image.filter((_, index) => has(index + 1)).length);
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
  expect(lacks({ platform: 'linux/arm64', hasImage: false }, { platform })).toBe(expected);
});

describe('the output of a build', () => {
  const failed = {
    machine: 'node1',
    file: 'web/Dockerfile',
    text: 'FROM base\n\nRUN echo one && \\\n  cat /nope\nCOPY nope /\n',
    hosts: [],
  };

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

  const command = 'echo one &&   cat /nope';
  const steps = `#5 [2/3] RUN ${command}\n#5 1.229 one\n#7 1.230 another stage\n#5 1.252 10%\r50%\rcat: no such file\r\n`;

  it.each([
    [
      'BuildKit',
      `${steps}------\n > [2/3] RUN ${command}:\n1.229 one\n1.252 cat: no such file\n------\nDockerfile:3\n---------\n   3 | >>> RUN\n` +
        `---------\nERROR: failed to build: failed to solve: process "/bin/sh -c ${command}" did not complete successfully: exit code: 1`,
    ],
    [
      'the BuildKit of Docker 20.10',
      `${steps}------\n > [2/3] RUN ${command}:\n------\nexecutor failed running [/bin/sh -c ${command}]: exit code: 1`,
    ],
    [
      'the older builder',
      `Step 1/3 : FROM base\n ---> afe1\nStep 2/3 : RUN ${command}\n ---> Running in 4673\none\n\x1b[91mcat: no such file\n` +
        `\x1b[0mThe command '/bin/sh -c ${command}' returned a non-zero code: 1`,
    ],
  ])('gives the Dockerfile’s line and the step’s output once, with %s', (_, output) => {
    expect(explainBuildFailure(output, failed)).toMatchObject({
      cause: 'web/Dockerfile:3: exit code 1',
      details: ['RUN echo one && cat /nope', '| one', '| cat: no such file'],
    });
  });

  it.each([
    ['compiling', 137, true],
    ['runtime: /go/pkg/tool/compile: signal: killed', 1, true],
    ['gcc: fatal error: Killed signal terminated program cc1', 2, true],
    ['FATAL ERROR: JavaScript heap out of memory', 134, true],
    ['Killed 3 mutants', 1, false],
  ])('tells from “%s” and status %i whether the memory has run out', (line, status, expected) => {
    const output = `Step 2/3 : RUN make\n${line}\nThe command 'make' returned a non-zero code: ${status}`;
    expect(explainBuildFailure(output, failed).fix.includes('run out of memory')).toBe(expected);
  });

  it('points to .dockerignore if a file is missing', () => {
    const error =
      'ERROR: failed to solve: failed to compute cache key: failed to calculate checksum of ref a::b: "/nope": not found';
    expect(explainBuildFailure(`------\n > [3/3] COPY nope /:\n------\nDockerfile:5\n${error}`, failed).cause).toBe(
      'web/Dockerfile:5: "/nope" is not found; is it missing, or listed in .dockerignore?',
    );
  });

  it('gives a short cause and a fix, whatever it is', async () => {
    const line = fc.oneof(
      fc.string(),
      fc.constantFrom('------', ' > [1/1] FROM a:', 'Step 1/1 : FROM ', 'ERROR: failed to solve'),
    );
    await fc.assert(
      fc.property(fc.array(line, { maxLength: 40, size: 'max' }), (lines) => {
        const { cause, details, fix } = explainBuildFailure(lines.join('\n'), failed);
        return cause !== '' && fix !== '' && !cause.includes('\n') && details.length <= 11;
      }),
      { seed: 1 },
    );
  });
});
