/** Tells the user what `init --from` has found, what it couldn't write down, and what to do before `up`. */
import { takeFromHint } from '../../../../core/agreements';
import { commandLine, page } from '../../../../core/command-line';
import { looksSecret } from '../../../../core/compose/from-swarm/variables';
import { isUserDefined } from '../../../../core/compose/swarm-spec';
import type { ApiSwarmFile } from '../../../../core/docker/types';
import { blobOf, fingerprint } from '../../../../core/ssh/keys/host-key';
import { checkNodes } from '../../../../core/swarm/membership/rules';
import { markOf, type Owner, ownerName } from '../../../../core/swarm/owner';
import { stackOf } from '../../../../core/swarm/specs';
import { isOwnConfig } from '../../../../core/swarm/takeover/own-configs';
import { printable } from '../../../../core/text/printable';
import type { FoundSwarm, InitPlan, PlannedNode } from './plan';
import { isTakenOver } from './settings-text';

/** What the report is made from. */
export interface Findings {
  /** All that was read from the swarm. */
  found: FoundSwarm;
  /** What the new environment file says about the swarm. */
  plan: InitPlan;
  /** The folder of each stack, by its name. */
  folders: ReadonlyMap<string, string>;
  /** The new environment. */
  owner: Owner;
  needsSudoPassword: boolean;
}

/** Returns the report. It quotes no variables of services and no contents of configs, which may be secret. */
export function reportOf(findings: Findings): string {
  const { plan, owner } = findings;
  const file = `Pulumi.${owner.environment}.yaml`;
  const leftOut = plan.stacks.filter((stack) => !isTakenOver(stack));
  const sections: [string, string[]][] = [
    ['Nodes, with the host keys that are now pinned:', plan.nodes.flatMap(loginLine)],
    ['Stacks that `up` takes over as they run:', listed(plan.stacks.filter(isTakenOver).map(({ name }) => name))],
    [
      `Stacks that keep running, but are commented out in ${file}, as \`up\` would change them or fail (${page('import.md')}):`,
      leftOut.flatMap(({ name, obstacles }) => obstacles.map((obstacle) => `${name}: ${obstacle}`)),
    ],
    ['Not described in the new files, and left unchanged:', unwritten(findings)],
    ['Before you commit:', beforeCommit(findings)],
    ['Before `up`:', beforeUp(findings)],
  ];
  const texts = sections
    .filter(([, lines]) => lines.length > 0)
    .map(([title, lines]) => `\n${title}\n${lines.map((line) => `  ${printable(line)}\n`).join('')}`);
  return `${texts.join('')}\nNothing on the swarm was changed. \`up\` closes the swarm’s own ports to all but its nodes.`;
}

/** Returns the node's line, with the fingerprint of its host key; no line if no login has worked. */
function loginLine({ name, route }: PlannedNode): string[] {
  if (route?.hostKey === undefined) return [];
  const through = route.jumpHost ? ` through ${route.jumpHost.host}` : '';
  return [`${name} at ${route.host}${through}: ${fingerprint(blobOf(route.hostKey))}`];
}

/** Lists what the swarm has, but the new files don't describe. */
function unwritten({ found, plan }: Findings): string[] {
  const { services, configs, secrets, networks } = found;
  const describedServices = services.filter(({ Spec }) => plan.stacks.some(({ name }) => name === stackOf(Spec)));
  const tasks = describedServices.map(({ Spec }) => Spec.TaskTemplate);
  const usedConfigs = tasks.flatMap(({ ContainerSpec }) => ContainerSpec?.Configs ?? []).map((one) => one.ConfigName);
  const isMadeByStack = (network: FoundSwarm['networks'][number]): boolean =>
    describedServices.some(
      ({ Spec }) =>
        stackOf(Spec) === stackOf(network) && Spec.TaskTemplate.Networks?.some(({ Target }) => Target === network.Id),
    );
  const otherNetworks = networks.filter(
    (one) => one.Scope === 'swarm' && !one.Ingress && isUserDefined(one.Name) && !isMadeByStack(one),
  );
  const namesOf = (all: readonly Pick<ApiSwarmFile, 'Spec'>[]): string[] => all.map(({ Spec }) => Spec.Name);
  return [
    ...listed(namesOf(services.filter(({ Spec }) => stackOf(Spec) === undefined)), 'services outside of stacks'),
    ...listed(plan.otherStacks, 'stacks whose names have characters other than lower-case letters, digits, - and _'),
    ...listed(namesOf(secrets), 'contents of secrets, which a swarm doesn’t reveal'),
    ...listed(
      namesOf(configs.filter((config) => !isOwnConfig(config))).filter((name) => !usedConfigs.includes(name)),
      'configs that no stack uses',
    ),
    ...listed(
      [...otherNetworks.map(({ Name }) => Name), ...plan.stacks.flatMap((stack) => stack.undescribedNetworks)],
      'networks that no compose file makes',
    ),
    ...listed(
      plan.nodes.filter(({ isLeftOut }) => isLeftOut).map(({ name }) => name),
      'workers that are down',
    ),
    ...plan.nodes.flatMap(({ name, otherLabels }) =>
      listed(otherLabels, `labels of ${name} that are invalid in an environment file`),
    ),
    ...listed(plan.otherSettings, 'settings of the swarm with values that are invalid in an environment file'),
    'Docker’s version and daemon.json, logins to registries, and the data in volumes and mounted folders',
  ];
}

/** Lists the files of a stack's configs that seem to contain a password or key. */
export function suspectConfigs({ configs }: Pick<InitPlan['stacks'][number], 'configs'>): string[] {
  return [...configs].filter(([, content]) => looksSecret(content.toString())).map(([file]) => file);
}

function beforeCommit({ plan, folders }: Findings): string[] {
  const pathOf = (stack: string, file: string): string => `${folders.get(stack) ?? ''}/${file}`;
  const suspects = plan.stacks.flatMap((stack) => suspectConfigs(stack).map((file) => pathOf(stack.name, file)));
  const hasVariables = plan.stacks.some(({ variables }) => variables !== undefined);
  return [
    ...(hasVariables
      ? ['the services’ environment variables are in the stacks’ .env files, which git ignores: keep a copy']
      : []),
    ...listed(suspects, 'these configs may contain passwords or keys, so git ignores them: keep a copy'),
    ...(plan.stacks.length > 0 ? ['check commands, labels and configs for passwords that weren’t recognised'] : []),
  ];
}

function beforeUp({ found, plan, owner, needsSudoPassword }: Findings): string[] {
  const nodes = plan.nodes.filter(({ isLeftOut }) => !isLeftOut);
  // `ssh.sudoPassword` doesn't apply to a node with a user of its own, which therefore needs its own password.
  const withOwnUser = nodes.filter(({ route }) => route?.user !== undefined && route.user !== 'root');
  const passwords = needsSudoPassword
    ? ['ssh', ...withOwnUser.map(({ name }) => `nodes.${name}`)].map((at) => `${at}.sudoPassword`)
    : [];
  // A label of the swarm names the environment that has managed it, if any has: `shop/production`.
  const currentOwner = markOf(found.swarm.Spec);
  return [
    ...passwords.map((key) => `store sudo’s password: ${commandLine('secret set', owner.environment, key)}`),
    ...nodes.flatMap(({ name, failure }) =>
      failure === undefined
        ? []
        : `no login to ${name} has worked (${failure}): start the machine, or set its host, user or jumpHost`,
    ),
    ...checkNodes(nodes).map(({ path, message }) => `${path}: ${message}; change that in the swarm and in the file`),
    // `unready` has a line for each service that lacks tasks, such as `shop_web 1/2 running`.
    ...plan.stacks.filter(isTakenOver).flatMap(({ unready }) => unready.map((line) => `\`up\` waits for ${line}`)),
    ...(currentOwner === undefined
      ? []
      : [
          'an environment has managed this swarm: copy its sections hosts, backup and https to the new file, or `up` removes them',
        ]),
    ...(currentOwner === undefined || currentOwner === ownerName(owner)
      ? []
      : [
          `the swarm belongs to ${currentOwner}; to take the swarm over, run the first \`up\` with ${takeFromHint(currentOwner)}`,
        ]),
  ];
}

/** Returns the line `title: a, b`; no line if there are no names. */
function listed(names: readonly string[], title?: string): string[] {
  if (names.length === 0) return [];
  return [`${title === undefined ? '' : `${title}: `}${names.toSorted().join(', ')}`];
}
