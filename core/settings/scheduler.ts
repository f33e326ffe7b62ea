/** Defines the settings of the resource `Scheduler`: the timer that starts a stack's scheduled jobs. */
import { ownConnection } from './connection';
import { list, type ResourceDefinition, setting, text } from './definition';
import { limits } from './limits';

export const scheduler = {
  description:
    'A systemd timer on one manager that starts the jobs of one stack on their schedules. Each manager should have one. ' +
    'Deleting this resource removes the timer.',
  required: ['name', 'connection', 'stack'],
  echoed: { name: setting(text, 'Name of the machine.') },
  inputs: {
    connection: ownConnection,
    stack: setting(text, 'Name of the stack.'),
    timeZones: setting(list(text), 'Time zones of the schedules, which the machine has to know. Default: only UTC.'),
    limits: { ...limits, description: 'How long to wait, in seconds. Only `installSeconds` is used.' },
  },
  outputs: {},
  optional: {
    installed: setting(
      text,
      'Hash of the installed files. Absent if a refresh has found that they were changed by hand.',
    ),
  },
} satisfies ResourceDefinition;
