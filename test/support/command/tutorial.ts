/** Follows docs/tutorial.md as a user who isn't root, inside the network of a lab, which has no route out. */
import { spawn, type ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync, writeFileSync } from 'node:fs';
import * as path from 'node:path';
import { parse } from 'yaml';
import { withItem, withValue } from '../../../config/file/edit';
import { quote } from '../../../core/ssh/shell';
import { projectRoot } from '../plugin';

export interface Block {
  language: string;
  text: string;
}

const PAGE = readFileSync(path.join(projectRoot, 'docs/tutorial.md'), 'utf8');

/**
 * The code blocks of the page: first the reader's values, then the blocks of each numbered step. Blocks of output have no
 * language, and are left out.
 */
export const STEPS: Block[][] = PAGE.split(/^## \d+\. /m).map((step) =>
  [...step.matchAll(/^```(\w+)\n([^]*?)^```/gm)].map(([, language = '', text = '']) => ({ language, text })),
);

export class Reader {
  readonly home: string;
  /** Shell commands in place of the page's first block. */
  values = '';

  /** @param folder as for as-user */
  constructor(
    private readonly folder: string,
    private readonly lab: string,
  ) {
    this.home = path.join(folder, 'home');
  }

  /** The folder in which the last command has ended. */
  get place(): string {
    return readFileSync(path.join(this.home, '.place'), 'utf8').trim();
  }

  /** Starts a script in a process group of its own. Only npm, which needs its registry, runs outside of the lab. */
  start(script: string): ChildProcess {
    const whole = `${this.values}\ncd "$(cat ~/.place 2>/dev/null || echo ~)"\n${script}\npwd >~/.place`;
    const asUser = ['--mount', path.join(__dirname, 'as-user'), this.folder, 'bash', '-eo', 'pipefail', '-c', whole];
    const network = /\bnpm (ci|install)\b/.test(script) ? [] : [`--net=/run/netns/lab-${this.lab}`];
    return spawn('nsenter', [...network, 'unshare', ...asUser], { detached: true });
  }

  /** @returns standard output and error @throws Error with them if the script fails */
  async run(script: string, input = ''): Promise<string> {
    const child = this.start(script);
    let text = '';
    for (const stream of [child.stdout, child.stderr]) {
      stream?.on('data', (chunk: Buffer) => {
        text += chunk.toString();
        if (process.env.E2E_VERBOSE) process.stderr.write(chunk);
      });
    }
    child.stdin?.on('error', () => undefined).end(input);
    const [status] = (await once(child, 'close')) as [number];
    if (status !== 0) throw new Error(`exit status ${status} of:\n${script}\n${text}`);
    return text;
  }

  /** Runs blocks of commands, and adds blocks of YAML to the environment. @param input what is typed at a prompt */
  async follow(blocks: readonly Block[], input = ''): Promise<string> {
    let printed = '';
    for (const { language, text } of blocks) {
      if (language === 'sh') printed += await this.run(text, input);
      else for (const [key, value] of Object.entries(parse(text) as object)) this.set([key], value);
    }
    return printed;
  }

  /** Writes a setting into the environment file. */
  set(keys: readonly string[], value: unknown): void {
    const file = path.join(this.place, 'Pulumi.production.yaml');
    writeFileSync(file, withValue(readFileSync(file, 'utf8'), ['config', 'swarm:environment', ...keys], value));
  }

  /** Appends an item to a list in the environment file. */
  append(keys: readonly string[], item: object): void {
    const file = path.join(this.place, 'Pulumi.production.yaml');
    writeFileSync(file, withItem(readFileSync(file, 'utf8'), ['config', 'swarm:environment', ...keys], item));
  }
}

/** Returns the commands that export these variables. */
export function exported(variables: Record<string, string>): string {
  return Object.entries(variables)
    .map(([name, value]) => `export ${name}=${quote(value)}`)
    .join('\n');
}
