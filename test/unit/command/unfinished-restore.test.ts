/** The commands after a restore that has failed before it has formed a swarm. */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import * as path from 'node:path';
import { nodesWithBackups } from '../../../command/data/backup-nodes';
import { writeRestoreRecord } from '../../../command/data/restore-record';
import { declaredIn } from '../../../command/declared';
import { type RunningEnvironment, withEnvironment } from '../../../command/open';
import { Project } from '../../../command/project/project';

const folder = mkdtempSync(path.join(tmpdir(), 'restoring-'));
const target = { project: new Project(folder), environment: 'home' };

beforeAll(() => {
  writeFileSync(path.join(folder, 'Pulumi.yaml'), 'name: shop');
  writeRestoreRecord(target, { id: 'today' });
});
afterAll(() => {
  rmSync(folder, { recursive: true });
});

it.each<[string, (running: RunningEnvironment) => unknown]>([
  ['status', declaredIn],
  ['backup --list', nodesWithBackups],
])('%s leads back to restore', async (_, begin) => {
  await expect(
    withEnvironment(target, { resources: [] }, (running) => Promise.resolve(begin(running))),
  ).rejects.toThrow(/the restore of home is not finished.*\n.*setup\/command restore home$/);
});
