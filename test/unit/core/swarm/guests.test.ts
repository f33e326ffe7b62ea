import * as fc from 'fast-check';
import { STACK_LABEL } from '../../../../core/compose/objects';
import type { ApiService } from '../../../../core/docker/types';
import { type GuestRecord, Holders, nextGuestRecord, withGuestLabel } from '../../../../core/swarm/guests';

const OWNER = 'infra/staging';

function recordOf(guest: string, more: Partial<GuestRecord> = {}): GuestRecord {
  const none = { stacks: [], hostNames: [], formerStacks: [], repositories: [], needs: [] };
  return { guest, application: 'main', isTemporary: false, ...none, ...more };
}

function serviceOf(stack: string, guest?: string, hostName?: string): Pick<ApiService, 'Spec'> {
  const Labels = hostName === undefined ? undefined : { [`pulumi-swarm.route.${hostName}/`]: 'shop_web:80' };
  const TaskTemplate = { ContainerSpec: { Image: 'web:1', Labels } };
  const spec = { Name: `${stack}_routes`, Labels: { [STACK_LABEL]: stack }, Mode: {}, TaskTemplate };
  return { Spec: withGuestLabel(spec, guest) };
}

it('gives a running stack to the holder of its services, also after that holder has stopped declaring it', () => {
  const records = [recordOf('shop/live'), recordOf('blog/live', { stacks: ['shop', 'tools'] })];
  const holders = new Holders(OWNER, records, [serviceOf('shop', 'shop/live'), serviceOf('tools')]);
  expect(holders.conflicts({ stacks: ['shop', 'tools', 'new'], hostNames: [] }, ['blog/live'])).toEqual([
    { kind: 'stacks', name: 'shop', holder: 'shop/live' },
    { kind: 'stacks', name: 'tools', holder: OWNER },
  ]);
});

it('keeps the names of a guest whose first release has failed, but not those that it has given up', () => {
  const record = recordOf('shop/live', { stacks: ['shop'], hostNames: ['shop.test'], formerStacks: ['old'] });
  const wanted = { stacks: ['shop', 'old'], hostNames: ['shop.test'] };
  expect(new Holders(OWNER, [record], []).conflicts(wanted, [OWNER]).map(({ name }) => name)).toEqual([
    'shop',
    'shop.test',
  ]);
});

it('reads host names only from the generated stacks', () => {
  const services = [serviceOf('https', undefined, 'a.test'), serviceOf('https--shop', 'shop/live', 'b.test')];
  const holders = new Holders(OWNER, [], [...services, serviceOf('blog', 'blog/live', 'c.test')]);
  expect(['a.test', 'b.test', 'c.test'].map((name) => holders.otherHolder('hostNames', name, []))).toEqual([
    OWNER,
    'shop/live',
    undefined,
  ]);
});

it('forgets the earlier stacks of a guest that becomes temporary, so that their volumes stay', () => {
  const temporary = recordOf('shop/live', { stacks: ['shop-live'], isTemporary: true });
  expect(nextGuestRecord(temporary, recordOf('shop/live', { stacks: ['shop'] })).formerStacks).toEqual([]);
});

it('remembers each stack that a guest has ever declared, once', async () => {
  const declarations = fc.array(fc.subarray(['a', 'b', 'c', 'd']), { minLength: 1, maxLength: 6 });
  await fc.assert(
    fc.property(declarations, (all) => {
      let record: GuestRecord | undefined;
      for (const stacks of all) record = nextGuestRecord(recordOf('shop/pr-1', { stacks }), record);
      expect(record?.stacks).toEqual(all.at(-1));
      expect([...(record?.stacks ?? []), ...(record?.formerStacks ?? [])].sort()).toEqual(
        [...new Set(all.flat())].sort(),
      );
    }),
    { seed: 1 },
  );
});
