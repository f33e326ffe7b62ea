import type { ApiNode } from '../../../../core/docker/types';
import { describeHalfSetUp } from '../../../../core/swarm/data/half-set-up';
import { shareOf } from '../../../../core/swarm/data/places';
import { causeIn } from '../../../../core/swarm/releases/unfinished';

it.each([
  ['nfs', 'addr=nas,rw', ':/srv/db', 'nas/srv/db'],
  ['nfs4', 'clientaddr=node,addr=nas', 'nas.lan:/srv//db/', 'nas/srv/db'],
  ['nfs', '', 'other:/', 'other'],
  ['cifs', 'username=u,password=secret', '//nas/db', 'nas/db'],
  ['ext4', '', '/dev/sdb', undefined],
])('the share of %s with the options "%s" at %s is %s', (type, o, device, share) => {
  expect(shareOf({ Options: { type, o, device } })).toBe(share);
});

it.each([false, true])('the record of a failure has no advice to delete files (remote: %s)', (isRemote) => {
  const node = { Spec: { Labels: {} }, Description: { Hostname: 'n1' } } as ApiNode;
  const place = { kind: 'volume', source: 'app_data' } as const;
  const { cause, fixes } = describeHalfSetUp([{ place, node, markers: [], isRemote }], 'dev');
  expect(causeIn(['the release of app has failed', cause, ...fixes].join('\n  '))).toBe(cause);
});

it('the record of a failure has no advice to go back, but log lines that look like advice', () => {
  const lines = ['app_db has failed', '  last log lines:', '    to do: convert', 'app_db keeps running'];
  const error = ['the release of app has failed', ...lines, 'to follow it: logs', 'to go back: rollback'].join('\n  ');
  expect(causeIn(error)).toBe(lines.join('\n'));
});
