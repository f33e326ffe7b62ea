/** Asks Pulumi what a run would do. No other file reads the JSON of a preview. */
import type { Target } from '../../target';
import { explainLock } from '../state/lock';
import { type Diagnostic, messagesIn, type Message } from './messages';
import { type Planned, plannedIn, type Step } from './steps';

/** Without the replacement steps, a stack that is deleted to make room for another stack would have no step at all. */
export const PREVIEW_OPTIONS = ['--show-sames', '--show-replacement-steps', '--json'];

/** Options of a run that its preview rejects, or that would change the format of its output. */
const NOT_FOR_PREVIEW = /^(-f|-y|--(skip-preview|continue-on-error|strict|diff|yes)(=.*)?)$/;

export interface Preview {
  resources: Planned[];
  diagnostics: Diagnostic[];
}

/** @param output of a preview with {@link PREVIEW_OPTIONS} @throws SyntaxError if it contains no JSON */
export function readPreview(output: string): Preview {
  const json = output.slice(Math.max(0, output.search(/^\{/m)));
  const { steps = [], diagnostics = [] } = JSON.parse(json) as { steps?: Step[]; diagnostics?: Diagnostic[] };
  return { resources: plannedIn(steps), diagnostics };
}

/** Returns all resources, with what the run does to each; undefined if the preview fails, after telling its errors. */
export function previewRun(
  { project, environment, options }: Target,
  tell: (error: Message) => void,
  operation: 'up' | 'destroy' = 'up',
): Planned[] | undefined {
  const command = operation === 'up' ? ['preview'] : ['destroy', '--preview-only'];
  const passed = options.filter((option) => !NOT_FOR_PREVIEW.test(option));
  const { status, stdout, stderr } = project.tryPulumi([
    ...command,
    '--stack',
    environment,
    ...passed,
    ...PREVIEW_OPTIONS,
  ]);
  const preview = tryReadPreview(stdout);
  if (status === 0 && preview) return preview.resources;
  const diagnostics = [
    ...(preview?.diagnostics ?? []),
    { severity: 'error', message: explainLock(environment, stderr) },
  ];
  diagnostics
    .filter(({ severity }) => severity === 'error')
    .flatMap(messagesIn)
    .forEach(tell);
  return undefined;
}

function tryReadPreview(output: string): Preview | undefined {
  try {
    return readPreview(output);
  } catch {
    return undefined;
  }
}
