/**
 * Runs a shell command on a terminal, and writes what it shows as an animated SVG, in real time.
 * Usage: node --import tsx tools/reference/recording.ts docs/release.svg <folder> 'npx pulumi-swarm up'
 */
import { spawn } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { type IBufferLine, Terminal } from '@xterm/headless';

const COLUMNS = 80;
const ROWS = 40;
const SAMPLE_MS = 500;
/** The last screen stays for this many samples before the animation repeats. */
const FINAL_SAMPLES = 12;
const LINE_HEIGHT = 20;
/** By the number of the ANSI colour. */
const COLOURS: Partial<Record<number, string>> = { 1: '#ff7b72', 2: '#7ee787', 3: '#e3b341' };

function markupOf(line: IBufferLine | undefined): string {
  const cells = Array.from({ length: COLUMNS }, (_, column) => {
    const cell = line?.getCell(column);
    const character = (cell?.getChars() ?? '').padEnd(1).replace('&', '&amp;').replace('<', '&lt;');
    const colour = COLOURS[cell?.getFgColor() ?? -1];
    return colour ? `<tspan fill="${colour}">${character}</tspan>` : character;
  });
  return cells
    .join('')
    .replaceAll(/<\/tspan><tspan[^>]*>/g, '')
    .trimEnd();
}

/** Returns an element for each period in which a row stays the same. A viewer without animations shows the last screen. */
function elementsOf(samples: readonly string[], row: number): string[] {
  const seconds = (samples.length * SAMPLE_MS) / 1000;
  return samples.flatMap((markup, begin) => {
    if (markup === '' || markup === samples[begin - 1]) return [];
    const end = samples.findIndex((other, index) => index > begin && other !== markup);
    const times = [0, begin, end < 0 ? samples.length : end].map((index) => (index / samples.length).toFixed(3));
    const timing = `keyTimes="${times.join(';')}" dur="${seconds}s" calcMode="discrete" repeatCount="indefinite"`;
    const animation = `<animate attributeName="opacity" values="0;1;0" ${timing}/>`;
    return `<text x="16" y="${(row + 1.5) * LINE_HEIGHT}" opacity="${end < 0 ? 1 : 0}" xml:space="preserve">${markup}${animation}</text>`;
  });
}

function svgOf(screens: readonly string[][]): string {
  const rows = Math.max(...screens.map((screen) => screen.findLastIndex(Boolean))) + 1;
  const size = `width="710" height="${(rows + 1.5) * LINE_HEIGHT}"`;
  return [
    `<svg xmlns="http://www.w3.org/2000/svg" ${size} font-family="Menlo, Consolas, monospace" font-size="14" fill="#e6edf3">`,
    `<rect ${size} rx="8" fill="#0d1117"/>`,
    ...Array.from({ length: rows }, (_, row) =>
      elementsOf(
        screens.map((screen) => screen[row] ?? ''),
        row,
      ),
    ).flat(),
    '</svg>\n',
  ].join('\n');
}

function record([file = '', cwd = '.', command = '']: readonly string[]): void {
  const terminal = new Terminal({ cols: COLUMNS, rows: ROWS, allowProposedApi: true });
  const current = (): string[] =>
    Array.from({ length: ROWS }, (_, row) => markupOf(terminal.buffer.active.getLine(row)));
  const screens: string[][] = [];
  const timer = setInterval(() => screens.push(current()), SAMPLE_MS);
  terminal.write(`$ ${command}\r\n`);
  const args = ['--quiet', '--command', `stty rows ${ROWS} cols ${COLUMNS}; ${command}`, '/dev/null'];
  const child = spawn('script', args, { cwd, env: { ...process.env, TERM: 'xterm', NO_COLOR: '' } });
  child.stdout.on('data', (chunk: Buffer) => {
    terminal.write(chunk);
  });
  child.on('close', () => {
    clearInterval(timer);
    terminal.write('', () => {
      writeFileSync(file, svgOf([...screens, ...Array.from({ length: FINAL_SAMPLES }, current)]));
    });
  });
}

record(process.argv.slice(2));
