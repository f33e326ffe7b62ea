/** Words the line for each stack at the end of `up`, also a failed one: which release runs, and whether it works. */
import { type Release } from '../../../core/swarm/releases/history';
import { isJob } from '../../../core/swarm/services/mode';
import { isProblem } from '../../../operations/health/findings';
import { tasksCell } from '../../../operations/health/workloads/service-findings';
import { type Health } from '../../../operations/health/verdict';
import { listNames } from '../../screen/wording';

export interface StackNow {
  name: string;
  /** Its current release; undefined if no deployment has succeeded yet. */
  release?: Pick<Release, 'number' | 'commit' | 'services'>;
  /** True if the run has failed to replace that release. */
  isOld?: boolean;
  /** Names of the services that a failed deployment has left different from the release. */
  differing?: readonly string[];
  urls: readonly string[];
}

/** Returns a line such as `shop: release 7 (3f2a90c) is live at https://shop.example.org/`. */
export function describeStackNow({ name, release, isOld, differing = [], urls }: StackNow, health: Health): string {
  if (!release) {
    // The services of a stack that isn't in the state yet are only known by their names.
    const up = health.services
      .filter((service) => (service.stack === undefined ? service.name.startsWith(`${name}_`) : service.stack === name))
      .filter(({ running, state }) => running > 0 && state !== 'complete');
    const running =
      up.length > 0 ? `running: ${listNames(up.map((service) => service.name))}` : 'none of its services runs';
    return `${name}: has no release yet; ${running}`;
  }
  const [hash] = release.commit?.split(' ') ?? [];
  // A `+` after the hash stands for uncommitted changes.
  const commit = hash === undefined ? '' : ` (${hash.replace('+', ' with edits')})`;
  const title = `${name}: release ${release.number}${commit}`;
  const longRunning = release.services.filter(({ Mode }) => !isJob(Mode)).map(({ Name }) => Name);
  const broken = brokenServices(health, (service) => longRunning.includes(service));
  const exceptions = [
    ...(differing.length > 0 ? [`not back at that release: ${listNames(differing)}`] : []),
    ...(broken.length > 0 ? [`not working fully: ${listNames(broken)}`] : []),
  ];
  if (exceptions.length > 0)
    return [`${title} is ${isOld ? 'the last good one' : 'deployed'}`, ...exceptions].join('; ');
  const where = urls.length > 0 ? ` at ${urls.join(', ')}` : '';
  return `${title} is ${isOld ? 'still ' : ''}live${where}`;
}

/** Lists the services that lack tasks, or can't be reached, as in `shop_web (1/2)`. */
export function brokenServices({ services, findings }: Health, isWanted: (service: string) => boolean): string[] {
  const withProblems = new Set(findings.filter(isProblem).flatMap((finding) => finding.services ?? []));
  return services.flatMap((service) => {
    const { name, running, desired, state } = service;
    if (!isWanted(name) || state === 'complete') return [];
    if (running < desired || state === 'missing') return `${name} (${tasksCell(service)})`;
    return withProblems.has(name) ? name : [];
  });
}
