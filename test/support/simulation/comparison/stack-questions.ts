/** Requests about services and the objects that they use; see questions.ts. */
import { type Question } from './questions';

/** Two existing images and a missing one. compare.ts configures their behaviour in the simulation. */
export const IMAGES = { runs: 'asked:runs', fails: 'asked:fails', missing: 'asked:missing' };

/** A shell command that creates the existing images from programs of the machine. */
export const makeImages = `
  tar -chC / bin/sh bin/sleep lib64/ld-linux-x86-64.so.2 lib/x86_64-linux-gnu/libc.so.6 | docker import - ${IMAGES.runs}
  docker tag ${IMAGES.runs} ${IMAGES.fails}`;

const LABELS = { 'com.docker.stack.namespace': 'asked' };
const label = ['com.docker.stack.namespace=asked'];
const NETWORK = { Name: 'asked', Driver: 'overlay', Labels: LABELS, Internal: false, Attachable: true };
const FILE = { Name: 'asked', Labels: LABELS, Data: 'YQ==' };
const ONCE = { Condition: 'none' };
/** Runs tasks on the first node, as swarm could choose either. */
const FIRST = { Constraints: ['node.id == {first}'] };

interface Traits {
  image?: string;
  command?: string;
  mode?: object;
  /** Published port. */
  port?: number;
  /** Further fields of the task template. */
  task?: object;
  /** Further fields of the container spec. */
  container?: object;
}

function service(
  name: string,
  { image = IMAGES.runs, command = 'exec sleep 1000', mode, port, task, container }: Traits = {},
): object {
  const Command = ['/bin/sh', '-c', command];
  return {
    ...{ Name: name, Labels: LABELS, Mode: mode ?? { Replicated: { Replicas: 1 } } },
    TaskTemplate: { ContainerSpec: { Image: image, Command, StopGracePeriod: 1e8, ...container }, ...task },
    ...(port !== undefined && {
      EndpointSpec: { Ports: [{ Protocol: 'tcp', TargetPort: 80, PublishedPort: port, PublishMode: 'ingress' }] },
    }),
  };
}

/** Requests the tasks of a service until the last one has this state. */
function tasks(what: string, id: string, state: string): Question {
  return { what, request: 'GET /tasks', filter: { service: [`{${id}}`] }, until: { '0.Status.State': state } };
}

const create = 'POST /services/create';
const config = { ConfigID: '{config}', ConfigName: 'asked', File: { Name: '/a', UID: '0', GID: '0', Mode: 0o444 } };
const secret = { SecretID: '{secret}', SecretName: 'asked', File: { Name: 'a', UID: '0', GID: '0', Mode: 0o444 } };
const WEB = service('web', {
  port: 8080,
  task: { Networks: [{ Target: '{network}' }], Placement: FIRST },
  container: { Configs: [config], Secrets: [secret] },
});

const OBJECTS: Question[] = [
  { what: 'to create a network', request: 'POST /networks/create', body: NETWORK, learn: { network: 'Id' } },
  { what: 'to create a network a second time', request: 'POST /networks/create', body: NETWORK },
  { what: 'the networks of a stack', request: 'GET /networks', filter: { label } },
  { what: 'to create a config', request: 'POST /configs/create', body: FILE, learn: { config: 'ID' } },
  { what: 'to create a config a second time', request: 'POST /configs/create', body: FILE },
  { what: 'the configs of a stack', request: 'GET /configs', filter: { label } },
  { what: 'to create a secret', request: 'POST /secrets/create', body: FILE, learn: { secret: 'ID' } },
  { what: 'to create a secret a second time', request: 'POST /secrets/create', body: FILE },
  { what: 'the secrets of a stack', request: 'GET /secrets', filter: { label } },
];

const SERVICES: Question[] = [
  { what: 'to create a service', request: create, body: WEB, learn: { web: 'ID' } },
  { what: 'to create a service a second time', request: create, body: WEB },
  { what: 'to publish a port that is taken', request: create, body: service('other', { port: 8080 }) },
  {
    ...{ what: 'to create a service on a network that doesn’t exist', request: create },
    body: service('other', { task: { Networks: [{ Target: 'nothing' }] } }),
  },
  {
    ...{ what: 'to create a service with a config that doesn’t exist', request: create },
    body: service('other', { container: { Configs: [{ ...config, ConfigID: 'nothing' }] } }),
  },
  {
    ...{ what: 'to create a service with a secret that doesn’t exist', request: create },
    body: service('other', { container: { Secrets: [{ ...secret, SecretID: 'nothing' }] } }),
  },
  tasks('a task that runs', 'web', 'running'),
  {
    what: 'the services of a stack',
    request: 'GET /services',
    filter: { label },
    learn: { version: '0.Version.Index' },
  },
  { what: 'to remove a network in use', request: 'DELETE /networks/{network}' },
  { what: 'to remove a config in use', request: 'DELETE /configs/{config}' },
  { what: 'to remove a secret in use', request: 'DELETE /secrets/{secret}' },
  {
    ...{ what: 'to run a service twice', request: 'POST /services/{web}/update?version={version}' },
    body: { ...WEB, Mode: { Replicated: { Replicas: 2 } } },
  },
  {
    what: 'to change a service with an outdated version',
    request: 'POST /services/{web}/update?version={version}',
    body: WEB,
  },
  { what: 'to change a service that doesn’t exist', request: 'POST /services/nothing/update?version=1', body: WEB },
  { what: 'a changed service', request: 'GET /services', filter: { label }, learn: { version: '0.Version.Index' } },
  {
    ...{ what: 'to roll back a change', body: WEB },
    request: 'POST /services/{web}/update?version={version}&rollback=previous',
  },
  {
    ...{ what: 'a service after a rollback', request: 'GET /services', filter: { label } },
    until: { '0.UpdateStatus.State': 'rollback_completed' },
  },
];

const STATES: Question[] = [
  {
    ...{ what: 'to run a task that fails', request: create, learn: { fails: 'ID' } },
    body: service('fails', { image: IMAGES.fails, command: 'exit 1', task: { RestartPolicy: ONCE, Placement: FIRST } }),
  },
  { what: 'to create a service without ports a second time', request: create, body: service('fails') },
  {
    ...{ what: 'to run an image that doesn’t exist', request: create, learn: { missing: 'ID' } },
    body: service('missing', { image: IMAGES.missing, task: { RestartPolicy: ONCE, Placement: FIRST } }),
  },
  {
    ...{ what: 'to run a service whose constraints no node meets', request: create, learn: { nowhere: 'ID' } },
    body: service('nowhere', { task: { Placement: { Constraints: ['node.labels.zone == nowhere'] } } }),
  },
  {
    ...{ what: 'to run a job', request: create, learn: { job: 'ID' } },
    body: service('job', {
      command: 'exit 0',
      mode: { ReplicatedJob: { MaxConcurrent: 1, TotalCompletions: 1 } },
      task: { RestartPolicy: ONCE, Placement: FIRST },
    }),
  },
  {
    ...{ what: 'to run on every node', request: create, learn: { everywhere: 'ID' } },
    body: service('everywhere', { mode: { Global: {} } }),
  },
  tasks('a task that has failed', 'fails', 'failed'),
  tasks('a task without an image', 'missing', 'rejected'),
  tasks('a task without a node', 'nowhere', 'pending'),
  tasks('a task of a job that is done', 'job', 'complete'),
  tasks('a task that runs on each node', 'everywhere', 'running'),
  { what: 'all services', request: 'GET /services' },
];

const REMOVAL: Question[] = [
  ...['web', 'fails', 'missing', 'nowhere', 'job', 'everywhere'].map((id) => ({
    ...{ what: `to remove the service ${id}`, request: `DELETE /services/{${id}}` },
  })),
  { what: 'to remove a service that doesn’t exist', request: 'DELETE /services/nothing' },
  { what: 'to remove a network that is free again', request: 'DELETE /networks/{network}', untilRefused: '' },
  { what: 'to remove a network that doesn’t exist', request: 'DELETE /networks/{network}' },
  { what: 'to remove a config', request: 'DELETE /configs/{config}' },
  { what: 'to remove a config that doesn’t exist', request: 'DELETE /configs/{config}' },
  { what: 'to remove a secret', request: 'DELETE /secrets/{secret}' },
  { what: 'to remove a secret that doesn’t exist', request: 'DELETE /secrets/{secret}' },
  { what: 'the tasks once all services are removed', request: 'GET /tasks', until: { length: 0 } },
  { what: 'an image whose registry does not answer', request: 'GET /distribution/127.0.0.1:9/nothing:1/json' },
];

export const STACK_QUESTIONS = [...OBJECTS, ...SERVICES, ...STATES, ...REMOVAL];
