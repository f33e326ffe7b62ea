/** Replaces the tasks of a service in a rolling update. */
import { commandLine, subcommandLine } from '../../core/command-line';
import { STACK_LABEL } from '../../core/compose/objects';
import { type ApiService, type ServiceSpec } from '../../core/docker/types';
import { StepError } from '../../core/errors';
import { shortImage } from '../../core/swarm/missing-images';
import { type ServiceConvergence } from '../../core/swarm/services/rollout/convergence';
import { isHalted, unhalted } from '../../core/swarm/services/halt';
import { forceUpdateOf } from '../../core/swarm/services/rebalance';
import { volumesText } from '../../core/swarm/volumes/local';
import { nodesText } from '../../core/swarm/volumes/location';
import { type RunOnManager } from '../access/access';
import { changeService, readSwarm } from '../access/services';
import { type StepContext } from '../context';
import { checkServices, type DataGuard } from '../data/guard';
import { restockImages } from '../images/restock';
import { hold, release, type Selection, servicesToHold } from '../volumes/holds';
import { type Investigation } from './diagnose';
import { forgetHalt, haltBeforeUpdate, resume } from './halt';
import { waitForServices } from './wait';

/**
 * Raises the service's ForceUpdate, which is neither drift nor a change in a preview. Swarm then follows its update_config.
 * @param limitSeconds longest time without another running task
 * @param investigation access to the nodes, to guard the data, copy lost images and find the cause of a crash
 * @returns the final state, in which it has converged or failed; undefined if it was removed meanwhile
 */
export async function restartService(
  { ID: id, Spec }: ApiService,
  limitSeconds: number,
  onManager: RunOnManager,
  context: StepContext,
  investigation?: Investigation,
): Promise<ServiceConvergence | undefined> {
  const { Name: name, Labels } = Spec;
  const guard = investigation && (await prepare(Spec, investigation, context));
  const snapshot = await readSwarm(onManager, context);
  const isThisOne: Selection = ({ service }) => service.ID === id;
  // Swarm chooses a node for each new task, and would leave local volumes behind.
  const stateful = servicesToHold(snapshot).filter(isThisOne);
  for (const { nodes, volumes } of stateful)
    context.info(`stays on ${nodesText(nodes)}, with its ${volumesText(volumes)}`);
  for (const { nodes } of stateful) await guard?.prepare(name, nodes);
  if (stateful.length > 0) await hold(onManager, stateful, context);
  const read = (): Promise<ApiService> => onManager(({ api }) => api.service(id, context));
  const found = await read();
  const ForceUpdate = forceUpdateOf(found) + 1;
  const restarted = (spec: ServiceSpec): ServiceSpec =>
    unhalted({ ...spec, TaskTemplate: { ...spec.TaskTemplate, ForceUpdate } });
  const wasHalted = await haltBeforeUpdate(onManager, found, restarted(found.Spec), context);
  const service = wasHalted ? await read() : found;
  await changeService(onManager, id, context, restarted);
  const { services } = await waitForServices(
    {
      stack: Labels?.[STACK_LABEL],
      services: new Set([name]),
      touched: new Map([[id, service.Version.Index]]),
      before: new Set(snapshot.tasks.map(({ ID }) => ID)),
      limitSeconds,
      lasting: true,
      investigation,
    },
    onManager,
    context,
  );
  if (wasHalted && services[0]) {
    const now = await read();
    if (isHalted(now.Spec)) {
      // Swarm has rolled the restart back, to the halted spec.
      await haltBeforeUpdate(onManager, now, unhalted(now.Spec), context);
      await resume(onManager, id, context);
    } else if (!services[0].failed) await forgetHalt(onManager, id, context);
  }
  await guard?.record();
  // After a failure the hold stays, as the next tasks would start elsewhere.
  if ((stateful.length > 0 || wasHalted) && services[0]?.failed === false) await release(onManager, isThisOne, context);
  return services[0];
}

/** @throws StepError if no node has the service's built image, or if a new task would start without its data */
async function prepare(
  spec: ServiceSpec,
  investigation: Investigation,
  context: StepContext,
): Promise<DataGuard | undefined> {
  const { environment, onManager, machineOf } = investigation;
  const work = { machine: spec.Name, step: 'restarting it (nothing was changed)' };
  const nodes = await onManager(({ api }) => api.nodes({}, context));
  const [lost] = await restockImages([spec], nodes, machineOf, context);
  if (lost !== undefined) {
    throw new StepError({
      ...work,
      cause: `no node has the built image ${shortImage(lost)}`,
      fix: `build it again first: ${commandLine('up', environment, '--refresh')}`,
    });
  }
  const occasion = { ...work, command: subcommandLine('restart', environment, spec.Name) };
  const [guard] = await checkServices(({ Spec }) => Spec.Name === spec.Name, investigation, context, occasion);
  await guard?.secure({ leavesHalted: true });
  return guard;
}
