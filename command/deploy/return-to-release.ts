/** The last step of `rollback`, once the user has agreed: changes the services, and records that in Pulumi's state. */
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
  // True if, according to the state, the last `up` has brought a built image to the node.
  const hasGot = (node: ApiNode, image: string): boolean =>
    running.nodes.some((one) => isAt(node, one) && images.get(one.name)?.includes(image));
  await refreshingAfter(running, stored, () =>
    screen.asStep(stored.urn, `roll back ${stack}`, running.signal, (context) =>
      rollBackStack({ ...choice, stack, registries, limits: stored, hasGot }, running, context),
    ),
  );
}

/**
 * Runs the rollback, and then refreshes its stack in Pulumi's state, even after a failure. `up` compares the files only
 * with the state, and wouldn't notice the rollback otherwise.
 *
 * Meanwhile a run record marks the environment as unfinished. If the refresh fails or is interrupted, that record
 * stays, and makes the next `up` in this checkout refresh.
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
    const isRefreshed = !signal.aborted && refresh(running, urn);
    // Puts the run record back as it was. An earlier run that needs no refresh can only be a failed release.
    if (isRefreshed && !neededRefresh) {
      if (wasUnfinished) project.noteUnfinished(environment, 'failed release');
      else project.noteFinished(environment);
    }
  }
}

/** Refreshes one resource. @returns false, after a warning, if that fails */
function refresh({ project, environment }: NamedEnvironment, urn: string): boolean {
  // Pulumi gets a copy of the environment file. If a commit from before the first `up` is checked out, the file has no
  // encryption salt, and Pulumi would write a new one into it.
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
