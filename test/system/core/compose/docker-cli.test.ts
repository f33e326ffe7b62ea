import * as fc from 'fast-check';
import { renderDeployable } from '../../../support/compose/render';
import { dockerReads } from '../../../support/compose/docker-cli';
import { EVERYTHING } from '../../../unit/core/compose/fixtures/everything';
import { modelOf, serviceWith } from '../../../unit/core/compose/fixtures/read';

const nothing = { configs: {}, secrets: {} };
const deployable = (text: string): string => renderDeployable(modelOf(text), 'home', nothing, 'key').compose;

describe('docker stack config', () => {
  it('reads from what is deployed exactly what the compose file says, for every key that is honoured', () => {
    const rest = {
      networks: {
        back: {
          driver: 'overlay',
          driver_opts: { encrypted: '' },
          internal: true,
          ipam: { config: [{ subnet: '10.9.0.0/24' }] },
        },
        front: { attachable: true, labels: { a: 'b' } },
      },
      volumes: { data: { driver: 'local', driver_opts: { type: 'nfs' }, labels: { a: 'b' } } },
      configs: { site: { external: true, name: 'site' } },
      secrets: { key: { external: true, name: 'key' } },
    };
    const text = JSON.stringify({ services: { web: EVERYTHING }, ...rest }).replaceAll('$', '$$$$');
    expect(dockerReads(deployable(text))).toEqual({
      version: expect.any(String) as string,
      services: { web: EVERYTHING },
      ...rest,
    });
  });

  const commandThrough = (words: string[]): unknown => {
    const text = JSON.stringify({ services: { web: { image: 'x', command: words } } }).replaceAll('$', '$$$$');
    return dockerReads(deployable(text));
  };

  it('keeps every text of the deployed file unchanged', async () => {
    const word = fc.string({
      unit: fc.oneof(fc.constantFrom('$', '{', '"', '\\', ':', '#', '😀'), fc.string({ maxLength: 1 })),
    });
    await fc.assert(
      fc.property(fc.array(word, { minLength: 50, maxLength: 50 }), (words) => {
        expect(commandThrough(words)).toMatchObject({ services: { web: { command: words } } });
      }),
      { numRuns: 10 },
    );
  });

  it('accepts the characters that JSON doesn’t escape and YAML forbids unescaped', () => {
    const words = ['\u007f', '\u0080', '\u0085', '\ufeff', '\ufffe'].map((character) => `a${character}b`);
    expect(commandThrough(words)).toMatchObject({ services: { web: { command: words } } });
  });

  it('ignores underscores between digits in the same cases as our reader', () => {
    const text = serviceWith(
      'environment:',
      ...['.69_3', '.6__9', '._6', '1_0.5_'].map((said, at) => `  V${at}: ${said}`),
    );
    expect(dockerReads(text)).toMatchObject({
      services: { web: { environment: modelOf(text).services.web?.environment } },
    });
    expect(modelOf(text).services.web?.environment).toMatchObject({ V0: '0.693', V1: '.6__9' });
  });

  it('takes the same scalars for numbers, and writes them alike into an environment', async () => {
    const scalar = fc.stringMatching(/^[-+]?[0-9.][0-9._obxeEAF+-]{0,7}$/).filter(
      // Docker reads a date as a point in time, has no zero below zero, and takes a sign after 0b and 0o. What is too large
      // for a number it writes as it is, which this test would read as infinite.
      (text) =>
        !/^(\d{4}-\d|0[bo][-+])/.test(text) && !/^-[0._oxb]*(e.*)?$/i.test(text) && Math.abs(Number(text)) !== Infinity,
    );
    await fc.assert(
      fc.property(fc.array(scalar, { minLength: 300, maxLength: 300 }), (scalars) => {
        const text = serviceWith('environment:', ...scalars.map((written, index) => `  V${index}: ${written}`));
        const docker = dockerReads(text) as { services: { web: { environment: object } } };
        expect(modelOf(text).services.web?.environment).toEqual(docker.services.web.environment);
      }),
      { numRuns: 5, endOnFailure: true },
    );
  });

  it('splits a command line into the same words', () => {
    const lines = ['a b  c', `sh -c 'x "y" z'`, 'a "b \\" c" d', 'a\\ b', 'x # y', 'a#b', `"" ''`, "a'b'c"];
    for (const line of lines) {
      const docker = dockerReads(`services: {web: {image: x, command: ${JSON.stringify(line)}}}`);
      expect(docker).toMatchObject({
        services: {
          web: { command: modelOf(serviceWith(`command: ${JSON.stringify(line)}`)).services.web?.command },
        },
      });
    }
  });
});
