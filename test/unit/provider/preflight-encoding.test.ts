import * as fc from 'fast-check';
import { machineEncoding } from '../../../core/state/machine-encoding';
import { UNKNOWN, type PropertyMap } from '../../../core/state/values';

const text = fc.constantFrom('one', 'two', UNKNOWN);
const connection = fc.record({ host: text, privateKey: text, sudoPassword: text }, { requiredKeys: ['host'] });
const machine = fc.oneof(fc.record({ name: text, connection }), fc.constant(UNKNOWN));

describe('machines in the state of preflight', () => {
  it('store a private key that all share only once', () => {
    const machines = ['n1', 'n2', 'n3'].map((name) => ({ name, connection: { host: name, privateKey: 'the key' } }));
    const packed = machineEncoding.encode({ machines }, new Set());
    expect(packed.machines).toEqual([
      machines[0],
      { name: 'n2', connection: { host: 'n2' }, loginOf: 'n1' },
      { name: 'n3', connection: { host: 'n3' }, loginOf: 'n1' },
    ]);
  });

  it('are decoded to what was encoded, for any machines', async () => {
    await fc.assert(
      fc.property(fc.array(machine), (machines) => {
        const properties = { machines } as PropertyMap;
        expect(machineEncoding.decode(machineEncoding.encode(properties, new Set()))).toEqual(properties);
      }),
    );
  });
});
