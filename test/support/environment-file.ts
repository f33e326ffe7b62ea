/** Creates folders for environment files, and reads environments from YAML in the same way as from Pulumi. */
import * as fs from 'node:fs';
import * as os from 'node:os';
import * as path from 'node:path';
import { parse } from 'yaml';
import { readEnvironment } from '../../config/read';
import type { ParsedEnvironment } from '../../config';

export const PRIVATE_KEY = '-----BEGIN OPENSSH PRIVATE KEY-----\n';

/** Creates a folder with the lab's key and the given files, and makes it the project's cache. */
export function makeHome(files: Record<string, string> = {}): string {
  const home = fs.mkdtempSync(path.join(os.tmpdir(), 'environment-'));
  process.env.SWARM_CACHE = home;
  for (const [name, text] of Object.entries({ 'lab/id_ed25519': `${PRIVATE_KEY}lab`, ...files })) {
    fs.mkdirSync(path.dirname(path.join(home, name)), { recursive: true });
    fs.writeFileSync(path.join(home, name), text);
  }
  return home;
}

export function removeHome(home: string): void {
  delete process.env.SWARM_CACHE;
  fs.rmSync(home, { recursive: true });
}

/** Uses a folder of {@link makeHome} as the home folder for all tests of a file. */
export function liveInHome(files: Record<string, string>): void {
  const { HOME } = process.env;
  let home: string;
  beforeAll(() => {
    home = makeHome(files);
    process.env.HOME = home;
  });
  afterAll(() => {
    process.env.HOME = HOME;
    removeHome(home);
  });
}

/** Returns the text of an environment file. @param yaml value of `swarm:environment`; HOME is replaced by the folder */
export function fileText(yaml: string, home: string): string {
  const indented = yaml.replace(/^(?=.)/gm, '    ');
  return `config:\n  swarm:environment:\n${indented}`.replaceAll('HOME', home);
}

/** Reads an environment without encrypted values. */
export function readYaml(yaml: string, home: string): ParsedEnvironment {
  const text = fileText(yaml, home);
  const { config } = parse(text) as { config: Record<string, unknown> };
  return readEnvironment({
    name: 'test',
    file: 'Pulumi.test.yaml',
    fileText: text,
    value: config['swarm:environment'],
  });
}
