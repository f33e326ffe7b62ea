/** Layered compose files are merged as docker merges them. */
import * as fc from 'fast-check';
import type { StackModel } from '../../../../core/compose/model';
import { dockerMerges } from '../../../support/compose/docker-cli';
import { layered, web } from '../../../unit/core/compose/fixtures/layered';
import { modelOf } from '../../../unit/core/compose/fixtures/read';
import { ONE, OTHER, OTHER_REST, REST } from '../../../unit/core/compose/fixtures/two-layers';

/** What docker makes of files, read as one file. */
const docker = (...files: readonly unknown[]): StackModel =>
  modelOf(dockerMerges(files.map((file) => JSON.stringify(file))));

describe('docker stack config', () => {
  it('merges every key of two layered files as we do', () => {
    const files = [
      { services: { web: ONE, old: { image: 'o' } }, ...REST },
      { services: { web: OTHER, new: { image: 'n' } }, ...OTHER_REST },
    ];
    expect(layered(...files)).toEqual(docker(...files));
  });

  it('keeps or drops the options of a logging driver as we do, when the driver changes', () => {
    for (const logging of [{ options: { b: '1' } }, { driver: 'syslog', options: { b: '1' } }, { driver: 'syslog' }]) {
      const files = [web({ image: 'x', logging: ONE.logging }), web({ logging })];
      expect(layered(...files)).toEqual(docker(...files));
    }
  });

  it('merges random parts of a service, in up to three files, as we do', async () => {
    const part = fc.subarray(Object.keys(ONE) as (keyof typeof ONE)[]);
    const pick = (keys: string[], from: object) =>
      Object.fromEntries(Object.entries(from).filter(([key]) => keys.includes(key)));
    await fc.assert(
      fc.property(part, part, part, (low, middle, top) => {
        const files = [
          { ...web({ ...pick(low, ONE), image: 'x' }), ...REST },
          web(pick(middle, OTHER)),
          web(pick(top, { ...ONE, ports: ['8080:82'], healthcheck: { retries: 9 } })),
        ];
        expect(layered(...files)).toEqual(docker(...files));
      }),
      { numRuns: 25 },
    );
  });
});
