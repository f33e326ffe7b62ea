/**
 * examples/aws-typescript against the packed package. `aws-example` and `library-example` go on with moto and the lab.
 * @steps
 */
import { DOMAIN, VisitCounterProject } from '../../support/pulumi/visit-counter';
import { machinesForPulumi } from '../../support/simulation/for-pulumi';

const project = new VisitCounterProject();
const { simulation, lan, key } = machinesForPulumi();

beforeAll(() => project.create());
afterAll(() => {
  project.remove();
});

it('passes strict tsc and its own tests', async () => {
  const { status, text } = await project.run('npm', ['test']);
  expect(text).toMatch(/Tests: +3 passed/);
  expect(status).toBe(0);
});

it('comes up with plain Pulumi, with its build, site, schedule and backup', async () => {
  simulation.addMachines(1);
  await lan.connect();
  const nodes = lan.machines.map((machine) => ({ ...machine, role: 'manager' }));
  project.moveTo({
    swarm: { machines: { kind: 'existing' }, ssh: { privateKeyFile: key.path }, nodes },
    https: { issuer: 'internal' },
    backup: { repository: '/mnt/backups', password: 'of the backups' },
  });
  const text = await project.pulumi('up --yes --skip-preview');
  for (const type of ['NodeImage', 'Scheduler', 'Backup']) expect(text).toMatch(new RegExp(`${type} \\S+ created`));
  expect(text).toContain(`"https://${DOMAIN}/"`);
  const web = [...simulation.swarm.workload.services.values()].find(({ Spec }) => Spec.Name === 'visits_web');
  expect(web?.Spec.TaskTemplate.ContainerSpec?.Env).toEqual(['GREETING=Hello for $5']);
  expect(await project.pulumi('stack export')).not.toContain('password of the database');
});
