/** Each kind of stored data has the number of its format, and is upgraded by it. */
import { FORMAT } from '../../../core/old-formats/format';
import { upgradeRecord } from '../../../core/old-formats/swarm-records';
import { type PropertyMap } from '../../../core/state/values';
import { UNRECORDED, upgradeTags } from '../../../operations/backup/old-formats/snapshots';
import { withOldFormats } from '../../../provider/old-formats';
import { type AnyResource, IncompleteError } from '../../../provider/protocol/resource';
import { operation } from '../../support/provider/operation';

const LATER = /stored by a later version of pulumi-swarm \(format 10; this one knows 9\)\n {2}fix: install/;

describe('a resource', () => {
  const token = 'swarm:index:Engine';
  const context = operation(token);
  const stored = (outputs: PropertyMap) => ({ id: 'n1', inputs: {}, outputs });
  const echoing = (more = {}): AnyResource => {
    const plain = {
      token,
      create: () => Promise.resolve({ id: 'n1', outputs: { version: '29' } }),
      update: ({ outputs }: { outputs: PropertyMap }) => Promise.resolve({ seen: outputs }),
      read: (old: unknown) => Promise.resolve(old),
      ...more,
    };
    return withOldFormats(plain as unknown as AnyResource, {} as never);
  };

  it('stores the number, also if it is only half created', async () => {
    expect(await echoing().create({}, context)).toEqual({ id: 'n1', outputs: { version: '29', format: FORMAT } });
    const create = () => Promise.reject(new IncompleteError('n1', {}, new Error('cut off')));
    await expect(echoing({ create }).create({}, context)).rejects.toMatchObject({ outputs: { format: FORMAT } });
  });

  it.each([
    [{ version: '29' }, { version: '29', answers: true }],
    [{ version: '29', format: FORMAT }, { version: '29' }],
  ])('gets %j as %j', async (outputs, seen) => {
    expect(await echoing().update(stored(outputs), {}, context)).toEqual({ seen, format: FORMAT });
  });

  it('stays old through a refresh, so that its first update still takes place', async () => {
    const found = await echoing().read(stored({ version: '29' }), context);
    expect(found?.outputs).toEqual({ version: '29', answers: true });
    const numbered = await echoing().read(stored({ version: '29', format: 8 }), context);
    expect(numbered?.outputs).toEqual({ version: '29', format: 8 });
  });

  it('refuses a later format', async () => {
    await expect(echoing().update(stored({ format: FORMAT + 1 }), {}, context)).rejects.toThrow(LATER);
  });
});

describe('a snapshot', () => {
  it('of format 2 is marked, as it says nothing about the use of its volume', () => {
    expect(upgradeTags('3f2a90c1', ['volume:data'])).toEqual(['volume:data', UNRECORDED]);
    expect(upgradeTags('3f2a90c1', ['volume:data', `format:${FORMAT}`])).not.toContain(UNRECORDED);
  });

  it('of a later format is refused', () => {
    expect(() => upgradeTags('3f2a90c1', [`format:${FORMAT + 1}`])).toThrow(LATER);
  });
});

it.each([
  ['shop_db was left running', { code: 'left-running' }],
  ['shop_db would start without its data: the volume shop_data on n1 is gone', { missingVolumes: ['shop_data'] }],
])('the failure "%s" that 0.5.0 has recorded gets %j', (error, facts) => {
  const record = { time: '2026-01-01T00:00:00Z', steps: [{ urn: 'shop', error }] };
  expect(upgradeRecord('pulumi-swarm.unfinished', 1, record)).toMatchObject({ steps: [{ error, ...facts }] });
});
