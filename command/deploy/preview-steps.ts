/** Asks Pulumi what a run would do. */
import type { Target } from '../target';
import type { PreviewStep } from './removals';

/** Options of a run that its preview rejects, or that would change the format of its output. */
const NOT_FOR_PREVIEW = /^(-f|-y|--(skip-preview|continue-on-error|strict|diff|yes)(=.*)?)$/;

interface PrintedPreview {
  steps?: PreviewStep[];
  diagnostics?: { severity: string; message: string }[];
}

/**
 * Returns the steps of a preview; undefined if it fails, after printing its errors.
 * @param command such as `preview`
 */
export function previewSteps(
  { project, environment, options }: Target,
  command: readonly string[],
): PreviewStep[] | undefined {
  const passed = options.filter((option) => !NOT_FOR_PREVIEW.test(option));
  // Without the replacement steps, a stack that is deleted to make room for another one would have no step at all.
  const args = [...command, '--stack', environment, ...passed, '--show-replacement-steps', '--json'];
  const { status, stdout, stderr } = project.tryPulumi(args);
  const preview = parsePreview(stdout);
  if (status === 0 && preview) return preview.steps ?? [];
  const errors = (preview?.diagnostics ?? []).filter(({ severity }) => severity === 'error');
  console.error([...new Set(errors.map(({ message }) => message.trim())), stderr].join('\n').trim());
  return undefined;
}

function parsePreview(output: string): PrintedPreview | undefined {
  try {
    return JSON.parse(output.slice(output.search(/^\{/m))) as PrintedPreview;
  } catch {
    return undefined;
  }
}
