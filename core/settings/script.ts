/** Defines the settings of the resource `Script`: a script that runs on a machine. */
import { ownConnection } from './connection';
import { type ResourceDefinition, setting, text } from './definition';
import { limits } from './limits';

export const script = {
  description:
    'A bash script that runs on a machine, and again when it changes or the machine is reinstalled. Unlike ' +
    '`remote.Command` of the plugin `command`, it works with every login. Deleting this resource undoes nothing.',
  required: ['name', 'connection', 'script'],
  echoed: { name: setting(text, 'Name of the machine.') },
  inputs: {
    connection: ownConnection,
    script: setting(text, 'The script. It runs as root if the connection has `sudo`.'),
    limits: { ...limits, description: 'How long to wait, in seconds. Only `installSeconds` is used.' },
  },
  outputs: { stdout: setting(text, 'Standard output of the script.') },
} satisfies ResourceDefinition;
