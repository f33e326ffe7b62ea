import type { ApiNode } from '../../../../core/docker/types';
import { StepError } from '../../../../core/errors';
import { factsOf } from '../../../../core/failure-facts';
import { describeHalfSetUp } from '../../../../core/swarm/data/half-set-up';
import { shareOf } from '../../../../core/swarm/data/places';
import { recordedFailure } from '../../../../core/swarm/releases/unfinished';
import { withAftermath } from '../../../../operations/release/failures';

it.each([
  ['nfs', 'addr=nas,rw', ':/srv/db', 'nas/srv/db'],
  ['nfs4', 'clientaddr=node,addr=nas', 'nas.lan:/srv//db/', 'nas/srv/db'],
  ['nfs', '', 'other:/', 'other'],
  ['cifs', 'username=u,password=secret', '//nas/db', 'nas/db'],
  ['ext4', '', '/dev/sdb', undefined],
])('the share of %s with the options "%s" at %s is %s', (type, o, device, share) => {
  expect(shareOf({ Options: { type, o, device } })).toBe(share);
});

it('the record of a failure has what has happened, but no advice that could outlast its reason', () => {
  const node = { Spec: { Labels: {} }, Description: { Hostname: 'n1' } } as ApiNode;
  const place = { kind: 'volume', source: 'app_data' } as const;
  const { cause, fixes } = describeHalfSetUp([{ place, node, markers: [], isRemote: false }], 'dev');
  const summary = ['app_db has failed', '  last log lines:', '    to do: convert'];
  const failed = { subject: 'stack app', step: 'waiting for its services', cause: 'app_db has failed', summary };
  const error = new StepError(withAftermath(failed, { facts: [cause], advice: fixes }));
  expect(error.inLines).toContain(fixes[0]);
  expect(recordedFailure(error.inLines, factsOf(error, String)).error).toBe([...summary, cause].join('\n'));
});
