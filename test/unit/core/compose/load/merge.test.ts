/** Layered compose files. test/system/core/compose/merge.test.ts compares the results with docker's. */
import * as fc from 'fast-check';
import { layered, web } from '../fixtures/layered';
import { ONE, OTHER, REST } from '../fixtures/two-layers';

describe('layered compose files', () => {
  const everything = { services: { web: ONE }, ...REST };

  it('are not changed by an empty file at any position', async () => {
    const emptiness = fc.constantFrom(
      '',
      '{}',
      'x-note: nothing',
      web({}),
      'services: {web: }',
      web({ environment: [], ports: null, deploy: {}, networks: {} }),
    );
    await fc.assert(
      fc.property(fc.subarray(Object.entries({ ...ONE, ...OTHER })), emptiness, (keys, nothing) => {
        const full = { ...web({ ...Object.fromEntries(keys), image: 'x' }), ...REST };
        expect(layered(full, nothing)).toEqual(layered(full));
        expect(layered(nothing, full)).toEqual(layered(full));
      }),
      { numRuns: 30 },
    );
  });

  it('merge in the same way in the short form and in the long one', () => {
    const forms: [object, object][] = [
      [{ environment: ['A=9'] }, { environment: { A: '9' } }],
      [{ ports: ['8080:9/tcp'] }, { ports: [{ published: 8080, target: 9 }] }],
      [{ volumes: ['/q:/data'] }, { volumes: [{ type: 'bind', source: '/q', target: '/data/' }] }],
      [{ configs: ['c1'] }, { configs: [{ source: 'c1' }] }],
      [{ networks: ['third'] }, { networks: { third: {} } }],
      [{ extra_hosts: ['a:1.1.1.1'] }, { extra_hosts: { a: '1.1.1.1' } }],
      [{ dns: '9.9.9.9' }, { dns: ['9.9.9.9'] }],
    ];
    for (const [short, long] of forms) expect(layered(everything, web(short))).toEqual(layered(everything, web(long)));
  });

  const over = (below: object, above: object) => layered(web({ image: 'x', ...below }), web(above)).services.web;

  it('override a value with false or 0s, too', () => {
    expect(over({ init: true, tty: true }, { init: false, tty: false })).toMatchObject({ init: false, tty: false });
    const delays = over(
      { deploy: { update_config: { delay: '10s' } } },
      { deploy: { update_config: { delay: '0s' } } },
    );
    expect(delays?.deploy.update_config).toEqual({ delay: '0s' });
  });

  it('replace the test of a healthcheck', () => {
    const test = over({ healthcheck: { test: ['CMD', 'a'] } }, { healthcheck: { test: 'b' } })?.healthcheck?.test;
    expect(test).toEqual(['CMD-SHELL', 'b']);
  });

  it('keep the same port for another protocol, and several ports without a published number', () => {
    const { ports } = over({ ports: ['53:53/udp', '80'] }, { ports: ['53:53', '81'] }) ?? {};
    expect(ports?.map(({ target, protocol }) => `${target}/${protocol}`)).toEqual([
      '80/tcp',
      '81/tcp',
      '53/tcp',
      '53/udp',
    ]);
  });

  it.each<[string, object, object]>([
    ['restart', { restart: 'always' }, { deploy: { restart_policy: { condition: 'none' } } }],
    ['its long form', { deploy: { restart_policy: { condition: 'any', delay: '9s' } } }, { restart: 'no' }],
  ])('replace %s, whichever key each file uses for it', (_, below, above) => {
    expect(over(below, above)?.deploy.restart_policy).toEqual({ condition: 'none' });
  });

  it('replace the number of replicas, whichever key each file uses for it', () => {
    expect(over({ scale: 2 }, { deploy: { replicas: 3 } })?.deploy.replicas).toBe(3);
    expect(over({ deploy: { replicas: 2 } }, { scale: 3 })?.deploy.replicas).toBe(3);
  });
});
