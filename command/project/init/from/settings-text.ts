/**
 * For `init --from`: writes the plan of a running swarm as the YAML of an environment file. The text is put together
 * line by line, as it has comments: nodes and stacks that `up` can't take over are commented out, with the reason.
 */
import { page } from '../../../../core/command-line';
import { inRanges, type ServicePort } from '../../../../core/hosts/published-ports';
import { printable } from '../../../../core/text/printable';
import { VARIABLES_FILE, type FoundStack } from '../../../../core/swarm/takeover/found-stacks';
import { yamlText } from '../../../../core/swarm/takeover/harm';
import type { SharedLogin, SshRoute } from './logins';
import type { InitPlan, PlannedNode } from './plan';

/**
 * Returns the lines under `swarm:environment`.
 * @param folders the folder of each stack, by its name
 */
export function settingsText(plan: InitPlan, login: SharedLogin, folders: ReadonlyMap<string, string>): string {
  const stacks = plan.stacks.flatMap((stack) => stackLines(stack, folders.get(stack.name) ?? ''));
  const keepsLabels = plan.nodes.some(({ otherLabels }) => otherLabels.length > 0);
  const lines = [
    ...section('ssh', entries(login)),
    ...section('cluster', entries(plan.cluster)),
    ...section('membership', keepsLabels ? ['otherLabels: keep # some labels can’t be written here'] : []),
    ...section('nodes', plan.nodes.flatMap(nodeLines)),
    `# The published ports stay open to everybody. To limit one, add from: [203.0.113.0/24]: ${page('security.md')}`,
    ...firewallLines(plan.ports),
    ...section('volumes', entries(plan.volumes)),
    ...(plan.stacks.some(isTakenOver) ? section('stacks', stacks) : withoutStacks(stacks)),
    // No comment may come last: Pulumi would add its `encryptionsalt` above it, and so cut it off from the settings.
    ...section('machines', ['kind: existing']),
  ];
  return indented(indented(lines)).join('\n');
}

/**
 * True if `up` can take the stack over as it runs. An obstacle is a reason why `up` would change its tasks, or fail.
 */
export function isTakenOver({ obstacles }: FoundStack): boolean {
  return obstacles.length === 0;
}

function nodeLines({ name, role, address, availability, labels, route, failure, isLeftOut }: PlannedNode): string[] {
  const { jumpHost, host, ...login } = route ?? {};
  const lines = [
    ...entries({ name, role, address, host: host === address ? undefined : host, ...login }),
    ...section('jumpHost', jumpHost ? entries(jumpHost satisfies SshRoute) : []),
    ...entries({ availability: availability === 'active' ? undefined : availability }),
    ...section('labels', entries(labels)),
  ].map((line, index) => `${index === 0 ? '-' : ' '} ${line}`);
  if (isLeftOut) return ['# This node was down:', ...commented(lines)];
  return failure === undefined ? lines : ['# No login has worked. Set host to where its SSH server answers:', ...lines];
}

function firewallLines(ports: readonly ServicePort[]): string[] {
  // A rule can only name a TCP or UDP port with a fixed number.
  const numbered = ports.filter(({ published, protocol }) => published !== undefined && protocol !== 'sctp');
  const rules = inRanges(numbered).map(
    ({ first: { protocol }, numbers }) =>
      `- { port: ${numbers}${protocol === 'tcp' ? '' : `, protocol: ${protocol}`} }`,
  );
  return section(
    'hosts',
    section('firewall', ['publishedPorts: open # with closed, a port needs a rule', ...section('allow', rules)]),
  );
}

function stackLines(stack: FoundStack, folder: string): string[] {
  const { name, variables, overrides, obstacles } = stack;
  const lines = section(name, [
    ...entries({
      compose: `${folder}/compose.yaml`,
      variablesFrom: variables === undefined ? undefined : `${folder}/${VARIABLES_FILE}`,
    }),
    ...section(
      'services',
      Object.entries(overrides).flatMap(([service, override]) => section(service, entries(override))),
    ),
  ]);
  return isTakenOver(stack) ? lines : commented([...obstacles.map((text) => `# ${printable(text)}`), ...lines]);
}

/** Comments out the key `stacks` too, if all stacks are: a key with only comments below it would have no value. */
function withoutStacks(comments: readonly string[]): string[] {
  return comments.length === 0 ? [] : ['# stacks:', ...comments.map((line) => line.replace('# ', '#   '))];
}

/** Returns `key:` with the lines indented below it; nothing if there are no lines. */
function section(key: string, lines: readonly string[]): string[] {
  return lines.length === 0 ? [] : [`${yamlText(key)}:`, ...indented(lines)];
}

/** Returns a line `key: value` for each value that isn't undefined. */
function entries(values: object): string[] {
  return Object.entries(values).flatMap(([key, value]: [string, unknown]) =>
    value === undefined ? [] : `${yamlText(key)}: ${valueText(value)}`,
  );
}

function valueText(value: unknown): string {
  if (Array.isArray(value)) return `[${value.map(valueText).join(', ')}]`;
  if (typeof value !== 'string') return JSON.stringify(value);
  // IPv4 addresses, IPv4 networks and host keys need no quotes.
  return /^(?:\d+(?:\.\d+){3}(?:\/\d+)?|[a-z][\w@.-]+ [\w+/]+=*)$/.test(value) ? value : yamlText(value);
}

function indented(lines: readonly string[]): string[] {
  return lines.map((line) => `  ${line}`);
}

function commented(lines: readonly string[]): string[] {
  return lines.map((line) => `# ${line}`);
}
