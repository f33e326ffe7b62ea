/** Defines the settings of the resource `Node`: a machine as a member of the swarm. */
import { managers, ownConnection } from './connection';
import { boolean, choice, map, type ResourceDefinition, setting, text } from './definition';
import { limits } from './limits';

export const nodeRole = choice('NodeRole', 'Role of a node in the swarm.', 'manager', 'worker');
export const nodeAvailability = choice(
  'NodeAvailability',
  'Whether a node runs tasks. `pause` keeps its tasks and takes no new ones, `drain` moves them to other nodes.',
  'active',
  'pause',
  'drain',
);
export const otherLabels = choice(
  'OtherLabels',
  'What happens to node labels that were set by hand.',
  'remove',
  'keep',
);

export const node = {
  description: 'A machine as a member of the swarm.',
  required: ['clusterId', 'name', 'address', 'role', 'connection', 'managers'],
  echoed: {
    clusterId: setting(text, 'Docker’s id of the swarm.'),
    name: setting(text, 'Name of the machine, unique in the swarm.'),
    address: setting(text, 'Advertise address, at which other nodes reach this one. It cannot change.'),
    role: setting(nodeRole, 'Role of the node: `manager` or `worker`.'),
    labels: setting(map(text), 'Labels for placement constraints.', {
      example: { function: 'production' },
    }),
    availability: setting(
      nodeAvailability,
      'Whether the node runs tasks: `active` does, `pause` takes no new ones, `drain` runs none.',
      { default: 'active' },
    ),
  },
  inputs: {
    connection: ownConnection,
    managers,
    limits: { ...limits, description: 'How long to wait, in seconds. Not used: `turnSeconds`.' },
    otherLabels: setting(otherLabels, 'What happens to node labels that were set by hand.', {
      default: 'remove',
    }),
    isMade: setting(boolean, 'Whether the program creates the machine, and so replaces it when its address changes.', {
      default: false,
    }),
  },
  outputs: {
    nodeId: setting(text, 'Docker’s id of the node.'),
    state: setting(text, 'State that the managers see: ready, down, disconnected or unknown.'),
    hostname: setting(text, 'Host name of the node in the swarm.'),
    engineVersion: setting(text, 'Version of its Docker engine.'),
  },
} satisfies ResourceDefinition;
