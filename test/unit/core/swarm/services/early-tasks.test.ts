import { type ApiTask } from '../../../../../core/docker/types';
import { startedTooEarly } from '../../../../../core/swarm/services/rollout/failure-signs';

const REMOUNT = 'starting container failed: unable to remount dir as readonly: device or resource busy';

it.each([
  [[REMOUNT], true],
  [[REMOUNT, 'node is missing network attachments, ip addresses may be exhausted'], true],
  [[REMOUNT, 'task: non-zero exit (1)'], false],
])('a deployment whose tasks have failed with %j is tried again: %s', (errors, expected) => {
  expect(startedTooEarly(errors.map((Err) => ({ Status: { Err } }) as ApiTask))).toBe(expected);
});
