import { joinScripts } from '../../../core/hosts/script';
import { scriptCall } from '../../../core/ssh/script';
import { type Part } from '../../../provider/resources/host/parts';
import { inspectScripts } from '../../../provider/resources/host/read-settings';

/** Returns what a machine's `sh` reads for a script with these variables. */
export function withVariables(variables: Record<string, string>, text: string): string {
  return scriptCall({ shell: 'sh', text, variables }).stdin;
}

/** Returns the bash script that reads the settings of a host. */
export function settingsScript(machine: string, parts: readonly Part[]): string {
  return joinScripts(machine, inspectScripts(parts));
}
