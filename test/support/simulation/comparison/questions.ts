/**
 * Requests that are sent to both simulated and real engines, in this order, to verify the simulation; see compare.ts.
 * They cover all routes of ../docker/engine.ts and ../docker/stack-routes.ts.
 */
import { type ApiFilter } from '../../../../core/docker/types';

/**
 * A request to an engine. `{name}` in the request or the body is replaced by a value from an earlier answer. A text
 * that only consists of `{name}` becomes the value itself, with its type.
 */
export interface Question {
  what: string;
  /** Method and path, such as `GET /nodes/{second}`. */
  request: string;
  /** The machine that receives the request. Default: first. */
  to?: 'first' | 'second';
  filter?: ApiFilter;
  body?: unknown;
  /** Name of an object from an earlier answer. The body is this object with the fields of `body` changed. */
  changed?: string;
  /** Paths of values to store by name, such as `JoinTokens.Worker`; '' for the whole answer. */
  learn?: Record<string, string>;
  /** Repeats the request until the answer has these values at these paths; undefined means no value. */
  until?: Record<string, unknown>;
  /** Repeats the request until it fails with a message that contains this text; '': until it succeeds. */
  untilRefused?: string;
}

const JOIN = { ListenAddr: '0.0.0.0:2377', RemoteAddrs: ['{firstAddress}:2377'], Availability: 'drain' };
const joinSecond = (token: string): Pick<Question, 'to' | 'request' | 'body'> => ({
  to: 'second',
  request: 'POST /swarm/join',
  body: { ...JOIN, AdvertiseAddr: '{secondAddress}', JoinToken: token },
});
const INIT = {
  request: 'POST /swarm/init',
  body: { ListenAddr: '0.0.0.0:2377', AdvertiseAddr: '{firstAddress}', Spec: {} },
};
const worker = { Role: 'worker', Availability: 'active', Labels: { zone: 'a' } };
const manager = { ...worker, Role: 'manager' };

const FORMING: Question[] = [
  { what: 'the state of an engine outside of any swarm', request: 'GET /info' },
  { what: 'the swarm of an engine outside of any', request: 'GET /swarm' },
  { what: 'the nodes of an engine outside of any swarm', request: 'GET /nodes' },
  { what: 'to leave outside of any swarm', request: 'POST /swarm/leave' },
  { what: 'to create a swarm', ...INIT, learn: { first: '' } },
  { what: 'to create a second swarm', ...INIT },
  {
    ...{ what: 'the swarm', request: 'GET /swarm' },
    learn: { swarm: 'ID', version: 'Version.Index', spec: 'Spec', formerToken: 'JoinTokens.Worker' },
  },
  {
    // After three periods without a heartbeat, a node is Down and swarm replaces its tasks. With the default of 5 s,
    // this happened to a busy machine.
    ...{
      what: 'to change the swarm, with new tokens',
      changed: 'spec',
      body: { Dispatcher: { HeartbeatPeriod: 10e9 } },
    },
    request: 'POST /swarm/update?version={version}&rotateWorkerToken=true&rotateManagerToken=true',
  },
  {
    ...{ what: 'to change the swarm with an outdated version', changed: 'spec', body: {} },
    request: 'POST /swarm/update?version={version}',
  },
  {
    ...{ what: 'the changed swarm', request: 'GET /swarm' },
    learn: { version: 'Version.Index', spec: 'Spec', token: 'JoinTokens.Worker', managerToken: 'JoinTokens.Manager' },
  },
  { what: 'the unlock key without autolock', request: 'GET /swarm/unlockkey' },
  {
    ...{ what: 'to turn on autolock', changed: 'spec', body: { EncryptionConfig: { AutoLockManagers: true } } },
    request: 'POST /swarm/update?version={version}',
  },
  { what: 'the unlock key', request: 'GET /swarm/unlockkey' },
  { what: 'the version of the locked swarm', request: 'GET /swarm', learn: { version: 'Version.Index' } },
  {
    ...{ what: 'to turn off autolock', changed: 'spec', body: {} },
    request: 'POST /swarm/update?version={version}',
  },
  { what: 'the state of the only manager', request: 'GET /info', until: { 'Swarm.LocalNodeState': 'active' } },
];

const MEMBERS: Question[] = [
  { what: 'to join with a token that is no longer valid', ...joinSecond('{formerToken}') },
  { what: 'to join as worker', ...joinSecond('{token}') },
  { what: 'to join a second time', ...joinSecond('{token}') },
  {
    ...{ what: 'the state of a worker', to: 'second', request: 'GET /info' },
    ...{ until: { 'Swarm.LocalNodeState': 'active' }, learn: { second: 'Swarm.NodeID' } },
  },
  {
    ...{ what: 'a worker', request: 'GET /nodes/{second}', learn: { version: 'Version.Index' } },
    until: { 'Status.State': 'ready' },
  },
  { what: 'all nodes', request: 'GET /nodes' },
  { what: 'the managers', request: 'GET /nodes', filter: { role: ['manager'] } },
  { what: 'the node of an id', request: 'GET /nodes', filter: { id: ['{second}'] } },
  { what: 'a node that doesn’t exist', request: 'GET /nodes/0123456789abcdefghijklmno' },
  { what: 'the swarm, of a worker', to: 'second', request: 'GET /swarm' },
  { what: 'the nodes, of a worker', to: 'second', request: 'GET /nodes' },
  { what: 'the services, of a worker', to: 'second', request: 'GET /services' },
  { what: 'to change a node', request: 'POST /nodes/{second}/update?version={version}', body: worker },
  {
    what: 'to change a node with an outdated version',
    request: 'POST /nodes/{second}/update?version={version}',
    body: worker,
  },
  { what: 'to change a node that doesn’t exist', request: 'POST /nodes/nothing/update?version=1', body: worker },
  { what: 'to remove a node that is not down', request: 'DELETE /nodes/{second}' },
  { what: 'to remove a manager', request: 'DELETE /nodes/{first}' },
  { what: 'to remove a node that doesn’t exist', request: 'DELETE /nodes/nothing' },
  { what: 'the last manager', request: 'GET /nodes/{first}', learn: { version: 'Version.Index' } },
  { what: 'to demote the last manager', request: 'POST /nodes/{first}/update?version={version}', body: worker },
  { what: 'to leave as the last manager', request: 'POST /swarm/leave' },
];

const LEAVING: Question[] = [
  { what: 'the version of a worker', request: 'GET /nodes/{second}', learn: { version: 'Version.Index' } },
  { what: 'to promote a worker', request: 'POST /nodes/{second}/update?version={version}', body: manager },
  {
    ...{ what: 'a promoted node', request: 'GET /nodes/{second}', learn: { version: 'Version.Index' } },
    until: { 'ManagerStatus.Reachability': 'reachable' },
  },
  {
    ...{ what: 'the state of the second manager', to: 'second', request: 'GET /info' },
    until: { 'Swarm.ControlAvailable': true, 'Swarm.Managers': 2 },
  },
  { what: 'to leave as one of two managers', to: 'second', request: 'POST /swarm/leave' },
  { what: 'to demote one of two managers', request: 'POST /nodes/{second}/update?version={version}', body: worker },
  {
    ...{ what: 'a demoted node', request: 'GET /nodes/{second}' },
    until: { ManagerStatus: undefined, 'Status.State': 'ready' },
  },
  {
    ...{ what: 'the state of a former manager', to: 'second', request: 'GET /info' },
    until: { 'Swarm.ControlAvailable': false },
  },
  { what: 'to leave as worker', to: 'second', request: 'POST /swarm/leave' },
  { what: 'the state of a machine that has left', to: 'second', request: 'GET /info' },
  { what: 'a node that has left', request: 'GET /nodes/{second}', until: { 'Status.State': 'down' } },
  { what: 'to remove a node that has left', request: 'DELETE /nodes/{second}' },
  { what: 'to join as manager', ...joinSecond('{managerToken}') },
  {
    ...{ what: 'the state of a new manager', to: 'second', request: 'GET /info' },
    until: { 'Swarm.ControlAvailable': true, 'Swarm.Managers': 2 },
  },
  { what: 'to leave by force as one of two managers', to: 'second', request: 'POST /swarm/leave?force=true' },
  { what: 'the nodes of a swarm without a leader', request: 'GET /nodes', untilRefused: 'leader' },
  { what: 'the state of a manager without a leader', request: 'GET /info' },
  { what: 'to leave by force as the last manager', request: 'POST /swarm/leave?force=true' },
];

export { FORMING, LEAVING, MEMBERS };
