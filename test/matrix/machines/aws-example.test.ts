/** The first preview of examples/aws-typescript, with plain Pulumi and the packed package, against moto. */
import { Account } from '../../support/aws/account';
import { SimulatedInstances } from '../../support/aws/simulated-instances';
import { VisitCounterProject } from '../../support/pulumi/visit-counter';

const project = new VisitCounterProject();
let account: Account;

beforeAll(async () => {
  account = new Account(new SimulatedInstances());
  await account.publishImage();
  await project.create();
  const config = JSON.stringify(JSON.parse(project.read('test-config.json')));
  project.write('Pulumi.production.yaml', `${project.read('Pulumi.production.yaml')}config: ${config}\n`);
});
afterAll(async () => {
  await account.close();
  project.remove();
});

it('has every machine, node and stack while the ids of the VPC are unknown, and changes nothing', async () => {
  const calls = [...account.calls];
  const { status, text } = await account.run(
    ['pulumi', 'preview', '--non-interactive'],
    project.folder,
    project.pulumiVariables,
  );
  if (status !== 0) throw new Error(text);
  const planned = (type: string): string[] =>
    [...new Set(text.match(new RegExp(`(?<=:${type} )\\S+(?= create)`, 'g')))].sort();
  const managers = [1, 2, 3].map((number) => `counter-manager${number}`);
  expect(planned('Vpc')).toEqual(['main']);
  for (const type of ['Instance', 'Node', 'Backup']) expect(planned(type)).toEqual(managers);
  expect(planned('index:Stack')).toEqual(['counter-https', 'counter-visits']);
  expect(text).toContain('creates services db, prune, web');
  expect(account.calls).toEqual(calls);
});
