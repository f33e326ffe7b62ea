import { execFileSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import * as path from 'node:path';
import { headline } from '../../../core/errors';
import { parseUsage, usageCells } from '../../../core/hosts/usage';
import usageScript from '../../../core/hosts/usage.sh';
import { nodeFindings, type NodeHealth } from '../../../operations/health/nodes';

it('the usage of a machine is read from this computer', () => {
  const begin = Date.now();
  const usage = parseUsage(execFileSync('sh', { input: usageScript, encoding: 'utf8' }), { begin, end: Date.now() });
  expect(usageCells(usage).join(' | ')).toMatch(/^\d+% of [\d.]+ .B \| \d+% of [\d.]+ .B \| \d+\.\d\d\/\d+$/);
  expect(usage.clockAheadSeconds).toBe(0);
});

it.each([
  ['echo disabled; return 1', [/won’t start at the next boot/, /swarm-schedules-shop.timer is stopped/]],
  ['echo enabled', []],
])('status warns of Docker and timers if systemctl does "%s"', (answer, messages) => {
  const root = mkdtempSync(path.join(tmpdir(), 'usage-'));
  writeFileSync(path.join(root, 'swarm-schedules-shop.timer'), '');
  const input = `systemctl() { ${answer}; }\n${usageScript.replaceAll('/etc/systemd/system', root)}`;
  const usage = parseUsage(execFileSync('sh', { input, encoding: 'utf8' }), { begin: 0, end: 0 });
  rmSync(root, { recursive: true });
  expect(nodeFindings('home', [{ name: 'n1', usage } as NodeHealth]).map(headline)).toEqual(
    messages.map((message) => expect.stringMatching(message) as string),
  );
});

describe('the default for logs', () => {
  const UNLIMITED = { driver: 'json-file', hasMaxSize: false };
  const LIMITED = { driver: 'json-file', hasMaxSize: true };
  const JOURNALD = { driver: 'journald', hasMaxSize: false };
  const SPLUNK = '{"log-driver":"splunk","log-opts":{"splunk-token":"hunter2","cache-max-size":"1m"}}';

  it.each<[string, string | undefined, Record<string, string>, object | undefined]>([
    ['an engine without settings', '-H fd://', {}, UNLIMITED],
    ['other settings', '', { 'daemon.json': '{"log-driver": "json-file", "log-opts": {"tag": "a"}}' }, UNLIMITED],
    ['a size in daemon.json', '', { 'daemon.json': '{"log-opts": {"max-size": "1g"}}' }, LIMITED],
    ['a driver on its own line', '', { 'daemon.json': '{\r\n\t"log-driver" :\r\n\t"journald"\r\n}' }, JOURNALD],
    ['a driver with a token', '', { 'daemon.json': SPLUNK }, { driver: 'splunk', hasMaxSize: false }],
    ['a driver among the flags', '--log-driver journald -H fd://', {}, JOURNALD],
    ['a size among the flags', '--log-opt=max-size=5m', {}, LIMITED],
    ['another file', '--config-file=ROOT/other.json -D', { 'other.json': '{"log-driver":"journald"}' }, JOURNALD],
    ['a stopped engine', undefined, {}, undefined],
  ])('is read for %s', (_, flags, files, expected) => {
    const root = mkdtempSync(path.join(tmpdir(), 'usage-'));
    const commandLine = `dockerd ${flags} `.replace('ROOT', root).replaceAll(' ', '\0');
    const engine: Record<string, string> =
      flags === undefined ? {} : { '7/comm': 'dockerd\n', '7/cmdline': commandLine };
    mkdirSync(path.join(root, '7'));
    for (const [name, text] of Object.entries({ ...files, ...engine })) writeFileSync(path.join(root, name), text);
    const input = usageScript.replace('/proc/[', `${root}/[`).replaceAll('/etc/docker', root);
    const printed = execFileSync('sh', { input, encoding: 'utf8' });
    rmSync(root, { recursive: true });
    expect(parseUsage(printed, { begin: 0, end: 0 }).logDefault).toEqual(expected);
    expect(printed).not.toContain('hunter2');
  });
});
