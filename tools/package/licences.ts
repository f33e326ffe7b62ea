/** Collects the licences of the npm packages whose code is in the bundles. */
import { readdirSync, readFileSync } from 'node:fs';
import * as path from 'node:path';

const LICENCE_FILE = /^(licen[cs]e|notice|copying)/i;

/**
 * @param bundles paths of files that setup/bundles/bundle.js has written
 * @throws Error if a package has no licence file
 */
export function licencesOf(root: string, bundles: readonly string[]): string {
  const inputs = bundles.flatMap(
    (bundle) => JSON.parse(readFileSync(bundle.replace(/\.js$/, '.inputs.json'), 'utf8')) as string[],
  );
  const manifests = new Set(inputs.filter((input) => input.startsWith('node_modules/')));
  const sections = [...manifests].sort().map((manifest) => sectionOf(path.join(root, manifest)));
  return ['The files in this folder contain code of the following packages.', ...sections].join('\n\n');
}

function sectionOf(manifest: string): string {
  const { name, version } = JSON.parse(readFileSync(manifest, 'utf8')) as { name: string; version: string };
  const folder = path.dirname(manifest);
  const files = readdirSync(folder).filter((file) => LICENCE_FILE.test(file));
  if (files.length === 0) throw new Error(`${name} is bundled, but has no licence file in ${folder}`);
  const title = `${name} ${version}`;
  const texts = files.map((file) => readFileSync(path.join(folder, file), 'utf8'));
  return [`${title}\n${'='.repeat(title.length)}`, ...texts].join('\n\n');
}
