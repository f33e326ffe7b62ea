/**
 * The login that machines share stands in the configuration of the provider, with the real Pulumi engine.
 * @steps
 */
import { writeFileSync } from 'node:fs';
import * as path from 'node:path';
import { withoutConnectionLines } from '../../core/state/connection-encoding';
import { type PropertyMap } from '../../core/state/values';
import { changesOf, succeed, type Environment } from '../support/environment';
import { pulumi } from '../support/pulumi/pulumi';
import { simulatedEnvironment, type SimulatedNode } from '../support/simulation/environment';
import { machinesForPulumi } from '../support/simulation/for-pulumi';

interface State {
  deployment: { resources: { urn: string; type: string; inputs?: Record<string, unknown> }[] };
}

interface Connected {
  connection?: object;
}

/** Returns properties with connections as objects, as earlier versions stored them. */
const asObjects = (properties: object): Connected & { managers?: unknown } => {
  return withoutConnectionLines(properties as PropertyMap);
};
const withLogin = (owner: Connected, login: object): object => ({
  ...owner,
  connection: { ...owner.connection, ...login },
});

const SHARED = 'swarm:index:Environment$pulumi:providers:swarm::swarm';
const BY_PULUMI = 'pulumi:providers:swarm::default';

describe('nodes that share one SSH key', () => {
  const { simulation, lan, key, createEnvironment } = machinesForPulumi();
  let environment: Environment;

  const exported = async (): Promise<State> => {
    const args = ['stack', 'export', '--show-secrets', '--stack', environment.name];
    return JSON.parse(await pulumi(args, { environment: { ...environment.variables } })) as State;
  };
  const members = (): string[] => simulation.swarm.members.map(({ hostname }) => hostname);

  const config = (): object => {
    const nodes = lan.machines.map(({ name }, index): [string, SimulatedNode] => {
      return [name, { role: index === 0 ? 'manager' : 'worker' }];
    });
    return simulatedEnvironment(lan.machines, key.path, new Map(nodes));
  };

  beforeAll(async () => {
    simulation.addMachines(2);
    await lan.connect();
    environment = await createEnvironment('e2e-shared-login', config());
  });

  it('store the key only in the provider’s configuration', async () => {
    succeed(await environment.up());
    const { resources } = (await exported()).deployment;
    const withKey = (type: string): number =>
      resources.filter((one) => one.type === type && JSON.stringify(one.inputs).includes('PRIVATE KEY')).length;
    expect(withKey('pulumi:providers:swarm')).toBe(1);
    for (const type of ['Engine', 'Node', 'Preflight'])
      expect([type, withKey(`swarm:index:${type}`)]).toEqual([type, 0]);
  });

  it('are not changed if an earlier version stored the key in each and used the default provider', async () => {
    const state = await exported();
    const provider = state.deployment.resources.find(({ urn }) => urn.endsWith(SHARED));
    const login = provider?.inputs?.login as object;
    const inputs = (type: string): Record<string, unknown>[] =>
      state.deployment.resources.filter((one) => one.type === type).map((one) => one.inputs ?? {});
    for (const own of ['Host', 'Engine', 'Node'].flatMap((type) => inputs(`swarm:index:${type}`)))
      Object.assign(own, withLogin(asObjects(own), login));
    // The swarm belongs to no machine, so it had the login of each manager.
    for (const own of inputs('swarm:index:Cluster'))
      own.managers = (asObjects(own).managers as Connected[]).map((manager) => withLogin(manager, login));
    Object.assign(provider ?? {}, { inputs: {}, outputs: {} });
    const file = path.join(path.dirname(key.path), 'state.json');
    writeFileSync(file, JSON.stringify(state).replaceAll(SHARED, BY_PULUMI));
    await pulumi(['stack', 'import', '--stack', environment.name, '--file', file], {
      environment: { ...environment.variables },
    });
    const before = simulation.record.steps.length;
    expect(changesOf(succeed(await environment.up({ refresh: true })))).toEqual(['update swarm swarm']);
    expect(simulation.record.steps.slice(before)).toEqual([]);
    expect(members()).toHaveLength(2);
  });

  it('can be imported by their ids with Pulumi’s default provider', async () => {
    const parent = 'parent';
    const nodes = simulation.swarm.members.map(({ hostname, id }) => {
      return { type: 'swarm:index:Node', name: hostname, id, parent };
    });
    environment.forget();
    environment = await createEnvironment('e2e-shared-login', config());
    const swarm = { type: 'swarm:swarm:Swarm', name: parent, logicalName: 'e2e-shared-login', component: true };
    succeed(await environment.import([swarm, ...nodes]));
    const operations = changesOf(succeed(await environment.up()));
    expect(operations).toContain('update swarm swarm');
    expect(operations.filter((operation) => operation.includes(' Node '))).toEqual([]);
    expect(changesOf(succeed(await environment.up()))).toEqual([]);
  });

  it('leave the swarm in a destroy, which uses only the state', async () => {
    succeed(await environment.destroy());
    expect(simulation.record.violations).toEqual([]);
    expect(simulation.machines.map(({ membership }) => membership)).toEqual([undefined, undefined]);
  });
});
