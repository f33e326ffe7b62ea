/** Measures small changes of a running swarm: a label, and an additional worker. */
import { type ChangeFigures } from './figures';
import { labelled, withWorker, type LabConfig } from './lab';
import { createdBy } from './progress';
import { type BenchEnvironment } from './ways';

const LABELS = ['one', 'two', 'three'];

/** Changes an environment that was up to date. */
export async function measureChanges(
  environment: BenchEnvironment,
  say: (message: string) => void,
): Promise<ChangeFigures> {
  const label: number[] = [];
  for (const value of LABELS) {
    label.push(await environment.change((config: LabConfig) => labelled(config, value)));
  }
  say(`changed a label: ${label.map((seconds) => seconds.toFixed(1)).join(', ')} s`);
  let installed: number | undefined;
  await environment.change(withWorker, (event) => {
    if (createdBy(event)?.type === 'swarm:index:Engine') installed ??= performance.now();
  });
  if (installed === undefined) throw new Error('Docker was not installed on the new worker');
  const workerSeconds = (performance.now() - installed) / 1000;
  say(`added a worker: ${workerSeconds.toFixed(1)} s after Docker was installed`);
  return { label, workerSeconds };
}
