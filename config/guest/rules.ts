/** Rules that only the stacks of guests have to follow. */
import type { StackModel } from '../../core/compose/model';
import { describePort, isOpenToAll, ruleFor } from '../../core/hosts/published-ports';
import type { Problem } from '../../core/problem';
import { isOfSystem } from '../../core/swarm/data/paths';
import { isInMemory } from '../../core/swarm/specs';
import type { DeclaredPort } from '../ports';
import type { ApplicationEntry } from '../schema/application';
import type { ParsedStack } from '../stacks/checks';
import type { Target } from '../target';

/**
 * Refuses each port that a guest publishes, unless the swarm's owner has opened it to everybody. A port can't be
 * limited to some clients: the owner's filters list only the owner's ports, and can't close an unlisted port over IPv6.
 */
export function guestPortProblems(
  ports: readonly DeclaredPort[],
  { owner, portRules, guestPortRules }: Pick<Target, 'owner' | 'portRules' | 'guestPortRules'>,
): Problem[] {
  // A port has to pass both: `guestPortRules` say what guests may publish, and `portRules` what the owner's filters let
  // through.
  const closed = ports.filter((port) => !isOpenToAll(port, guestPortRules) || !isOpenToAll(port, portRules));
  return closed.map((port) => {
    const canBeOpened = port.published !== undefined && !port.loopback;
    const opening = canBeOpened ? `; or add ${ruleFor(port)} to hosts.firewall.allow of ${owner}` : '';
    return {
      path: `stacks.${port.stack}`,
      message:
        `only ${owner} opens ports, and it hasn't opened ${describePort(port)} to all; remove the port, as neither a site ` +
        `nor \`tunnel\` needs one (in a second compose file: \`ports: !reset []\`)${opening}`,
    };
  });
}

/**
 * Checks a guest with `temporary: true`. Its volumes are deleted with it, so it must not share any data: each stack
 * needs the guest's name in its own, such as `shop-pr-12`, and may use only plain volumes. It gets no backups.
 * @param environment name of the guest's environment, such as `pr-12`
 */
export function temporaryProblems(
  environment: string,
  { stacks, backup }: Pick<ApplicationEntry, 'stacks' | 'backup'>,
  parsed: readonly ParsedStack[],
): Problem[] {
  const problems: Problem[] = [];
  if (backup) problems.push({ path: 'backup', message: 'a temporary guest gets no backups; remove one of these keys' });
  for (const stack of Object.keys(stacks).filter((name) => !name.includes(environment.toLowerCase()))) {
    const message =
      `the stacks of a temporary guest must have ${environment} in their names, as their volumes are deleted with it; ` +
      `name it ${stack}-{environment} in a file, or with pulumi.getStack() in a program`;
    problems.push({ path: `stacks.${stack}`, message });
  }
  for (const { name, model } of parsed) {
    for (const storage of sharedStorage(name, model)) {
      const message = `${storage}, but a temporary guest may only have data of its own; use a volume without settings`;
      problems.push({ path: `stacks.${name}`, message });
    }
  }
  return problems;
}

/** Describes each volume and folder that a stack may share with somebody else. */
function sharedStorage(stack: string, { services, volumes }: StackModel): string[] {
  const descriptions = new Set<string>();
  for (const [service, { volumes: mounts }] of Object.entries(services)) {
    for (const { type, source = '', read_only: isReadOnly } of mounts) {
      // Paths of the node's system, such as /etc or Docker's socket, hold no data. Monitors often mount them writable.
      if (type === 'bind' && !isReadOnly && !isOfSystem(source))
        descriptions.add(`${stack}_${service} writes to the folder ${source} of its node`);
      const volume = type === 'volume' ? volumes[source] : undefined;
      if (!volume) continue;
      const hasDevice = Object.keys(volume.driver_opts).length > 0 && !isInMemory(volume.driver_opts);
      if (volume.external) descriptions.add(`the volume ${source} is external`);
      else if (volume.name !== undefined) descriptions.add(`the volume ${source} has a \`name\``);
      else if (hasDevice || (volume.driver ?? 'local') !== 'local')
        descriptions.add(`the volume ${source} is on other storage`);
    }
  }
  return [...descriptions];
}
