/** Carries out a rollback, and records it in Pulumi's state. */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import * as path from 'node:path';
import { commandLine } from '../../core/command-line';
import type { ApiNode } from '../../core/docker/types';
import { withFix } from '../../core/errors';
import { readText } from '../../core/read-text';
import { isAt } from '../../core/swarm/nodes';
import { type Rollback, rollBackStack } from '../../operations/release/rollback';
import type { RunningEnvironment } from '../open';
import { type Screen } from '../screen/screen';
import { builtImagesAmong, type StoredStack } from '../stored';
import type { NamedEnvironment } from '../target';
import { printError } from '../terminal/print';

/** @throws StepError if a service fails; the stack then runs what it ran before */
export async function returnToRelease(
  running: RunningEnvironment,
  stored: StoredStack,
  choice: Pick<Rollback, 'history' | 'to' | 'hasFailed' | 'staying'>,
  screen: Screen,
): Promise<void> {
  const { name: stack, registries = {} } = stored;
  const images = builtImagesAmong(running.resources);
  const hasGot = (node: ApiNode, image: string): boolean =>
    running.nodes.some((one) => isAt(node, one) && images.get(one.name)?.includes(image));
  await refreshingAfter(running, stored, () =>
    screen.asStep(stored.urn, `roll back ${stack}`, running.signal, (context) =>
      rollBackStack({ ...choice, stack, registries, limits: stored, hasGot }, running, context),
    ),
  );
}

/**
 * Records the rollback in Pulumi's state, even a failed rollback: without a refresh, `up` compares the files only with
 * the state. If that fails, the next `up` on this computer refreshes.
 */
async function refreshingAfter(
  running: RunningEnvironment,
  { urn }: StoredStack,
  work: () => Promise<void>,
): Promise<void> {
  const { project, environment, signal } = running;
  const [wasUnfinished, neededRefresh] = [project.isUnfinished(environment), project.needsRefresh(environment)];
  project.noteUnfinished(environment);
  try {
    await work();
  } finally {
    if (!signal.aborted && refresh(running, urn) && !neededRefresh) {
      if (wasUnfinished) project.noteUnfinished(environment, 'failed release');
      else project.noteFinished(environment);
    }
  }
}

/** Refreshes one resource. @returns false, after a warning, if that fails */
function refresh({ project, environment }: NamedEnvironment, urn: string): boolean {
  // Pulumi would write a new salt into the file of a commit from before the first `up`.
  const folder = mkdtempSync(path.join(tmpdir(), 'swarm-refresh-'));
  const copy = path.join(folder, 'Pulumi.yaml');
  try {
    const read = readText(project.fileOf(environment).path);
    writeFileSync(copy, 'text' in read ? read.text : '');
    const options = ['--stack', environment, '--config-file', copy, '--target', urn, '--yes', '--skip-preview'];
    const { status, stdout, stderr } = project.tryPulumi(['refresh', ...options]);
    if (status === 0) return true;
    const reason = /error: (.*)/.exec(stderr + stdout)?.[1] ?? `exit status ${String(status)}`;
    const fix = `on another computer, deploy with ${commandLine('up', environment, '--refresh')}`;
    printError(withFix(`warning: the state doesn’t know of the rollback: ${reason}`, fix));
    return false;
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
}
