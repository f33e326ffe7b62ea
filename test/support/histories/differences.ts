/** Compares what the test has seen with what files say. Each function returns a line for each difference. */
import { type ApiNode } from '../../../core/docker/types';
import { admits, CLIENTS, type Files, isBuilt, isJob, type Service, servicesOf, type Stack } from './files';
import { type Answer, imageOfRole, type Observation, SITE_PORT, variableOf } from './world';

/** An observation, and what the test remembers beside it. */
export interface View extends Observation {
  /** The node on which the database has written its rows. */
  dataNode?: string;
  /** The same for the databases of the guest and the preview, while they are in the swarm. */
  guestDataNodes?: (string | undefined)[];
  /** Names of the services that were scaled by hand, with their replicas. */
  scaled: ReadonlyMap<string, number>;
}

export const nameOf = ({ Description }: ApiNode): string => Description.Hostname;
export const isReady = ({ Status }: ApiNode): boolean => Status.State === 'ready';
export const takesTasks = (node: ApiNode): boolean => isReady(node) && node.Spec.Availability === 'active';
export const isProxy = ({ Spec }: ApiNode): boolean => Spec.Labels?.['pulumi-swarm.https'] === 'proxy';
export const nodesOf = ({ swarm }: Observation): ApiNode[] => swarm?.nodes ?? [];

export function describeAnswer({ role, client, node, port }: Answer): string {
  return `${role} to the ${client} at ${node}:${port}`;
}

export function hasAnswer({ answers }: Observation, wanted: Answer): boolean {
  return answers.some((answer) => describeAnswer(answer) === describeAnswer(wanted));
}

export function isDrained(view: View, name: string | undefined): boolean {
  return nodesOf(view).some((node) => nameOf(node) === name && node.Spec.Availability === 'drain');
}

export function differences(files: Files, view: View): string[] {
  const names = [...(files.hasSite === false ? [] : ['https']), ...files.stacks.map(({ name }) => name)];
  const others =
    view.swarm?.services.filter(({ Spec }) => !names.some((name) => Spec.Name.startsWith(`${name}_`))) ?? [];
  return [
    ...nodeDifferences(files, view),
    ...others.map(({ Spec }) => `${Spec.Name} is in no stack of the files`),
    ...files.stacks.flatMap((stack) => [...serviceDifferences(stack, view), ...missingAnswers(stack, view)]),
    ...forbiddenAnswers(files.stacks, view),
  ];
}

export function nodeDifferences({ nodes }: Files, view: View): string[] {
  const wanted = nodes
    .map(({ name, role, availability }) => `${name} ${role} ${availability}`)
    .sort()
    .join(', ');
  const found = nodesOf(view)
    .map((node) => `${nameOf(node)} ${node.Spec.Role} ${node.Spec.Availability}`)
    .sort()
    .join(', ');
  return found === wanted ? [] : [`the nodes are ${found || 'unknown'} instead of ${wanted}`];
}

export function serviceDifferences(stack: Stack, view: View): string[] {
  const names = stack.services.map(({ name }) => `${stack.name}_${name}`);
  const found =
    view.swarm?.services.map(({ Spec }) => Spec.Name).filter((name) => name.startsWith(`${stack.name}_`)) ?? [];
  return [
    ...found.filter((name) => !names.includes(name)).map((name) => `${name} is not in the files`),
    ...stack.services.flatMap((service) => {
      const name = `${stack.name}_${service.name}`;
      if (!found.includes(name)) return `${name} is missing`;
      return isJob(service.role) ? jobDifferences(name, service, view) : serverDifferences(name, service, stack, view);
    }),
  ];
}

function jobDifferences(name: string, { variable }: Service, { swarm }: View): string[] {
  const job = swarm?.services.find(({ Spec }) => Spec.Name === name);
  const found = job && variableOf(job.Spec.TaskTemplate, 'VARIABLE');
  return found === variable ? [] : [`${name} has ${found} instead of ${variable}`];
}

function serverDifferences(name: string, service: Service, stack: Stack, view: View): string[] {
  const { role, variable } = service;
  const containers = view.containers.filter((container) => container.service === name);
  const replicas = replicasOf(service, view);
  // operations.md, "Health": more replicas by hand are only a warning.
  const isScaledUp = containers.length > replicas && containers.length === view.scaled.get(name);
  return [
    ...(containers.length === replicas || isScaledUp
      ? []
      : [`${name} has ${containers.length} of ${replicas} replicas`]),
    ...containers.flatMap((container) => {
      const wanted = [isBuilt(role) ? stack.source : container.code, variable, role === 'web' ? stack.secret : ''].join(
        ' ',
      );
      const found = [container.code, container.variable, container.secret].join(' ');
      return found === wanted ? [] : `${name} runs ${found} instead of ${wanted}`;
    }),
  ];
}

/** guarantees.md: a service pauses while the node with its data is drained. */
function replicasOf({ role, replicas }: Service, view: View): number {
  return role === 'db' && isDrained(view, view.dataNode) ? 0 : replicas;
}

/** @param missed names of nodes that needn't answer: recovery.md lets their new ports stay closed until a whole `up` */
export function missingAnswers(stack: Stack, view: View, missed: ReadonlySet<string> = new Set()): string[] {
  const ready = nodesOf(view).filter((node) => isReady(node) && !missed.has(nameOf(node)));
  const wanted = CLIENTS.flatMap((client) =>
    stack.services.flatMap((service) => {
      const { role, port } = service;
      const at = (nodes: ApiNode[], number: number): Answer[] =>
        nodes.map((node) => ({ role, client, node: nameOf(node), port: number }));
      return [
        ...(port && admits(service, client) && replicasOf(service, view) > 0 ? at(ready, port.number) : []),
        ...(role === 'web' ? at(ready.filter(takesTasks).filter(isProxy), SITE_PORT) : []),
      ];
    }),
  );
  return wanted.filter((answer) => !hasAnswer(view, answer)).map((answer) => `no answer of ${describeAnswer(answer)}`);
}

/** Lists the answers that none of the stacks allows. */
function forbiddenAnswers(stacks: Stack[], { answers }: Observation): string[] {
  return answers
    .filter((answer) => !isAllowed(answer, stacks))
    .map((answer) => `forbidden answer of ${describeAnswer(answer)}`);
}

export function isAllowed({ role, client, port }: Answer, stacks: Stack[]): boolean {
  if (port === SITE_PORT) return role === 'web';
  return servicesOf({ stacks }).some(
    (service) => service.role === role && service.port?.number === port && admits(service, client),
  );
}

/** Lists the answers at ports that no rule in the files opens to that client, whichever service has the port. */
export function exposures(versions: readonly Files[], { answers }: Observation): string[] {
  const isOpen = ({ port, client }: Answer): boolean =>
    port === SITE_PORT ||
    versions.flatMap(servicesOf).some((service) => service.port?.number === port && admits(service, client));
  return answers.filter((answer) => !isOpen(answer)).map(describeAnswer);
}

/** Lists the jobs whose image isn't that of the web service, which is built from the same source. */
export function outdatedJobs({ services }: Stack, view: View): string[] {
  const outdated = services.filter(({ role }) => isJob(role) && imageOfRole(view, role) !== imageOfRole(view, 'web'));
  return outdated.map(({ name }) => `the job ${name} has another image`);
}

/** Lists the services for which no node that takes tasks has the built image. */
export function lostImages(view: View): string[] {
  const present = nodesOf(view)
    .filter(takesTasks)
    .flatMap((node) => view.images[nameOf(node)] ?? []);
  return (view.swarm?.services ?? []).flatMap(({ Spec: { Name, TaskTemplate } }) => {
    const isNeeded = ['web', 'report'].includes(variableOf(TaskTemplate, 'ROLE') ?? '');
    return isNeeded && !present.includes(TaskTemplate.ContainerSpec?.Image ?? '')
      ? `no node has the image of ${Name}`
      : [];
  });
}
