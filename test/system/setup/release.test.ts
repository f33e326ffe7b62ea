/** The download of Pulumi's official release, from a mirror on this computer. */
import { execFileSync, spawn } from 'node:child_process';
import { createHash } from 'node:crypto';
import { once } from 'node:events';
import { existsSync, readdirSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { Clone } from '../../support/command/clone';
import { needs } from '../../support/needs';

needs('curl');

const sha256 = (content: Buffer | string): string => createHash('sha256').update(content).digest('hex');

let clone: Clone;
let version: string;
let archive: Buffer;
const files = new Map<string, Buffer | string>();
const mirror = createServer(({ url = '' }, response) => {
  response.writeHead(files.has(url) ? 200 : 404).end(files.get(url));
});

beforeAll(() => once(mirror.listen(0, '127.0.0.1'), 'listening'));
afterAll(() => {
  mirror.close();
});

beforeEach(() => {
  clone = new Clone();
  clone.pulumi('', 'v3.0.0');
  clone.program('uname', 'case $1 in -m) echo arm64 ;; *) echo Darwin ;; esac');
  clone.program('go', 'echo go version go1.19.0');
  clone.program('pulumi-resource-command', 'true');
  clone.script('release/pulumi/pulumi', 'touch "$HOME/started"');
  archive = execFileSync('tar', ['-czC', join(clone.root, 'release'), 'pulumi']);
  version = clone.bash('source setup/lib.sh; printf %s "$PULUMI_VERSION"').stdout;
  files.clear();
  files.set(`/sdk/pulumi-v${version}-darwin-arm64.tar.gz`, archive);
});
afterEach(() => {
  clone.remove();
});

/** @param checksums by platform */
function publish(checksums: Record<string, string>): void {
  const lines = Object.entries(checksums).map(([platform, sum]) => `${sum}  pulumi-v${version}-${platform}.tar.gz\n`);
  files.set(`/sdk/pulumi-${version}-checksums.txt`, lines.join(''));
}

async function setUp(): Promise<{ status: unknown; errors: string; installed: string[]; wasStarted: boolean }> {
  const env = {
    HOME: clone.base,
    SWARM_CACHE: clone.cache,
    PATH: `${clone.programs}:/usr/bin:/bin`,
    SWARM_PULUMI_RELEASES: `http://127.0.0.1:${(mirror.address() as AddressInfo).port}`,
  };
  const child = spawn(join(clone.root, 'setup/toolchain'), { env, stdio: ['ignore', 'ignore', 'pipe'] });
  const [errors] = await Promise.all([text(child.stderr), once(child, 'close')]);
  const installed = readdirSync(join(clone.cache, 'toolchain'));
  return { status: child.exitCode, errors, installed, wasStarted: existsSync(join(clone.base, 'started')) };
}

const REFUSED = { status: 1, installed: [], wasStarted: false };

test('a release with its published checksum is installed', async () => {
  publish({ 'darwin-arm64': sha256(archive), 'linux-x64': sha256('another') });
  expect(await setUp()).toMatchObject({ status: 0, installed: [`release-${version}`], wasStarted: true });
});

test('a release that could not be reached is installed by the next run', async () => {
  publish({ 'darwin-arm64': sha256(archive) });
  const published = new Map(files);
  files.clear();
  expect(await setUp()).toMatchObject({ status: 1, errors: expect.stringContaining('toolchain/no-release') as string });
  for (const [url, content] of published) files.set(url, content);
  expect(await setUp()).toMatchObject({ status: 0, installed: [`release-${version}`] });
});

test('a release with another checksum is deleted without being started, and the error has both', async () => {
  publish({ 'darwin-arm64': sha256('the real one'), 'linux-x64': sha256(archive) });
  const { errors, ...result } = await setUp();
  expect(result).toEqual(REFUSED);
  expect(errors).toMatch(`it has ${sha256(archive)}, but http://127.0.0.1:`);
  expect(errors).toMatch(`checksums.txt lists ${sha256('the real one')}\n  fix: run this again`);
});

test('a release that the checksums do not list is refused', async () => {
  publish({ 'linux-x64': sha256(archive) });
  const { errors, ...result } = await setUp();
  expect(result).toEqual(REFUSED);
  expect(errors).toContain('checksums.txt lists none');
});

test('without published checksums, the release is not used and Pulumi has to be built', async () => {
  const { errors, ...result } = await setUp();
  expect(result).toEqual(REFUSED);
  expect(errors).toMatch(
    /the download of \S+checksums.txt failed[^]*building it needs Go [\d.]+ or later, but found 1.19.0\n  fix: ./,
  );
});

test('a missing curl is named, and not taken for a closed network', () => {
  const withoutCurl = 'command() { [ "$2" != curl ] && builtin command "$@"; }; export -f command; setup/toolchain';
  const { status, stderr } = clone.bash(withoutCurl, { SWARM_PULUMI_RELEASES: 'http://127.0.0.1:9' });
  expect([status, stderr]).toEqual([
    1,
    expect.stringMatching(/^error: downloading Pulumi needs curl\n {2}fix: .* curl\n$/),
  ]);
});
