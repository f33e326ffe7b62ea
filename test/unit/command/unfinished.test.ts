import { mkdtempSync, rmSync, utimesSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import * as path from 'node:path';
import { Project } from '../../../command/project/project';
import type { Update } from '../../../command/project/state/history';
import { describeUnfinished } from '../../../command/project/state/unfinished';
import { writeUnfinishedRun } from '../../../command/project/state/unfinished-record';
import { recordFile, writeRecord } from '../../../operations/power/record';

// As with a shared state, whose history Pulumi reads.
jest.mock('../../../command/project/state/presence', () => ({ stateFiles: () => undefined }));

const environment = 'production';
/** Seconds since 1970. */
const NOTED = 1000;
const FAILED = 'a run of this checkout for production has failed or was interrupted';
const OFF = 'this checkout has run `off` for production';

const later = (more: Partial<Update> = {}): Update[] => [
  { kind: 'update', result: 'succeeded', startTime: NOTED + 60, ...more },
];

it.each<[string, number | undefined, Update[], string | undefined]>([
  ['a failed run', undefined, later({ startTime: NOTED - 60 }), FAILED],
  ['a failed run before a colleague’s success', undefined, later(), undefined],
  ['a failed run before another failure', undefined, later({ result: 'failed' }), FAILED],
  ['a failed run before one with --only', undefined, later({ environment: { 'pulumi.flag.exclude': 'set' } }), FAILED],
  ['a failed run long after `off`', NOTED - 60, [], FAILED],
  ['`off`', NOTED + 1, [], OFF],
  ['`off` before an `up` without changes', NOTED + 1, later(), OFF],
  ['`off` before a colleague’s `on`', NOTED + 1, later({ resourceChanges: { update: 2 } }), undefined],
])('the warning after %s says only what is known, also with the records of 0.3.0', (_, offAt, updates, expected) => {
  const project = new Project(mkdtempSync(path.join(tmpdir(), 'unfinished-')));
  project.pulumi = () => JSON.stringify(updates);
  expect(describeUnfinished({ project, environment })).toBeUndefined();
  const file = project.statePath('unfinished', environment);
  writeUnfinishedRun(file, { kind: (offAt ?? 0) > NOTED ? 'off' : 'begun', since: NOTED * 1000 });
  expect(describeUnfinished({ project, environment })).toBe(expected);
  writeFileSync(file, '');
  utimesSync(file, NOTED, NOTED);
  if (offAt !== undefined) {
    writeRecord(project.folder, environment, { hardwareAddresses: {}, switchedOff: ['node1'] });
    utimesSync(recordFile(project.folder, environment), offAt, offAt);
  }
  const warning = describeUnfinished({ project, environment });
  rmSync(project.folder, { recursive: true });
  expect(warning).toBe(expected);
});
