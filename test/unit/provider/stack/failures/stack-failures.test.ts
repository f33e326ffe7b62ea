/** Why a stack has failed, when its images can't be pulled: what the registry says to the manager's engine. */
import { Agreements } from '../../../../../core/agreements';
import type { ServiceOverride } from '../../../../../core/compose/merge/overrides';
import { parseCompose } from '../../../../../core/compose/parse';
import type { Cursor } from '../../../../../core/compose/yaml/cursor';
import { ApiError, type EngineApi } from '../../../../../core/docker/engine-api';
import type { ServiceConvergence } from '../../../../../core/swarm/services/rollout/convergence';
import type { ConnectedMachine } from '../../../../../operations/access/access';
import { explainFailures } from '../../../../../operations/release/failures';
import { aNode, aService, aTask } from '../../../core/swarm/builders';

const { root } = parseCompose({ text: 'services:\n  web: {image: web}', file: 'home/compose.yaml' });
const login = { username: 'puller', password: 'the word' };

/** The same service as an environment has it, whose file has that there. */
const PLACE = 'Pulumi.dev.yaml: swarm:environment.stacks.home.services';
const overridden = (web: ServiceOverride): Cursor =>
  parseCompose({
    ...{ text: 'services:\n  web: {image: web}', file: 'home/compose.yaml', overrides: { web } },
    overridesPlace: PLACE,
  }).root;

interface Logged {
  logins?: Record<string, typeof login>;
  lastFailed?: string;
  at?: Cursor;
  fix?: string;
  /** The image that the error is about. Default: the one in `No such image`. */
  image?: string;
}

/** @param says what the registry has against a pull; nothing when undefined */
function explain(
  error: string,
  says?: string,
  { logins = {}, lastFailed, at = root, fix, image: pulled }: Logged = {},
) {
  const missing = pulled ?? /No such image: (.*)/.exec(error)?.[1];
  const asked: (string | undefined)[][] = [];
  const api: Partial<EngineApi> = {
    node: () => Promise.resolve(aNode({ name: 'node2' })),
    taskLogs: (id) => Promise.resolve(`${id}: no such setting\nit can not go on\n`),
    distribution: (image, authentication) => {
      asked.push([image, authentication]);
      return says === undefined
        ? Promise.resolve({ Descriptor: { digest: 'sha256:0' } })
        : Promise.reject(new ApiError('node1', 'asking', 401, says));
    },
  };
  const suspect = aTask(aService(), { id: lastFailed, node: 'node2', state: 'failed', error });
  if (lastFailed) suspect.Status.ContainerStatus = { ContainerID: 'c' };
  const service = {
    name: 'home_web',
    line: 'home_web 0/1 running',
    errors: [`node2: ${error}`],
    suspect,
    failedPull: missing === undefined ? undefined : { image: missing, error },
    fix,
  } as ServiceConvergence;
  const done = explainFailures({ stack: 'home', root: at }, [service], {
    environment: 'dev',
    agreements: new Agreements('dev'),
    onManager: (work) => work({ api } as ConnectedMachine),
    machineOf: () => Promise.resolve(undefined),
    logins,
    signal: new AbortController().signal,
  });
  return done.then(({ message }) => ({ message, asked }));
}

it('the error for a missing image has the registry’s answer and the fix', async () => {
  const { message, asked } = await explain('No such image: registry.lan/app:1', 'no basic auth credentials');
  expect(asked).toEqual([['registry.lan/app:1', undefined]]);
  expect(message).toBe(
    'stack home: waiting for its services failed: home/compose.yaml:2: services.web: home_web 0/1 running; ' +
      'node2: No such image: registry.lan/app:1; cannot pull registry.lan/app:1 from registry.lan: no basic auth credentials\n' +
      '  fix: set username and password under registries.registry.lan',
  );
});

it('the registry is asked with the stack’s login, which no message shows', async () => {
  const registries = { 'registry.lan': login };
  const { message, asked } = await explain('No such image: registry.lan/app:1', 'unauthorized', { logins: registries });
  const [header = ''] = asked.map(([, authentication]) => authentication);
  expect(JSON.parse(Buffer.from(header, 'base64url').toString())).toMatchObject(login);
  expect(message).toMatch(/fix: check username and password under registries\.registry\.lan/);
  expect(message).not.toContain(login.password);
});

it('the error for a missing image says that its cause is unknown if the registry has the image', async () => {
  const { message } = await explain('No such image: registry.lan/app:1');
  expect(message).toMatch(/node2 could not pull registry.lan\/app:1 for an unknown reason\n  fix: run `docker pull/);
});

it.each([
  [
    'registry.lan/app:1',
    'no basic auth credentials',
    'cannot pull registry.lan/app:1\n  fix: set username and password',
  ],
  ['localhost:0/app:1', 'Get "http://localhost:0/v2/": connection refused', 'fix: run `up` with --refresh'],
])(
  'the error of the pull of %s, as Docker 29.7 reports it, is explained without asking',
  async (image, error, text) => {
    const { message, asked } = await explain(error, undefined, { image });
    expect(asked).toEqual([]);
    expect(message).toContain(text);
  },
);

it('no registry is asked about other failures', async () => {
  const { asked } = await explain('task: non-zero exit (1)');
  expect(asked).toEqual([]);
});

it('the error of a deployment quotes the last log lines of the failed task', async () => {
  const { message } = await explain('task: non-zero exit (1)', undefined, { lastFailed: 't7' });
  expect(message).toContain('node2: task: non-zero exit (1); last log lines: t7: no such setting | it can not go on\n');
  expect(message).toMatch(/fix: look for the cause in the log; see: setup\/command logs dev home_web$/);
});

describe('a service that an environment overrides', () => {
  const digest = `web:9@sha256:${'a'.repeat(64)}`;
  it.each<[string, ServiceOverride, string, string]>([
    ['the compose file', { replicas: 2 }, 'No such image: web:1', 'home/compose.yaml:2: services.web'],
    ['the compose file', { image: 'web:9' }, 'task: non-zero exit (1)', 'home/compose.yaml:2: services.web'],
    ['its key there', { image: 'web:9' }, 'No such image: web:9', `${PLACE}.web.image`],
    ['the compose file', { image: digest }, `No such image: ${digest}`, 'home/compose.yaml:2: services.web'],
  ])('is reported at its place in %s, with %j, when it fails by %s', async (_, web, error, place) => {
    const { message } = await explain(error, undefined, { at: overridden(web) });
    expect(message).toContain(`failed: ${place}: home_web 0/1 running; node2: ${error}`);
  });
});

it('the error of a deployment has the fix that the service’s tasks suggest, instead of the general one', async () => {
  const { message } = await explain('replica 1 has ended with status 0', undefined, { fix: 'make it a job' });
  expect(message).toMatch(/: make it a job$/);
});
