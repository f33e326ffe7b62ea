/** Defines the settings of the resource `Guest`: an application on the swarm of another environment. */
import { connection } from './connection';
import { boolean, list, object, oneOf, type ResourceDefinition, setting, text } from './definition';
import { limits } from './limits';
import { nodeRole } from './node';

export const guestMachine = object(
  'GuestMachine',
  'A node of the swarm, as its owner has exported it, with the guest’s own login.',
  {
    name: setting(text, 'Name of the machine.'),
    role: setting(nodeRole, 'Role in the swarm: `manager` or `worker`.'),
    address: setting(text, 'Advertise address.'),
    kernelVersion: setting(text, 'Version of its Linux kernel.'),
    connection: setting(connection, 'How to reach the machine.', { plain: true }),
  },
  ['name', 'role', 'address', 'kernelVersion', 'connection'],
);

export const guest = {
  description:
    'An application on the swarm of another Pulumi project or stack. Its provider needs `guestOf`. Creating it fails if ' +
    'somebody else holds one of its stacks or host names.',
  required: ['name', 'owner', 'clusterId', 'machines', 'stacks'],
  echoed: {
    name: setting(text, 'Name of the application.'),
    owner: setting(text, 'Project and Pulumi stack that own the swarm, such as `infra/staging`.'),
    clusterId: setting(text, 'Docker’s id of the swarm.'),
  },
  inputs: {
    machines: setting(list(guestMachine), 'All nodes of the swarm.', { plain: true }),
    stacks: setting(list(text), 'Names of its stacks.'),
    hostNames: setting(list(text), 'Names of its sites.'),
    repositories: setting(list(text), 'Repositories of its images that are built on the nodes.'),
    needs: setting(list(oneOf('https', 'backup')), 'Keys that the owner must keep for it.'),
    temporary: setting(boolean, 'Whether deleting it also deletes the volumes and images of its stacks.', {
      default: false,
    }),
    limits: { ...limits, description: 'How long to wait, in seconds. Only `quorumSeconds` is used.' },
  },
  outputs: { guest: setting(text, 'Its own project and Pulumi stack, such as `shop/pr-12`.') },
} satisfies ResourceDefinition;
