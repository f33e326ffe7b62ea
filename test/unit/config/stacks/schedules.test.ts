/** Schedules in an environment: what a preview refuses, and the resources that they get. */
import * as path from 'node:path';
import { ComposeStack, Environment, type EnvironmentArgs } from '../../../../environment';
import { complaints, stack } from '../../../support/complaints';
import { makeHome, PRIVATE_KEY, removeHome } from '../../../support/environment-file';
import { deployed } from '../../../support/pulumi/program';
import { record } from '../../../support/record';

let home: string;
beforeAll(async () => {
  home = makeHome({
    key: PRIVATE_KEY,
    'shop.yaml': `services:
      report: { image: 'shop:1', deploy: { mode: replicated-job } }
      migrate: { image: 'shop:1', deploy: { mode: replicated-job } }
      web: { image: 'shop:1', depends_on: [migrate] }`,
  });
  await record(() => undefined);
});
afterAll(() => {
  removeHome(home);
});

const at = 'Pulumi.test.yaml: swarm:environment.stacks.home.services.report';

it.each([
  ["report: { schedule: '15 4 * * 1-5', timeZone: Europe/Berlin }", []],
  ["report: { schedule: '15 24 * * *' }", [`${at}.schedule: hour: 24 is not within 0-23`]],
  [
    "report: { schedule: '@daily', timeZone: CEST }",
    [`${at}.timeZone: must be UTC, or a region and city of the tz database such as Europe/Berlin`],
  ],
  ['report: { timeZone: UTC }', [`${at}.timeZone: has no effect without a schedule`]],
  [
    "web: { schedule: '@daily' }",
    [
      'HOME/shop.yaml:4: services.web.deploy.mode: only jobs can have a schedule: set it to replicated-job, or remove the schedule of web',
    ],
  ],
  [
    "migrate: { schedule: '@daily' }",
    [
      "HOME/shop.yaml:4: services.web.depends_on: migrate has a schedule, so a deployment doesn't run it; remove the dependency",
    ],
  ],
])('a preview of { %s } reports %j', (services, problems) => {
  expect(complaints(stack(`compose: HOME/shop.yaml, services: { ${services} }`), home)).toEqual(problems);
});

it('each manager of a program’s environment gets a timer for each stack with a schedule', async () => {
  const compose = path.join(home, 'shop.yaml');
  const args: EnvironmentArgs = {
    machines: { kind: 'existing' },
    ssh: { privateKeyFile: path.join(home, 'key') },
    nodes: [1, 2, 3, 4].map((n) => ({ name: `n${n}`, role: n < 4 ? 'manager' : 'worker', address: `192.0.2.${n}` })),
    stacks: {
      plain: { compose },
      shop: { compose, services: { report: { schedule: '@daily', timeZone: 'Asia/Tokyo' } } },
    },
  };
  const program = (): ComposeStack => {
    const { target } = new Environment('home', args);
    return new ComposeStack('own', { ...target, compose, overrides: { report: { schedule: '@hourly' } } });
  };
  const recording = await record(program, { outputs: deployed });
  const timers = recording.registrations.flatMap(({ id }) => /^Scheduler (.*)/.exec(id)?.[1] ?? []);
  expect(timers.sort()).toEqual([
    ...['home-n1/shop', 'home-n2/shop', 'home-n3/shop'],
    ...['n1/own', 'n2/own', 'n3/own'],
  ]);
  expect(recording.get('Scheduler home-n2/shop').inputs).toMatchObject({
    name: 'n2',
    stack: 'shop',
    timeZones: ['Asia/Tokyo'],
  });
});
