/**
 * Keeps a stack's variables secret if the state has them as secrets. Releases up to 0.3.0 made all variables of a
 * program secret, so a program from that time may pass a password without marking it. Used in the `check` of a Stack.
 */
import { looksSecret } from '../../core/compose/from-swarm/variables';
import { isRecord } from '../../core/records';
import { childPath, type PropertyPath } from '../../core/state/values';
import { type CheckContext } from '../protocol/resource';

export class FormerSecrets {
  /**
   * The secret variables in the state, by the stack's URN. They are remembered because Pulumi checks a stack that it
   * replaces a second time, without its stored inputs.
   */
  private readonly storedSecrets = new Map<string, [name: string, value: unknown][]>();

  /**
   * Returns the paths of the variables that stay secret. These are the variables that
   * - have a value which the state has as a secret, under any name; or
   * - were secret under the same name, and look like a password by name or value, such as a changed `DB_PASSWORD`.
   */
  secretPathsAmong(variables: unknown, { urn, stored }: CheckContext): PropertyPath[] {
    const { value, secretPaths } = stored?.() ?? {};
    if (isRecord(value?.variables) && secretPaths) {
      const isSecret = (name: string): boolean => secretPaths.has('variables') || secretPaths.has(pathOf(name));
      this.storedSecrets.set(
        urn,
        Object.entries(value.variables).filter(([name]) => isSecret(name)),
      );
    }
    const secrets = this.storedSecrets.get(urn) ?? [];
    return Object.entries(isRecord(variables) ? variables : {}).flatMap(([name, text]) => {
      const mayBePassword = looksSecret(name) || (typeof text === 'string' && looksSecret(text));
      const hasSecretValue = secrets.some(([, oldText]) => oldText === text);
      const isChangedPassword = mayBePassword && secrets.some(([oldName]) => oldName === name);
      return hasSecretValue || isChangedPassword ? pathOf(name) : [];
    });
  }
}

function pathOf(variable: string): PropertyPath {
  return childPath('variables', variable);
}
