/** Releases up to 0.3.0 made all variables of a program secret, so a program may pass a password without marking it. */
import { looksSecret } from '../../core/compose/from-swarm/variables';
import { isRecord } from '../../core/records';
import { childPath, type PropertyPath } from '../../core/state/values';
import { type CheckContext } from '../protocol/resource';

export class FormerSecrets {
  /** By URN. Pulumi checks a stack that it replaces a second time, without its stored inputs. */
  private readonly stored = new Map<string, [name: string, value: unknown][]>();

  /** Lists the variables with a value that the state has as a secret, or with what looks like the next password. */
  among(variables: unknown, { urn, stored }: CheckContext): PropertyPath[] {
    const { value, secretPaths } = stored?.() ?? {};
    if (isRecord(value?.variables) && secretPaths) {
      const isSecret = (name: string): boolean => secretPaths.has('variables') || secretPaths.has(pathOf(name));
      this.stored.set(
        urn,
        Object.entries(value.variables).filter(([name]) => isSecret(name)),
      );
    }
    const secrets = this.stored.get(urn) ?? [];
    return Object.entries(isRecord(variables) ? variables : {}).flatMap(([name, text]) => {
      const mayBePassword = looksSecret(name) || (typeof text === 'string' && looksSecret(text));
      const wasSecret = secrets.some(([oldName, oldText]) => oldText === text || (oldName === name && mayBePassword));
      return wasSecret ? pathOf(name) : [];
    });
  }
}

function pathOf(variable: string): PropertyPath {
  return childPath('variables', variable);
}
