/** Creates copies of the project, also with another version of the Pulumi SDK. */
import { execFileSync } from 'node:child_process';
import * as fs from 'node:fs';
import { tmpdir } from 'node:os';
import * as path from 'node:path';
import { projectRoot } from '../plugin';

/** Files that a run of the program doesn't need. */
const LEFT_BEHIND = /^(\.git|\.state|node_modules|dist|coverage|test|bench|docs|Pulumi\..+\.yaml)$/;

/** Copies the sources, without packages and build results. @returns the folder of the copy, which the caller removes */
export function copyOfProject(): string {
  const folder = fs.mkdtempSync(path.join(tmpdir(), 'copy-'));
  for (const name of fs.readdirSync(projectRoot).filter((one) => !LEFT_BEHIND.test(one)))
    fs.cpSync(path.join(projectRoot, name), path.join(folder, name), { recursive: true });
  return folder;
}

/** @returns the folder of the copy, which the caller removes */
export function projectWithSdk(version: string): string {
  const folder = copyOfProject();
  const packages = path.join(folder, 'node_modules');
  // Packages that come with the SDK have priority over those of the project.
  linkPackages(path.join(installed(version), 'node_modules'), packages);
  linkPackages(path.join(projectRoot, 'node_modules'), packages);
  return folder;
}

/** Installs the SDK in a folder of the cache if it isn't there yet. @returns the folder */
function installed(version: string): string {
  const folder = path.join(process.env.SWARM_CACHE ?? tmpdir(), 'sdk', version);
  if (fs.existsSync(folder)) return folder;
  fs.mkdirSync(path.dirname(folder), { recursive: true });
  const unfinished = fs.mkdtempSync(`${folder}-`);
  const options = ['--no-audit', '--no-fund', '--ignore-scripts', '--no-package-lock'];
  execFileSync('npm', ['install', ...options, '--prefix', unfinished, `@pulumi/pulumi@${version}`], { stdio: 'pipe' });
  fs.renameSync(unfinished, folder);
  return folder;
}

/** Creates links to all packages of a folder in another one, except for those that exist there. */
function linkPackages(from: string, to: string): void {
  fs.mkdirSync(to, { recursive: true });
  for (const name of fs.readdirSync(from)) {
    const link = path.join(to, name);
    if (name.startsWith('@')) linkPackages(path.join(from, name), link);
    else if (!fs.existsSync(link)) fs.symlinkSync(path.join(from, name), link);
  }
}
