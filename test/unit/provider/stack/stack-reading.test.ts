/** A stack that 0.5.0 has deployed gets no other value or image unasked, although its files are now read differently. */
import { Agreements } from '../../../../core/agreements';
import type { PropertyMap } from '../../../../core/state/values';
import type * as simulatedTime from '../../../support/simulated-time';
import { Scene } from '../../../support/simulation/scene';
import { StackRun } from '../../../support/simulation/stack-run';

jest.mock('node:timers/promises', () =>
  jest.requireActual<typeof simulatedTime>('../../../support/simulated-time').simulatedTimers(),
);

let scene: Scene;
let run: StackRun;
beforeEach(async () => {
  scene = await Scene.start();
  run = new StackRun(scene);
});

const fileWith = (keys: object): string => JSON.stringify({ services: { web: { image: 'web:1', ...keys } } });
const container = () => scene.service('app_web').Spec.TaskTemplate.ContainerSpec;

/** Deploys `compose` as 0.5.0 has read it. */
async function deployAsBefore(compose: string, more: PropertyMap = {}): Promise<void> {
  await run.up(compose, { ...more, envFileFormat: 'raw' });
  run.rewriteInputs(({ envFileFormat: _format, ...inputs }) => inputs);
  run.rewriteOutputs(({ format: _format, ...outputs }) => outputs);
}

/** Expects the same refusal of a preview and an update. @returns its text */
async function refusalOf(compose: string, more: PropertyMap): Promise<string> {
  const before = structuredClone(scene.services);
  const text = await run.up(compose, more).then(() => 'not refused', String);
  expect(text).toContain('no service was changed');
  expect(scene.services).toEqual(before);
  await expect(async () => run.checkInPreview(compose, more)).rejects.toThrow('no service was changed');
  return text;
}

describe('a password with quotes in an env_file', () => {
  const compose = fileWith({ env_file: 'web.env' });
  const files = { envFiles: { 'web.env': 'PASSWORD="correct horse"\nLEVEL=1' } };
  beforeEach(() => deployAsBefore(compose, files));

  it('is refused by its name, with both choices', async () => {
    const text = await refusalOf(compose, files);
    expect(text).toMatch(/: PASSWORD of app_web would change[^]*envFileFormat: raw.*envFileFormat: compose/);
    expect(text).not.toContain('horse');
  });

  it.each([
    ['raw', 'PASSWORD="correct horse"'],
    ['compose', 'PASSWORD=correct horse'],
  ])('with envFileFormat: %s is %s', async (envFileFormat, variable) => {
    await run.up(compose, { ...files, envFileFormat });
    expect(container()?.Env).toEqual(['LEVEL=1', variable]);
  });

  it.each([
    ['battery staple', 'battery staple'],
    [`'"correct horse"'`, '"correct horse"'],
  ])('may be written as %s by its user', async (written, value) => {
    await run.up(compose, { envFiles: { 'web.env': `PASSWORD=${written}\nLEVEL=2` } });
    expect(container()?.Env).toEqual(['LEVEL=2', `PASSWORD=${value}`]);
  });
});

it('a password that loses its quotes by the fix for its $ is refused', async () => {
  const compose = fileWith({ env_file: 'web.env' });
  await deployAsBefore(compose, { envFiles: { 'web.env': 'PASSWORD="s3cret$pw"' } });
  const text = await refusalOf(compose, { envFiles: { 'web.env': "PASSWORD='s3cret$pw'" } });
  expect(text).toMatch(/PASSWORD of app_web would change[^]*with its env files as they were/);
});

it('an empty value that a variable has filled is refused', async () => {
  const [compose, more] = [fileWith({ environment: { TOKEN: '' } }), { variables: { TOKEN: 'sesame' } }];
  await deployAsBefore(compose, more);
  expect(await refusalOf(compose, more)).toContain('TOKEN of app_web would change');
});

it('an env_file that means the same in both readings replaces no task', async () => {
  const [compose, more] = [fileWith({ env_file: 'web.env' }), { envFiles: { 'web.env': 'LEVEL=1' } }];
  await deployAsBefore(compose, more);
  expect(await run.up(compose, more)).toEqual(['format']);
});

it('a template that came from a variable is refused until the compose file spells it out', async () => {
  const spelledOut = fileWith({ environment: { NODE: '{{.Node.Hostname}}' } });
  await deployAsBefore(spelledOut);
  const text = await refusalOf(fileWith({ environment: { NODE: '${NODE}' } }), {
    variables: { NODE: '{{.Node.Hostname}}' },
  });
  expect(text).toMatch(
    /services.web.environment.NODE of app would arrive with its braces[^]*in the compose file itself/,
  );
  expect(await run.up(spelledOut)).toEqual(['format']);
});

it('a service that has run its pulled image is built only after the printed agreement', async () => {
  const compose = fileWith({ build: '.' });
  const built = { overrides: { web: { image: 'localhost:0/app-web:0123456789abcdef' } } };
  await deployAsBefore(compose, { overrides: { web: { image: 'web:1' } } });
  expect(await refusalOf(compose, built)).toMatch(/set stacks.app.services.web.image[^]*SWARM_ALLOW_BUILD=/);
  await run.checkInPreview(compose, { overrides: { web: { image: 'web:1' } } });
  scene.context.agreements = new Agreements('test', { SWARM_ALLOW_BUILD: 'test' });
  await run.checkInPreview(compose, built);
});
