/**
 * For `init --from`, which makes a project from an existing swarm: generates a compose file for each running stack, and
 * checks that deploying that file would change nothing. Whatever it would change is listed as an "obstacle".
 */
import { composeFromSwarm, type WrittenStack } from '../../compose/from-swarm';
import { withoutStack } from '../../compose/from-swarm/names';
import type { Overrides } from '../../compose/merge/overrides';
import { digestOf } from '../../compose/objects/kept';
import { asRead, parseCompose } from '../../compose/parse';
import { IMAGE_LABEL } from '../../compose/swarm-spec/service';
import { formatProblem } from '../../compose/yaml/source';
import type { ApiService, ServiceSpec } from '../../docker/types';
import { HTTPS_STACK, PROXY_SERVICE } from '../../https/sites';
import { overlap, parseNetwork } from '../../ip-addresses';
import { grouped } from '../../records';
import { cluster } from '../../settings/cluster';
import { firstOverlayNetworks } from '../address-pools';
import { type ClusterSettings } from '../cluster-settings';
import { withoutMarks } from '../data/volumes/marks';
import { refusalsOf } from '../releases/refusals';
import { isScheduled, jobStateOf, withoutSchedule } from '../schedules/marks';
import { withoutDefaultHostname } from '../services/hostnames';
import { withoutKeepalive } from '../services/keepalive';
import { isJob } from '../services/mode';
import { judgeConvergence } from '../services/rollout/convergence';
import { hasContainer } from '../services/tasks';
import { stackOf } from '../specs';
import { differencesOf, type RunningSwarm } from './stacks';

export interface FoundStack extends WrittenStack {
  name: string;
  /** The schedules of its jobs. */
  overrides: Overrides;
  /** Why a deployment would change its tasks, or fail. These texts quote no setting's value, which may be secret. */
  obstacles: string[];
  /** Services with fewer running tasks than they should have, which a deployment waits for: `shop_web 1/2 running`. */
  unready: string[];
}

/** Name of the file with a stack's variables. */
export const VARIABLES_FILE = '.env';

/** Returns the stacks of a swarm, sorted by name. */
export function findStacks(swarm: RunningSwarm, settings: ClusterSettings): FoundStack[] {
  const inStacks = swarm.services.filter(({ Spec }) => stackOf(Spec) !== undefined);
  const objects = { ...swarm, isAssigned: (subnet: string) => mayBeAssigned(subnet, settings) };
  return [...grouped(inStacks, ({ Spec }) => stackOf(Spec) ?? '')]
    .sort(([one], [other]) => (one < other ? -1 : 1))
    .map(([name, services]) => {
      const specs = services.map(({ Spec }) => withoutAdditions(Spec));
      const stack = { name, overrides: schedulesOf(name, services), ...composeFromSwarm(name, specs, objects) };
      const states = judgeConvergence(services, swarm.tasks, swarm.nodes).services;
      const stopped = states.filter(({ ended, converged, failed, suspect }) => {
        const keepsCrashing = !converged && failed && hasContainer(suspect);
        return ended || keepsCrashing;
      });
      return {
        ...stack,
        obstacles: [
          ...obstaclesOf(stack, services, swarm),
          ...stopped.map(
            ({ name: service }) => `${service} has failed or ended, and a deployment would start it again`,
          ),
        ],
        unready: states.filter((state) => !state.converged && !stopped.includes(state)).map(({ line }) => line),
      };
    });
}

/** Removes what deployments add to the services of a compose file. */
function withoutAdditions(spec: ServiceSpec): ServiceSpec {
  return withoutDefaultHostname(withoutKeepalive(withoutSchedule(withoutMarks(spec))));
}

/**
 * True if swarm may have chosen a subnet itself. Swarm doesn't record that, but its subnets all have one size and come
 * from the start of its pools.
 */
function mayBeAssigned(subnet: string, settings: ClusterSettings): boolean {
  const network = parseNetwork(subnet);
  if (network?.prefix !== (settings.subnetSize ?? cluster.echoed.subnetSize.default)) return false;
  return firstOverlayNetworks(settings.defaultAddressPools).some((range) => overlap(range, network));
}

function schedulesOf(stack: string, services: readonly ApiService[]): Overrides {
  const scheduled = services.map(({ Spec }) => Spec).filter(isScheduled);
  return Object.fromEntries(
    scheduled.map((spec) => {
      const { schedule, timeZone } = jobStateOf(spec);
      return [withoutStack(stack, spec.Name), { schedule, timeZone }];
    }),
  );
}

/** Reads the files as a deployment would, and compares the result with the services. */
function obstaclesOf(
  { name, compose, variables = '', configs, overrides }: Omit<FoundStack, 'obstacles' | 'unready'>,
  services: readonly ApiService[],
  swarm: RunningSwarm,
): string[] {
  if (services.some(({ Spec }) => Spec.Name === `${HTTPS_STACK}_${PROXY_SERVICE}`))
    return ['these are the proxies of the section `https` of an environment file: write that section again'];
  const { model, problems } = parseCompose({
    text: compose,
    file: 'compose.yaml',
    stack: name,
    overrides,
    variablesFrom: [VARIABLES_FILE],
    envFiles: asRead({ [VARIABLES_FILE]: variables }),
  });
  if (!model) return problems.map(formatProblem);
  const digests = Object.entries(model.configs).flatMap(([key, { file = '' }]) => {
    const content = configs.get(file.replace(/^\.\//, ''));
    return content ? [[key, digestOf(content)] as const] : [];
  });
  const declared = { name, model, configDigests: Object.fromEntries(digests), isOwn: false };
  const differences = services.flatMap((service) => {
    const { Name, Mode } = service.Spec;
    const changes = differencesOf(declared, service, swarm);
    if (!changes)
      return [
        `${Name} has the label of the stack, but a compose file of that stack can't declare a service with this name`,
      ];
    // A change of the label with the image's name is harmless, except for a job, which every update runs again.
    const paths = changes
      .filter(({ keys }) => isJob(Mode) || keys.at(-1) !== IMAGE_LABEL)
      // Settings that have no key in a compose file are under `other`, by their names in the Engine API.
      .map(({ keys }) => (keys[0] === 'other' ? keys.slice(1) : keys).join('.'));
    return paths.length === 0 ? [] : [`${Name} has settings that a compose file cannot express: ${paths.join(', ')}`];
  });
  const refusals = refusalsOf(model, name, swarm).map(({ path, message }) => `${path.join('.')}: ${message}`);
  return [...differences, ...refusals];
}
