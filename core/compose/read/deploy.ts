import { ownValue } from '../../records';
import { parseConstraint } from '../../swarm/services/constraints';
import type { DeployModel, ServiceMode, UpdateModel } from '../model';
import { DEPLOY_KEYS, PLACEMENT_KEYS, PREFERENCE_KEYS, RESTART_KEYS, UPDATE_KEYS } from '../support/deploy';
import { compact, type Cursor, present } from '../yaml/cursor';
import { platformConstraint } from './platform';
import { readResources } from './resources';

const MODES = ['replicated', 'global', 'replicated-job', 'global-job'] as const;

/**
 * Reads the `deploy` section of a service, and the older keys for its settings, such as `restart` and `scale`.
 * @param isAwaited true if another service waits until this one has completed. It is then a job by default, unless it
 * always restarts
 */
export function readDeploy(service: Cursor, isAwaited: boolean, platform?: string): DeployModel {
  const deploy = service.at('deploy').support(DEPLOY_KEYS);
  const restart = readRestart(service);
  const runsOnce = isAwaited && restart?.condition !== 'any';
  const mode = deploy.at('mode').oneOf(MODES) ?? (runsOnce ? 'replicated-job' : 'replicated');
  return compact<DeployModel>({
    mode,
    replicas: readReplicas(service, mode),
    endpoint_mode: deploy.at('endpoint_mode').oneOf(['vip', 'dnsrr'] as const) ?? 'vip',
    labels: deploy.at('labels').textMap(),
    placement: readPlacement(deploy.at('placement'), platform),
    resources: readResources(service),
    update_config: readUpdate(deploy.at('update_config')),
    rollback_config: readUpdate(deploy.at('rollback_config')),
    restart_policy: restart,
  });
}

function readReplicas(service: Cursor, mode: ServiceMode): number | undefined {
  const [replicas, scale] = [service.at('deploy').at('replicas'), service.at('scale')];
  const given = replicas.present ? replicas : scale;
  if (replicas.present && scale.present) scale.report('deploy.replicas sets it too; remove one of the two');
  if (!mode.startsWith('global')) return given.number() ?? 1;
  if (given.present) given.report(`a service of mode ${mode} runs once per node; remove the key`);
  return undefined;
}

/** Node attributes that swarm can spread tasks over (swarmkit, manager/scheduler). */
const SPREAD = /^(?:node|engine)\.labels\.[^=!\s]+$/i;

function readPlacement(placement: Cursor, platform?: string): DeployModel['placement'] {
  placement.support(PLACEMENT_KEYS);
  for (const constraint of placement.at('constraints').items()) {
    const parsed = parseConstraint(constraint.text() ?? '');
    if ('problem' in parsed) constraint.report(parsed.problem);
  }
  const preferences = placement
    .at('preferences')
    .items()
    .map((preference) => {
      const at = preference.support(PREFERENCE_KEYS).at('spread');
      const spread = at.text();
      if (spread !== undefined && !SPREAD.test(spread))
        at.warn('has no effect: swarm only spreads by node.labels.<name> and engine.labels.<name>');
      return spread === undefined ? undefined : { spread };
    });
  const most = placement.at('max_replicas_per_node').number();
  const constraints = placement.at('constraints').texts().map(normalConstraint);
  if (platform !== undefined) constraints.push(platformConstraint(platform));
  return compact({
    constraints: [...new Set(constraints)].sort(),
    preferences: present(preferences),
    max_replicas_per_node: most === 0 ? undefined : most,
  });
}

/** Normalises the spaces around the operator of a constraint. */
function normalConstraint(text: string): string {
  const at = text.search(/==|!=/);
  return at === -1 ? text : [text.slice(0, at).trim(), text.slice(at, at + 2), text.slice(at + 2).trim()].join(' ');
}

function readUpdate(update: Cursor): UpdateModel | undefined {
  if (!update.present) return undefined;
  update.support(UPDATE_KEYS);
  return compact<UpdateModel>({
    parallelism: update.at('parallelism').number(),
    delay: update.at('delay').duration(),
    failure_action: update.at('failure_action').oneOf(['continue', 'pause', 'rollback'] as const),
    monitor: update.at('monitor').duration(),
    max_failure_ratio: update.at('max_failure_ratio').number({ most: 1, whole: false }),
    order: update.at('order').oneOf(['start-first', 'stop-first'] as const),
  });
}

type RestartModel = NonNullable<DeployModel['restart_policy']>;

/** The values of `restart`, which docker compose also accepts as the condition of a policy. */
const CONDITIONS: Readonly<Record<string, RestartModel['condition']>> = {
  no: 'none',
  always: 'any',
  'unless-stopped': 'any',
  'on-failure': 'on-failure',
};

/**
 * Reads deploy.restart_policy, or else translates `restart` to such a policy. The translation differs from that of
 * docker stack deploy, which would read the value `no` as `any`.
 */
function readRestart(service: Cursor): RestartModel | undefined {
  const [policy, restart] = [service.at('deploy').at('restart_policy'), service.at('restart')];
  if (policy.present && restart.present) restart.warn('has no effect, because deploy.restart_policy is set');
  if (!policy.present) return restart.present ? readShortRestart(restart) : undefined;
  const condition = policy.support(RESTART_KEYS).at('condition');
  return compact<RestartModel>({
    condition: ownValue(CONDITIONS, condition.text() ?? '') ?? condition.oneOf(['none', 'on-failure', 'any'] as const),
    delay: policy.at('delay').duration(),
    max_attempts: policy.at('max_attempts').number(),
    window: policy.at('window').duration(),
  });
}

function readShortRestart(restart: Cursor): RestartModel | undefined {
  const text = restart.value === false ? 'no' : (restart.text() ?? '');
  const [, attempts] = /^on-failure(?::(\d+))?$/.exec(text) ?? [];
  if (attempts !== undefined) return { condition: 'on-failure', max_attempts: Number(attempts) };
  const condition = ownValue(CONDITIONS, text);
  const known = condition === undefined ? undefined : { condition };
  return restart.checked(known, `${restart.quoted} is not one of no, always, on-failure, on-failure:N, unless-stopped`);
}
