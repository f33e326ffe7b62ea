/** Plain Pulumi in a fresh checkout of a project from `init`, with the packed package, on simulated machines. */
import { Installation } from '../../support/installation';
import { expectPlainPulumiToWork } from '../../support/pulumi/plain-pulumi';
import { simulatedEnvironment, type SimulatedNode } from '../../support/simulation/environment';
import { machinesForPulumi } from '../../support/simulation/for-pulumi';

const NODES = new Map<string, SimulatedNode>([
  ['n1', { role: 'manager' }],
  ['n2', { role: 'worker' }],
]);
const CHECK_OUT = `git init -q && git add --all && git -c user.name=test -c user.email=test@localhost commit -qm project
  git clone -q . ../second && cd ../second`;

const { simulation, lan, key } = machinesForPulumi();
const tools = new Installation();
let tarball: string;
let project: Installation;

async function shell(script: string): Promise<string> {
  const { status, text } = await project.run('sh', ['-ec', `exec </dev/null\n${script}`], {
    PATH: `${tools.folder}/node_modules/.bin:${process.env.PATH}`,
    TARBALL: tarball,
    PULUMI_HOME: `${tools.folder}/home`,
    PULUMI_BACKEND_URL: `file://${tools.folder}`,
    PULUMI_SKIP_UPDATE_CHECK: 'true',
    npm_config_audit: 'false',
    npm_config_store_dir: `${tools.folder}/store`,
  });
  if (status !== 0) throw new Error(`${script}\n${text}`);
  return text;
}

async function expectCheckoutToWork(): Promise<void> {
  await expectPlainPulumiToWork(
    `${project.folder}/../second`,
    simulatedEnvironment(lan.machines, key.path, NODES),
    simulation,
  );
}

beforeAll(async () => {
  simulation.addMachines(NODES.size);
  await lan.connect();
  tarball = (await tools.pack()).file;
  await tools.install('pnpm@10');
});
beforeEach(() => {
  project = new Installation();
});
afterEach(() => {
  project.remove();
});
afterAll(() => {
  tools.remove();
});

it('works after pulumi install', async () => {
  await project.install(tarball);
  await shell(`npx pulumi-swarm init\n${CHECK_OUT}\npulumi install`);
  await expectCheckoutToWork();
});

it('works with pnpm, after the step that init prints', async () => {
  const printed = await shell('cp "$TARBALL" . && pnpm add ./*.tgz && pnpm exec pulumi-swarm init');
  const [step = ''] = /pnpm add @pulumi\/pulumi.*/.exec(printed) ?? [];
  // The language host that is built from Go modules doesn't know pnpm, so its `pulumi install` would run npm.
  await shell(`${step}\n${CHECK_OUT}\npnpm install --frozen-lockfile`);
  await expectCheckoutToWork();
});
