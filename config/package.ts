/** Checks what an environment needs that isn't part of the npm package. */
import { createRequire } from 'node:module';
import { isPackaged } from '../core/command-line';
import type { Problem } from '../core/problem';
import { devDependencies } from '../package.json';
import type { ParsedEnvironment } from './environment';
import { traitsOf } from './machines/kinds';

export function packageProblems({ nodes }: Pick<ParsedEnvironment, 'nodes'>): Problem[] {
  const { needsLab, needsAws } = traitsOf(nodes[0]?.machine.kind);
  if (isPackaged() && needsLab) {
    const message =
      "lab machines need scripts that the npm package doesn't contain; run this environment in a clone of the " +
      'pulumi-swarm repository, or use the kind containers, existing, virtualbox or aws';
    return [{ path: 'machines.kind', message }];
  }
  if (!needsAws || hasPackage('@pulumi/aws')) return [];
  const wanted = `@pulumi/aws@${devDependencies['@pulumi/aws']}`;
  return [
    { path: 'machines.kind', message: `aws needs an npm package that isn't installed; run: npm install ${wanted}` },
  ];
}

/** Returns true if the program can load the npm package from where it runs. */
function hasPackage(name: string): boolean {
  try {
    createRequire(__filename).resolve(`${name}/package.json`);
    return true;
  } catch {
    return false;
  }
}
