/** Asks Pulumi what a run would do. No other file reads the JSON of a preview. */
import { commandLine } from '../../../core/command-line';
import { withFix } from '../../../core/errors';
import type { CommandTarget } from '../../target';
import { explainLock } from '../state/lock';
import { type Diagnostic, messagesIn, type Message } from './messages';
import { type Planned, plannedIn, type PreviewStep } from './steps';

/** Without the replacement steps, a stack that is deleted to make room for another stack would have no step at all. */
export const PREVIEW_OPTIONS = ['--show-sames', '--show-replacement-steps', '--json'];

/** Options of a run that its preview rejects, or that would change the format of its output. */
const NOT_FOR_PREVIEW = /^(-f|-y|--(skip-preview|continue-on-error|strict|diff|yes|event-log)(=.*)?)$/;

export interface Preview {
  resources: Planned[];
  diagnostics: Diagnostic[];
}

/** @param output of a preview with {@link PREVIEW_OPTIONS} @throws SyntaxError if it contains no JSON */
export function readPreview(output: string): Preview {
  const json = output.slice(Math.max(0, output.search(/^\{/m)));
  const { steps = [], diagnostics = [] } = JSON.parse(json) as { steps?: PreviewStep[]; diagnostics?: Diagnostic[] };
  return { resources: plannedIn(steps), diagnostics };
}

/**
 * Returns all resources, with what the run would do to each. If the preview fails, passes at least one error to `tell`,
 * and returns undefined.
 * @throws ProgramFailure if the user interrupts it
 */
export async function previewRun(...parameters: Parameters<typeof previewWithNotes>): Promise<Planned[] | undefined> {
  return (await previewWithNotes(...parameters))?.resources;
}

/**
 * Previews `up` or `destroy`, and returns the resources with the diagnostics in which they describe their changes. If
 * the preview fails, passes at least one error to `tell`, and returns undefined.
 */
export async function previewWithNotes(
  { project, environment, options }: CommandTarget,
  tell: (error: Message) => void,
  operation: 'up' | 'destroy' = 'up',
): Promise<Preview | undefined> {
  const command = operation === 'up' ? ['preview'] : ['destroy', '--preview-only'];
  const passed = options.filter(
    (option, index) => !NOT_FOR_PREVIEW.test(option) && options[index - 1] !== '--event-log',
  );
  const { status, stdout, stderr } = await project.awaitPulumi([
    ...command,
    '--stack',
    environment,
    ...passed,
    ...PREVIEW_OPTIONS,
  ]);
  const preview = tryReadPreview(stdout);
  if (status === 0 && preview) return preview;
  const diagnostics = [
    ...(preview?.diagnostics ?? []),
    { severity: 'error', message: explainLock(environment, stderr) },
  ];
  const errors = diagnostics.filter(({ severity }) => severity === 'error').flatMap(messagesIn);
  errors.forEach(tell);
  if (errors.length > 0) return undefined;
  // The preview has failed without an error in its JSON, as it does for the violation of a policy.
  const fix = `to see why: ${commandLine('preview', environment)}`;
  tell({ urn: '', severity: 'error', text: withFix(`Pulumi's preview has ended with status ${status}`, fix) });
  return undefined;
}

function tryReadPreview(output: string): Preview | undefined {
  try {
    return readPreview(output);
  } catch {
    return undefined;
  }
}
