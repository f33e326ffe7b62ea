/** What a Node resource decides before it touches anything. */
import { Agreements } from '../../../../core/agreements';
import { type ApiNode } from '../../../../core/docker/types';
import { AVAILABILITY_LABEL } from '../../../../core/swarm/membership/labels';
import { type ConnectedMachine } from '../../../../operations/access/access';
import { mayRestart } from '../../../../operations/update/stuck';
import { swarmIdOf } from '../../../../provider/resources/node/certificate';
import {
  allowedSteps,
  hasOtherRunningNodes,
  isLastManager,
  outputsOf,
  refuseOtherSwarm,
  wantedNode,
} from '../../../../provider/resources/node/decide';
import { type NodeInputs } from '../../../../provider/resources/node/properties';
import { operation } from '../../../support/provider/operation';
import { certificateOf } from '../../../support/simulation/docker/certificate';

const inputs: NodeInputs = {
  ...{ clusterId: 'ours', name: 'node2', address: '10.0.0.2', role: 'worker', connection: { host: 'node2' } },
  managers: [{ name: 'node1', address: '10.0.0.1', connection: { host: 'node1' } }],
};
const node = (ID: string, role: 'manager' | 'worker', state: ApiNode['Status']['State'] = 'ready'): ApiNode => ({
  ...{ ID, Version: { Index: 1 }, CreatedAt: '', Spec: { Role: role, Availability: 'active' } },
  Description: { Hostname: ID, Platform: { Architecture: 'x86_64', OS: 'linux' }, Engine: { EngineVersion: '26' } },
  Status: { State: state, Addr: '10.0.0.9' },
  ...(role === 'manager' ? { ManagerStatus: { Reachability: 'reachable' as const, Addr: '10.0.0.9:2377' } } : {}),
});

describe('a machine that is in a swarm and has no entry in this one', () => {
  /** @param file what stands where an engine keeps its certificate */
  const swarmOf = (file: string): Promise<string | undefined> => {
    const api = { info: () => Promise.resolve({ DockerRootDir: "/srv/docker's" }) };
    const run = (_step: string, command: string): Promise<string> =>
      Promise.resolve(command.includes(`'/srv/docker'\\''s/swarm/certificates/swarm-node.crt'`) ? file : '');
    return swarmIdOf(
      { name: 'node2', api, ssh: { run } } as unknown as ConnectedMachine,
      operation('swarm:index:Node'),
    );
  };
  const [ours, theirs, anId] = ['3tuk03w6qhu7hoxpicz9z2bc5', 'xc832e2kp6byzgtda0zrqw8f0', 'n5sihbkpuz953dbduw9qkemfg'];
  const joining = async (file: string): Promise<void> => {
    refuseOtherSwarm({ ...inputs, clusterId: ours }, await swarmOf(file));
  };

  it('is accepted if its entry was removed from this swarm, or it never completed a join', async () => {
    await expect(joining(certificateOf(ours, anId))).resolves.toBeUndefined();
    await expect(joining('')).resolves.toBeUndefined();
  });

  it('is refused as a member of another swarm, with the id from its certificate', async () => {
    await expect(joining(certificateOf(theirs, anId))).rejects.toThrow(
      /^node2: joining the swarm failed: it is a member of another swarm \(xc832e2kp6byzgtda0zrqw8f0\)\n\s+fix: .*swarm leave/,
    );
  });
});

describe('an engine that answers', () => {
  const managers = (...states: ApiNode['Status']['State'][]): ApiNode[] =>
    states.map((state, index) => node(`m${index + 1}`, 'manager', state));

  it('may be restarted while the managers see its node Down, and never otherwise', () => {
    expect(mayRestart([...managers('ready'), node('n2', 'worker', 'down')], 'n2')).toBe(true);
    expect(mayRestart([...managers('ready'), node('n2', 'worker')], 'n2')).toBe(false);
    expect(mayRestart(managers('ready'), 'n2')).toBe(false);
  });

  it('is not restarted on a manager that quorum needs', () => {
    expect(mayRestart(managers('down', 'ready', 'ready'), 'm1')).toBe(true);
    expect(mayRestart(managers('down', 'ready'), 'm1')).toBe(false);
    expect(mayRestart(managers('down'), 'm1')).toBe(false);
  });
});

describe('a node that is to leave', () => {
  it('is the last manager when all others are workers', () => {
    expect(isLastManager([node('n1', 'manager'), node('n2', 'worker')], 'n1')).toBe(true);
    expect(isLastManager([node('n1', 'manager'), node('n3', 'manager')], 'n1')).toBe(false);
    expect(isLastManager([node('n1', 'manager'), node('n2', 'worker')], 'n2')).toBe(false);
  });

  it('waits for other running nodes, not for those that are Down', () => {
    expect(hasOtherRunningNodes([node('n1', 'manager'), node('n2', 'worker')], 'n1')).toBe(true);
    expect(hasOtherRunningNodes([node('n1', 'manager'), node('n2', 'worker', 'down')], 'n1')).toBe(false);
  });
});

describe('labels that somebody has set by hand', () => {
  const found = { ...node('n2', 'worker'), Spec: { ...node('n2', 'worker').Spec, Labels: { zone: 'a', rack: '7' } } };
  const declared = { ...inputs, labels: { zone: 'a' } };

  it('show as drift and are removed', () => {
    expect(outputsOf(found, declared).labels).toEqual({ zone: 'a', rack: '7' });
    expect(wantedNode(declared, found, ['zone']).labels).toEqual({ zone: 'a' });
  });

  it('are neither shown nor touched where they are to be kept', () => {
    const keeping = { ...declared, otherLabels: 'keep' as const };
    expect(outputsOf(found, keeping).labels).toEqual({ zone: 'a' });
    expect(wantedNode(keeping, found, ['zone']).labels).toEqual({ zone: 'a', rack: '7' });
  });

  it('exclude a label that the environment set earlier, which goes when it leaves the file', () => {
    const keeping = { ...inputs, labels: {}, otherLabels: 'keep' as const };
    expect(wantedNode(keeping, found, ['zone']).labels).toEqual({ rack: '7' });
  });

  it('exclude the provider’s own labels during a change of an engine', () => {
    const marked = { ...found, Spec: { ...found.Spec, Labels: { zone: 'a', [AVAILABILITY_LABEL]: 'active' } } };
    expect(outputsOf(marked, declared).labels).toEqual({ zone: 'a' });
  });
});

describe('a plan that would lose quorum', () => {
  const refused = {
    allowed: false as const,
    cause: '2 of 3',
    fix: 'mend it',
    overridden: [{ kind: 'waitLeader' as const }],
  };
  const context = { agreements: new Agreements('home', process.env), warn: jest.fn() };
  const permit = (plan: Parameters<typeof allowedSteps>[0] = refused) =>
    allowedSteps(plan, 'node1', 'changing the node', context);
  afterEach(() => {
    delete process.env.SWARM_ALLOW_QUORUM_LOSS;
  });

  it('is refused, and the fix names the way to accept the loss', () => {
    expect(permit).toThrow(/2 of 3\n\s+fix: mend it, or .* SWARM_ALLOW_QUORUM_LOSS=home setup\/command up home/);
  });

  it('goes on with a warning when the user accepts the loss for this environment', () => {
    process.env.SWARM_ALLOW_QUORUM_LOSS = 'home';
    expect(permit()).toEqual([{ kind: 'waitLeader' }]);
    expect(context.warn).toHaveBeenCalledWith(expect.stringContaining('2 of 3'));
  });

  it('is refused all the same when the user named another environment', () => {
    process.env.SWARM_ALLOW_QUORUM_LOSS = 'work';
    expect(permit).toThrow('2 of 3');
  });

  it('can’t be overridden if it is refused for another reason than quorum', () => {
    process.env.SWARM_ALLOW_QUORUM_LOSS = 'home';
    expect(() => permit({ allowed: false, cause: 'no', fix: 'none' })).toThrow(/fix: none$/);
  });
});
