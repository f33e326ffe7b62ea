import * as z from 'zod';

export const openSwarmPorts = z.boolean().meta({
  description:
    'Opens the ports of the swarm to the other nodes in ufw or firewalld, on machines where one of them is active. Other ' +
    'rules stay as they are, and so do these when the setting is removed. Default: false; preflight then prints the ' +
    'commands for a firewall that keeps the ports closed.',
});
