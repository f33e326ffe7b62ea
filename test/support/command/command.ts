/** Runs the command in the test's own process, in a new folder for each test. */
import { mkdirSync, mkdtempSync, readFileSync, realpathSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import * as path from 'node:path';
import { main } from '../../../command/main';

export interface CommandInFolder {
  folder: () => string;
  /** What the command has printed in this test. */
  said: string[];
  /** @returns the exit status */
  run: (...words: string[]) => Promise<unknown>;
  write: (file: string, text: string) => void;
  read: (file: string) => string;
}

export function commandInFolder(): CommandInFolder {
  let base: string;
  const said: string[] = [];
  const folder = (): string => path.join(base, 'project');
  beforeEach(() => {
    base = realpathSync(mkdtempSync(path.join(tmpdir(), 'project-')));
    mkdirSync(folder());
    said.length = 0;
    jest.spyOn(process, 'cwd').mockReturnValue(folder());
    const say = (text: unknown): void => void said.push(String(text));
    jest.spyOn(console, 'log').mockImplementation(say);
    jest.spyOn(console, 'error').mockImplementation(say);
    jest.spyOn(process.stderr, 'write').mockImplementation((text) => said.push(String(text)) > 0);
  });
  afterEach(() => {
    rmSync(base, { recursive: true });
  });
  return {
    folder,
    said,
    run: async (...words) => {
      const before = process.exitCode;
      process.exitCode = 0;
      await main(words);
      const { exitCode } = process;
      process.exitCode = before;
      return exitCode;
    },
    write: (file, text) => {
      mkdirSync(path.dirname(path.join(folder(), file)), { recursive: true });
      writeFileSync(path.join(folder(), file), text);
    },
    read: (file) => readFileSync(path.join(folder(), file), 'utf8'),
  };
}
