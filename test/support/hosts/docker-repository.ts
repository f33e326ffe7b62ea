/** Creates package repositories like Docker's own: with the names of Docker's packages, and signed with a new key. */
import { execFileSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import { cpSync, mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import * as path from 'node:path';
import { labCache } from '../lab';
import { RepositoryKey } from './signing';
import { providedBy } from '../tools';

/**
 * The packages, the beginnings of the names of Debian's packages from which they are built, and their control fields.
 */
const PACKAGES = [
  {
    name: 'containerd.io',
    from: ['containerd_', 'runc_'],
    fields: ['Provides: containerd, runc', 'Conflicts: containerd, runc', 'Replaces: containerd, runc'],
  },
  { name: 'docker-ce-cli', from: ['docker-cli_28'], fields: ['Conflicts: docker-cli', 'Replaces: docker-cli'] },
  {
    name: 'docker-ce',
    from: ['docker.io_28'],
    fields: [
      'Depends: containerd.io, docker-ce-cli, iptables, tini | tini-static',
      'Conflicts: docker.io',
      'Replaces: docker.io',
    ],
  },
];

type Package = (typeof PACKAGES)[number];

/** A version in the format of Docker's packages. */
export const REPOSITORY_VERSION = '5:28.5.2-1~debian.13~trixie';

/** The version that tools/programs/docker-29 builds. */
export const DOCKER_29 = '29.8.1';

/** Creates a repository with the newer Docker of the lab in a folder. @returns the key that signed it */
export function makeDockerRepository(folder: string): RepositoryKey {
  const work = path.join(folder, 'work');
  mkdirSync(work, { recursive: true });
  for (const suite of ['trixie', 'forky']) takeFromLab(`/srv/packages/${suite}`, work);
  for (const one of PACKAGES) unpackDebians(one, work);
  return publish(work, REPOSITORY_VERSION, folder);
}

/** Creates a repository with Docker 29 in a folder; the first call builds Docker. @returns the key that signed it */
export function makeDocker29Repository(folder: string): RepositoryKey {
  const work = path.join(folder, 'work');
  cpSync(providedBy('docker-29'), work, { recursive: true });
  return publish(work, `5:${DOCKER_29}-1~debian.13~trixie`, folder);
}

/** Returns `engine.source` for a repository that is served at a URL. */
export function sourceOf(url: string, key: RepositoryKey): object {
  return { kind: 'apt', url, suite: './', keyFingerprint: key.fingerprint, keyUrl: `${url}/gpg` };
}

/** @param work has a folder with the files of each package; is removed @returns the key that signed the repository */
function publish(work: string, version: string, folder: string): RepositoryKey {
  const entries = PACKAGES.map((one) => makePackage(one, path.join(work, one.name), version, folder));
  rmSync(work, { recursive: true });
  const index = Buffer.from(entries.join('\n'));
  writeFileSync(path.join(folder, 'Packages'), index);
  const sum = createHash('sha256').update(index).digest('hex');
  const release = `Date: ${new Date().toUTCString().replace('GMT', 'UTC')}\nSHA256:\n ${sum} ${index.length} Packages\n`;
  const key = new RepositoryKey();
  writeFileSync(path.join(folder, 'Release'), release);
  writeFileSync(path.join(folder, 'Release.gpg'), key.sign(Buffer.from(release)));
  writeFileSync(path.join(folder, 'gpg'), key.publicKey);
  return key;
}

/** Copies the packages from the root file system of the lab's machines. */
function takeFromLab(from: string, to: string): void {
  const [base = ''] = readdirSync(labCache).filter((name) => /^base-[0-9a-f]+$/.test(name));
  const image = path.join(labCache, base, 'root-4096.img');
  const wanted = PACKAGES.flatMap((one) => one.from);
  const names = execFileSync('debugfs', ['-R', `ls -p ${from}`, image], { encoding: 'utf8', stdio: QUIET })
    .split('\n')
    .map((line) => line.split('/')[5] ?? '')
    .filter((name) => wanted.some((start) => name.startsWith(start)));
  for (const name of names) {
    execFileSync('debugfs', ['-R', `dump ${from}/${name} ${path.join(to, name)}`, image], { stdio: QUIET });
  }
}

const QUIET: ['ignore', 'pipe', 'ignore'] = ['ignore', 'pipe', 'ignore'];

/** Unpacks Debian's packages into the folder of the package that takes their place. */
function unpackDebians({ name, from }: Package, work: string): void {
  const tree = path.join(work, name);
  const archives = readdirSync(work).filter(
    (file) => file.endsWith('.deb') && from.some((start) => file.startsWith(start)),
  );
  const main = archives.find((file) => file.startsWith(from[0] ?? ''));
  for (const archive of archives.filter((file) => file !== main)) {
    execFileSync('dpkg-deb', ['--extract', path.join(work, archive), tree]);
  }
  execFileSync('dpkg-deb', ['--extract', path.join(work, main ?? ''), tree]);
  execFileSync('dpkg-deb', ['--control', path.join(work, main ?? ''), path.join(tree, 'DEBIAN')]);
}

/** Builds a package. @returns its paragraph in the repository's index */
function makePackage({ name, fields }: Package, tree: string, version: string, folder: string): string {
  mkdirSync(path.join(tree, 'DEBIAN'), { recursive: true, mode: 0o755 });
  const control = [
    `Package: ${name}`,
    `Version: ${version}`,
    ...['Architecture: amd64', 'Maintainer: a test <test@example.org>', ...fields, 'Description: of a test'],
    '',
  ].join('\n');
  writeFileSync(path.join(tree, 'DEBIAN', 'control'), control);
  const file = path.join(folder, `${name}.deb`);
  execFileSync('dpkg-deb', ['-Znone', '--root-owner-group', '--build', tree, file], { stdio: QUIET });
  const bytes = readFileSync(file);
  const sum = createHash('sha256').update(bytes).digest('hex');
  return `${control}Filename: ./${name}.deb\nSize: ${bytes.length}\nSHA256: ${sum}\n`;
}
