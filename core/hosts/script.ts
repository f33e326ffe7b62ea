/** Builds the bash scripts that set up a machine's operating system. */
import { asGroup, assignments, scriptCall, type ScriptCall } from '../ssh/script';
import common from './common.sh';

/**
 * One module of a machine's set-up: a bash script that runs as root after common.sh, and its variables. It only changes
 * what differs from the settings, so it can be run again at any time.
 */
export interface HostScript {
  script: string;
  /** Values by variable name; lists have one value per line. Default: none. */
  variables?: Record<string, string>;
}

/** Returns the call that runs the modules in order, and sends them SIGTERM when the time limit is reached. */
export function hostCall(machine: string, modules: readonly HostScript[], limitSeconds: number): ScriptCall {
  return scriptCall({ shell: 'bash', text: textOf(machine, modules), limitSeconds });
}

/** Joins the modules into one bash script that runs them in order. */
export function joinScripts(machine: string, modules: readonly HostScript[]): string {
  return asGroup(textOf(machine, modules));
}

/** Removes comments, because some of these scripts are stored in the Pulumi state, twice. */
function textOf(machine: string, modules: readonly HostScript[]): string {
  return [{ script: common, variables: { MACHINE: machine } }, ...modules]
    .map(({ script, variables = {} }) => assignments(variables) + script.replaceAll(/^ *#.*\n/gm, ''))
    .join('\n');
}
