/**
 * The package schema of this project's replacement of Pulumi's plugin `command`: the official schema without the
 * features that the replacement lacks.
 */
type Property = Record<string, unknown>;

const text = (description: string): Property => ({ type: 'string', description });
const secret = (description: string): Property => ({ ...text(description), secret: true });
const count = (description: string, byDefault: number): Property => ({
  type: 'integer',
  description,
  default: byDefault,
});
const reference = (name: string): string => `#/types/command:${name}`;

const connectionProperties: Record<string, Property> = {
  host: text('The address of the machine.'),
  port: { type: 'number', description: 'The port to connect to.', default: 22 },
  user: { ...text('The user to log in as.'), default: 'root' },
  password: secret("The user's password."),
  privateKey: secret('The contents of an SSH key. It is tried before the password.'),
  privateKeyPassword: secret('The passphrase of the private key.'),
  agentSocketPath: text('The socket of an SSH agent. Default: the environment variable SSH_AUTH_SOCK.'),
  hostKey: text("The machine's public key. Without it the machine is not verified."),
  dialErrorLimit: count('Maximum number of attempts to connect; -1 for no limit.', 10),
  perDialTimeout: count('Timeout of one attempt in seconds; 0 for no limit.', 15),
};

const logging: Property = {
  type: 'string',
  description: 'Output to show while the command runs.',
  enum: ['stdout', 'stderr', 'stdoutAndStderr', 'none'].map((value) => ({ name: value, value })),
};

const types: Record<string, Property> = {
  'local:Logging': logging,
  'remote:Logging': logging,
  'remote:ProxyConnection': { type: 'object', properties: connectionProperties, required: ['host'] },
  'remote:Connection': {
    type: 'object',
    properties: { ...connectionProperties, proxy: { $ref: reference('remote:ProxyConnection') } },
    required: ['host'],
  },
};

const inputs: Record<string, Property> = {
  create: text('Runs when the resource is created, and when it is updated if there is no `update`.'),
  update: text('Runs when an input other than the triggers has changed.'),
  delete: text('Runs when the resource is deleted.'),
  triggers: {
    type: 'array',
    items: { $ref: 'pulumi.json#/Any' },
    description: 'The resource is replaced if one of these values changes.',
    replaceOnChanges: true,
  },
  stdin: text('Standard input of the command.'),
  environment: {
    type: 'object',
    additionalProperties: { type: 'string' },
    description: 'Environment variables of the command.',
  },
  addPreviousOutputInEnv: {
    type: 'boolean',
    description: 'Whether PULUMI_COMMAND_STDOUT and PULUMI_COMMAND_STDERR contain the output of the previous run.',
    default: true,
  },
};

const outputs: Record<string, Property> = {
  stdout: text('Standard output of the command.'),
  stderr: text('Standard error of the command.'),
};

function resource(kind: 'local' | 'remote', ownInputs: Record<string, Property>, required: string[]): Property {
  const inputProperties = { ...inputs, logging: { $ref: reference(`${kind}:Logging`) }, ...ownInputs };
  return {
    inputProperties,
    requiredInputs: required,
    properties: { ...inputProperties, ...outputs },
    required: [...required, 'stdout', 'stderr'],
  };
}

export function commandSchema(version: string): string {
  const local = {
    dir: text('The folder in which the command runs. Default: the folder in which Pulumi runs.'),
    interpreter: {
      type: 'array',
      items: { type: 'string' },
      description: 'The program that runs the command, with its arguments. Default: /bin/sh -c',
    },
  };
  const remote = { connection: { $ref: reference('remote:Connection'), secret: true } };
  return JSON.stringify({
    name: 'command',
    version,
    types: Object.fromEntries(Object.entries(types).map(([name, type]) => [`command:${name}`, type])),
    provider: {},
    resources: {
      'command:local:Command': resource('local', local, []),
      'command:remote:Command': resource('remote', remote, ['connection']),
    },
  });
}
