/** Chooses between the command's own screen and Pulumi's. */
import { mkdirSync, writeFileSync } from 'node:fs';
import * as path from 'node:path';
import { Option } from 'commander';
import type { CommandTarget, NamedEnvironment } from '../target';
import { openLiveLines } from './live-lines';
import { Screen } from './screen';

/** Options of Pulumi that only make sense with its own output, or with its questions. */
const NEEDS_PULUMIS_SCREEN =
  /^(-[djh]$|-v|--(json|diff|output|debug|help|urns|verbose|logtostderr|attach-debugger|show-[\w-]+)(=|$)|--(yes|skip-preview|suppress-outputs)=false)/;

export interface ScreenChoice {
  verbose?: true;
}

export function verboseOption(): Option {
  return new Option('--verbose', 'show the screen of Pulumi, with all its resources');
}

/** @param activity what the command does, such as `deploying`; undefined for a preview */
export async function openScreen(target: CommandTarget, { verbose }: ScreenChoice, activity?: string): Promise<Screen> {
  const isAskedFor = verbose ?? process.env.SWARM_VERBOSE === '1';
  const isVerbose = isAskedFor || target.options.some((option) => NEEDS_PULUMIS_SCREEN.test(option));
  return createScreen(target, activity, isVerbose);
}

/** @param isVerbose true to leave the screen to Pulumi */
export async function createScreen(
  { project, environment }: NamedEnvironment,
  activity?: string,
  isVerbose = false,
): Promise<Screen> {
  // Notes that are too many for the screen go to a file in `.state/`, whose path the screen shows.
  let notes = '';
  const saveNotes = (lines: readonly string[]): string => {
    const file = project.statePath('notes', environment);
    notes += `${lines.join('\n')}\n`;
    mkdirSync(path.dirname(file), { recursive: true });
    writeFileSync(file, notes, { mode: 0o600 });
    return path.relative('.', file);
  };
  return new Screen({ environment, activity, isVerbose, saveNotes, live: await openLiveLines() });
}
