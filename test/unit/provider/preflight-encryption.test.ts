/** What preflight decides about encryption without the key. */
import { examineWithEncryption } from '../../../provider/resources/preflight/encryption';
import type { PreflightResult } from '../../../provider/resources/preflight/examine';
import type { PreflightInputs, PreflightOutputs } from '../../../provider/resources/preflight/properties';

interface Situation {
  addresses: string[];
  /** How many of the machines are in the swarm already. The first machine is the manager. */
  members?: number;
  lacksModule?: boolean;
  declared?: boolean;
}

async function outcome({ addresses, members = 0, lacksModule, declared }: Situation): Promise<unknown[]> {
  const machines = addresses.map((_, index) => ({ name: `n${index}`, role: index === 0 ? 'manager' : 'worker' }));
  const before = members > 0 ? ({ found: { n0: {} } } as unknown as PreflightOutputs) : undefined;
  const examine = (isEncrypted: boolean): Promise<PreflightResult> =>
    Promise.resolve({
      addresses: new Map(addresses.map((address, index) => [`n${index}`, address])),
      states: new Map(machines.map(({ name }, index) => [name, index < members ? { isMember: true } : {}])),
      findings: isEncrypted && lacksModule ? [{ subject: 'n0', severity: 'error', cause: 'lacks esp4' }] : [],
    } as PreflightResult);
  const inputs = { machines, encryptedNetworks: declared } as PreflightInputs;
  const { encryptedNetworks, findings } = await examineWithEncryption(inputs, declared ?? false, before, examine);
  return [encryptedNetworks, ...findings.map(({ cause: what }) => what)];
}

const [PRIVATE, PUBLIC] = [
  ['10.0.0.1', '10.0.0.2'],
  ['10.0.0.1', '203.0.113.2'],
];

it.each<[string, Situation, unknown[]]>([
  ['a new swarm in a private network is plain', { addresses: PRIVATE }, [false]],
  ['a new swarm with a public address is encrypted', { addresses: PUBLIC }, [true]],
  ['it is refused if it can’t be', { addresses: PUBLIC, lacksModule: true }, [true, 'lacks esp4']],
  ['unless the key says false', { addresses: PUBLIC, lacksModule: true, declared: false }, [false]],
  ['a single server is encrypted, ready for a second', { addresses: ['203.0.113.1'] }, [true]],
  ['a single server that can’t encrypt passes', { addresses: ['203.0.113.1'], lacksModule: true }, [false]],
  ['a running swarm stays plain', { addresses: PUBLIC, members: 2 }, [false]],
  [
    'a new node doesn’t join it unasked',
    { addresses: PUBLIC, members: 1 },
    [false, expect.stringContaining('no encryption')],
  ],
  ['a new node joins a plain swarm in a private network', { addresses: PRIVATE, members: 1 }, [false]],
])('%s', async (_, situation, expected) => {
  expect(await outcome(situation)).toEqual(expected);
});
