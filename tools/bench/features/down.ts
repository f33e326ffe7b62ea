/** `make down` in the clone, whose lab machines go with the environment. */
import { rmSync } from 'node:fs';
import * as path from 'node:path';
import { devConfig, environmentName, removeLab, writeEnvironmentFile } from '../lab';
import { LIMIT_SECONDS } from '../lab-project';
import { run } from '../process';
import { compare, type Feature } from './comparison';

export const measureDown: Feature = async (context, rounds) => {
  const { root, signal } = context;
  const make = (target: string): Promise<number> =>
    run('make', [target, `ENV=${environmentName}`, 'YES=1'], {
      title: `make ${target}`,
      cwd: root,
      limitSeconds: LIMIT_SECONDS,
      signal,
    });
  const up = async (): Promise<void> => {
    writeEnvironmentFile(root, environmentName, devConfig);
    await make('up');
  };
  const deleteMachines = async (): Promise<number> => {
    const begin = performance.now();
    await removeLab(root);
    const seconds = (performance.now() - begin) / 1000;
    // Only the state is left.
    await make('down');
    return seconds;
  };
  const row = {
    feature: '`down` of created machines',
    size: `${devConfig.nodes.length} machines`,
    plainWay: 'deleting the machines',
  };
  try {
    const ways = { ours: () => up().then(() => make('down')), plain: () => up().then(deleteMachines) };
    return [await compare(context, rounds, row, ways)];
  } finally {
    await removeLab(root);
    rmSync(path.join(root, `Pulumi.${environmentName}.yaml`), { force: true });
  }
};
