import { type LogDriver } from '../../../../../core/docker/types';
import { hasUnlimitedLog } from '../../../../../core/swarm/services/log-limit';

it.each<[LogDriver | undefined, string, boolean, boolean]>([
  [undefined, 'json-file', false, true],
  [undefined, 'json-file', true, false],
  [undefined, 'journald', false, false],
  [{ Name: 'json-file', Options: { 'max-size': '1m' } }, 'json-file', false, false],
  [{ Name: 'local' }, 'json-file', false, false],
  [{ Name: 'json-file' }, 'json-file', true, false],
  [{ Name: 'json-file' }, 'local', true, true],
  [{ Options: { tag: 'a' } }, 'json-file', false, true],
])('the log of %j on an engine with %s and a size (%s) is unlimited: %s', (own, driver, hasMaxSize, expected) => {
  const spec = { Name: 'app_web', Mode: {}, TaskTemplate: { LogDriver: own } };
  expect(hasUnlimitedLog(spec, { driver, hasMaxSize })).toBe(expected);
});
