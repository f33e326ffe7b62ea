/** The README's commands with each version of npm, on a simulated machine, and then in a second checkout. */
import * as path from 'node:path';
import { withValue } from '../../../config/file/edit';
import { Installation } from '../../support/installation';
import { simulatedEnvironment } from '../../support/simulation/environment';
import { machinesForPulumi } from '../../support/simulation/for-pulumi';
import { providedBy } from '../../support/tools';

const CASES = [
  [11, 'tarball'],
  [12, 'tarball'],
  [12, 'git URL'],
] as const;
const FILE = 'Pulumi.production.yaml';
const COMMIT = 'git add --all && git -c user.name=test -c user.email=test@localhost commit -qm project';

const { simulation, lan, key } = machinesForPulumi();
const origin = new Installation();
let sources: Record<(typeof CASES)[number][1], string>;
let installation: Installation;

beforeAll(async () => {
  simulation.addMachines(CASES.length);
  await lan.connect();
  sources = { tarball: (await origin.pack()).file, 'git URL': `--allow-git=root ${await origin.commit()}` };
});
afterEach(() => {
  installation.remove();
});
afterAll(() => {
  origin.remove();
});

it.each(CASES.map(([version, source], index) => ({ version, source, name: `n${index + 1}` })))(
  'work with npm $version and a $source',
  async ({ version, source, name }) => {
    installation = new Installation();
    const bin = path.join(providedBy('npm-versions'), `${version}/node_modules/.bin`);
    const variables = { PATH: `${bin}:${process.env.PATH}`, npm_config_audit: 'false' };
    const shell = async (script: string): Promise<string> => {
      const { status, text } = await installation.run('sh', ['-ec', `exec </dev/null\n${script}`], variables);
      if (status !== 0) throw new Error(`${script}\n${text}`);
      return text;
    };
    expect(await shell('npm --version')).toMatch(new RegExp(`^${version}\\.`));
    await shell(`npm install ${sources[source]}\nnpx pulumi-swarm init`);
    const environment = simulatedEnvironment(lan.machines, key.path, new Map([[name, { role: 'manager' }]]));
    installation.write(FILE, withValue(installation.read(FILE), ['config', 'swarm:environment'], environment));
    installation.write('shop/compose.yaml', 'services: { web: { image: "app:1" } }');
    const first = 'npx pulumi-swarm add shop/compose.yaml\nnpx pulumi-swarm preview\nnpx pulumi-swarm up';
    expect(await shell(first)).toContain('production: healthy');
    // With another lock file, `review` installs the packages of the base too.
    const second = `git init -q && ${COMMIT} && git clone -q . ../second && cd ../second
      npm ci
      echo >>package-lock.json && sed -i s/app:1/app:2/ shop/compose.yaml
      npx pulumi-swarm review HEAD`;
    expect(await shell(second)).toMatch(/app:1.*app:2/);
  },
);
