/** ShellCheck on the variables of the joined scripts that machines get. `make lint` has its other rules, file by file. */
import { spawnSync } from 'node:child_process';
import * as fs from 'node:fs';
import { tmpdir } from 'node:os';
import * as path from 'node:path';
import { machineScripts } from '../support/hosts/machine-scripts';
import { needs } from '../support/needs';

needs('shellcheck');

const ROOT = path.join(__dirname, '../..');
const FOLDERS = ['core', 'operations', 'provider', 'components/images'];
const UNUSED = 2034;
const RULES = ['--enable=check-unassigned-uppercase', '--include=SC2034,SC2153,SC2154'];

interface Finding {
  file: string;
  line: number;
  code: number;
  message: string;
}

/** The programs for backups and schedules disable these rules in comments, which machines compare and so have to stay. */
const withoutComments = (text: string): string => text.replaceAll(/^ *#.*\n/gm, '');

function shellcheck(texts: Record<string, string>): Finding[] {
  const cwd = fs.mkdtempSync(path.join(tmpdir(), 'scripts-'));
  for (const [name, text] of Object.entries(texts)) fs.writeFileSync(path.join(cwd, name), text);
  const words = ['--norc', '--shell=bash', '--format=json', ...RULES, ...Object.keys(texts)];
  const { stdout } = spawnSync('shellcheck', words, { cwd, encoding: 'utf8' });
  fs.rmSync(cwd, { recursive: true });
  return JSON.parse(stdout) as Finding[];
}

/** Lists the variables that a script reads but doesn't get, and those that none of the scripts which set them reads. */
function problemsIn(scripts: Record<string, string>): string[] {
  const texts = Object.fromEntries(Object.entries(scripts).map(([name, text]) => [name, withoutComments(text)]));
  const findings = shellcheck(texts);
  const isReadElsewhere = ({ file, line, message }: Finding): boolean => {
    const assignment = texts[file]?.split('\n')[line - 1] ?? '';
    const sharing = Object.keys(texts).filter((name) => texts[name]?.split('\n').includes(assignment));
    return sharing.some((name) => !findings.some((other) => other.file === name && other.message === message));
  };
  return findings
    .filter((finding) => finding.code !== UNUSED || !isReadElsewhere(finding))
    .map(({ file, message }) => `${file}: ${message}`);
}

let scripts: Record<string, string>;
beforeAll(async () => {
  scripts = await machineScripts();
});

it('scripts get every variable that they read, and read every variable that they get', () => {
  expect(problemsIn(scripts)).toEqual([]);
}, 300_000);

it.each([
  ['read from another fragment', '"$units/$unit.timer"', '"$untis/$unit.timer"', 'untis is referenced'],
  ['read from the caller', '-$STACK', '-$STAK', 'STAK'],
  ['set a second time', 'systemctl daemon-reload', 'progam=/other', 'progam appears unused'],
])('a misspelt variable is found where it is %s', (_where, right, wrong, message) => {
  const misspelt = scripts['removing the timer']?.replace(right, wrong) ?? '';
  expect(problemsIn({ misspelt })).toContainEqual(expect.stringContaining(message));
});

it('every fragment is part of a script in test/support/hosts/machine-scripts.ts', () => {
  const joined = Object.values(scripts).map(withoutComments).join('');
  const textOf = (file: string): string => fs.readFileSync(path.join(ROOT, file), 'utf8');
  const fragments = FOLDERS.flatMap((folder) =>
    fs.readdirSync(path.join(ROOT, folder), { recursive: true, encoding: 'utf8' }).map((file) => `${folder}/${file}`),
  ).filter((file) => file.endsWith('.sh') && !textOf(file).startsWith('#!'));
  expect(fragments).toContain('core/hosts/common.sh');
  expect(fragments.filter((file) => !joined.includes(withoutComments(textOf(file))))).toEqual([]);
});
