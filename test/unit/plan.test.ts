/**
 * What the program would have the Pulumi engine do for an environment, every resource with its inputs and options. To
 * take a change of it for right: UPDATE_GOLDEN=1 npx jest --selectProjects unit --testPathPatterns test/unit/plan
 */
import * as fs from 'node:fs';
import * as path from 'node:path';
import { parse } from 'yaml';
import { makeHome, PRIVATE_KEY, removeHome } from '../support/environment-file';
import { planOf, type Plan } from '../support/plan/plan';
import { environmentFile } from '../support/pulumi/program';

const ROOT = path.join(__dirname, '../..');
const GOLDEN = path.join(ROOT, 'test/golden');

let home: string;
beforeAll(() => {
  const boards = [0, 1, 2, 3, 4].map((board) => `192.168.1.10${board} ssh-ed25519 AAAA${board}\n`);
  home = makeHome({ '.ssh/id_ed25519': `${PRIVATE_KEY}mine`, '.ssh/known_hosts': boards.join('') });
});
afterAll(() => {
  removeHome(home);
});

/** The value of `swarm:environment` in an environment's file, or a file that is nothing but that. */
function readValue(file: string): unknown {
  const content = parse(fs.readFileSync(path.join(ROOT, file), 'utf8')) as { config?: Record<string, unknown> };
  return content.config ? content.config['swarm:environment'] : content;
}

function expectGolden(name: string, plan: Plan): void {
  const file = path.join(GOLDEN, `${name}.json`);
  if (process.env.UPDATE_GOLDEN) fs.writeFileSync(file, `${JSON.stringify(plan, null, 2)}\n`);
  expect(plan).toEqual(JSON.parse(fs.readFileSync(file, 'utf8')));
}

const plan = (environment: string, value: unknown): Promise<Plan> => planOf({ environment, value, home });

it.each([
  ['aws-large', 'large', 'test/golden/aws-large.yaml'],
  ['aws-given-vpc', 'given', 'test/golden/aws-given-vpc.yaml'],
  ['built', 'built', 'test/golden/built.yaml'],
  ['containers', 'containers', 'Pulumi.containers.yaml'],
  ['odroid', 'odroid', 'Pulumi.odroid.yaml'],
  ['production', 'production', 'Pulumi.production.yaml'],
  ['virtualbox', 'virtualbox', 'Pulumi.virtualbox.yaml'],
])('the plan of %s equals its golden file', async (golden, environment, file) => {
  expectGolden(golden, await plan(environment, readValue(file)));
});

interface Settings {
  nodes: { name: string; role: string }[];
}

describe('the plan of an environment on AWS', () => {
  const aws = environmentFile('aws') as unknown as Settings;
  let small: Plan;
  beforeAll(async () => {
    small = await plan('aws', aws);
  });

  it('equals its golden file', () => {
    expectGolden('aws-small', small);
  });

  it('warns of the example in sshFrom, with which the file ships', async () => {
    await expect(plan('aws', readValue('Pulumi.aws.yaml'))).rejects.toMatchObject({
      complaints: [expect.stringContaining('machines.sshFrom: 203.0.113.7/32 is an example')],
      resources: expect.arrayContaining(['ec2.Instance manager1']) as string[],
    });
  });

  it('shows no private key', () => {
    const text = JSON.stringify(small);
    expect(text).toContain('.publicKey>');
    expect(text).not.toContain('.privateKey>');
  });

  it('keeps its machines unchanged when further ones are added, in any order', async () => {
    const more = [4, 5].map((number) => ({ name: `manager${number}`, role: 'manager' }));
    const machines = ({ resources }: Plan) => resources.filter(({ resource }) => resource.startsWith('ec2.Instance'));
    const large = await plan('aws', { ...aws, nodes: [...more, ...aws.nodes].reverse() });
    const [before, after] = [machines(small), machines(large)];
    expect(after).toHaveLength(7);
    expect(after).toEqual(expect.arrayContaining(before));
  });
});
