/** Chooses the files of a build as the official plugin does. Source: pulumi/pulumi-docker, provider/image.go. */
import * as fs from 'node:fs';
import * as path from 'node:path';
import dockerignore from '@balena/dockerignore';

export interface SentFiles {
  folder: string;
  /** Relative to the folder. */
  dockerfile: string;
  paths: string[];
}

export function filesOf(build: { context: string; dockerfile: string }): SentFiles {
  const folder = fs.realpathSync(build.context);
  const dockerfile = path.relative(folder, fs.realpathSync(build.dockerfile));
  const file = [`${build.dockerfile}.dockerignore`, path.join(folder, '.dockerignore')].find(fs.existsSync);
  const rules = file === undefined ? '' : fs.readFileSync(file, 'utf8');
  const ignored = dockerignore({ ignorecase: false }).add([...rules.split('\n'), '!.dockerignore', `!${dockerfile}`]);
  const walk = (below: string): string[] =>
    fs.readdirSync(path.join(folder, below), { withFileTypes: true }).flatMap((entry) => {
      const place = path.join(below, entry.name);
      return [place, ...(entry.isDirectory() ? walk(place) : [])];
    });
  return {
    folder,
    dockerfile,
    paths: [...ignored.filter(walk('')), ...(dockerfile.startsWith('../') ? [dockerfile] : [])],
  };
}
