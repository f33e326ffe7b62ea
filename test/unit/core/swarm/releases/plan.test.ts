/** The planner of releases, on random stacks: three nodes of which some are down, services with volumes and constraints. */
import * as fc from 'fast-check';
import { Agreements } from '../../../../../core/agreements';
import type { ApiNode, ApiService, ServiceSpec } from '../../../../../core/docker/types';
import type { Inventory } from '../../../../../core/swarm/data/inventory';
import type { Disk } from '../../../../../core/swarm/data/places';
import { planData } from '../../../../../core/swarm/data/plan';
import { pinLabelsOf } from '../../../../../core/swarm/data/volumes/hold';
import { withNodeLabels } from '../../../../../core/swarm/data/volumes/labels';
import { mountsIn } from '../../../../../core/swarm/data/volumes/local';
import { pinConstraints, withoutMarks } from '../../../../../core/swarm/data/volumes/marks';
import { withImageMissing } from '../../../../../core/swarm/missing-images';
import { nameOf } from '../../../../../core/swarm/nodes';
import { fittingNodes } from '../../../../../core/swarm/releases/outage';
import { isOutdated, placeServices } from '../../../../../core/swarm/releases/placement';
import { type Decision, planRelease, type ReleasePlan } from '../../../../../core/swarm/releases/plan';
import { touchedBy } from '../../../../../core/swarm/releases/touched';
import type { ReleaseObservation, WantedRelease } from '../../../../../core/swarm/releases/wanted';
import { canonical } from '../../../../../core/swarm/services/tasks';
import type { SwarmSnapshot } from '../../../../../core/swarm/snapshot';
import { imageOf } from '../../../../../core/swarm/specs';
import { volumeNamed } from '../../../../support/simulation/data/volumes';
import { aNode, aTask, using } from '../builders';

const NODES = ['a', 'b', 'c'];
const policies = { default: 'pinned' } as const;

interface Drawn {
  /** Undefined for a new service. */
  runsOn?: string;
  hasData: boolean;
  isChanged: boolean;
  /** The node of a constraint that the release adds. */
  movesTo?: string;
}

interface Case {
  kind: WantedRelease['purpose']['kind'];
  services: Drawn[];
  down: string[];
}

const aNodeName = fc.constantFrom(...NODES);
const cases: fc.Arbitrary<Case> = fc
  .record({
    kind: fc.constantFrom('deployment', 'rollback', 'restart'),
    services: fc.array(
      fc.record({
        runsOn: fc.option(aNodeName, { nil: undefined }),
        hasData: fc.boolean(),
        isChanged: fc.boolean(),
        movesTo: fc.oneof({ weight: 4, arbitrary: fc.constant(undefined) }, { weight: 1, arbitrary: aNodeName }),
      }),
      { minLength: 1, maxLength: 4 },
    ),
    down: fc.subarray(NODES, { maxLength: 1 }),
  })
  .map(({ kind, services, down }) => {
    if (kind === 'deployment') return { kind, services, down };
    // Only a deployment adds services or constraints.
    const running = services.map((one) => ({ ...one, runsOn: one.runsOn ?? 'a', movesTo: undefined }));
    return { kind, down, services: running.map((one) => ({ ...one, isChanged: kind === 'rollback' })) };
  });

const nameAt = (index: number): string => `app_s${index}`;

function serviceOf({ hasData }: Drawn, index: number, constraints: string[] = []): ApiService {
  return using(nameAt(index), hasData ? [`app_v${index}`] : [], { constraints });
}

function specOf(drawn: Drawn, index: number): ServiceSpec {
  const { Spec } = serviceOf(drawn, index, drawn.movesTo ? [`node.hostname == ${drawn.movesTo}`] : []);
  const Image = drawn.isChanged ? 'db:2' : 'db:1';
  return {
    ...Spec,
    TaskTemplate: { ...Spec.TaskTemplate, ContainerSpec: { ...Spec.TaskTemplate.ContainerSpec, Image } },
  };
}

function purposeOf(kind: Case['kind']): WantedRelease['purpose'] {
  if (kind === 'restart') return { kind, mayWait: false };
  if (kind === 'rollback') return { kind, mayLack: new Map() };
  const leaving = { nodeIds: [], images: [] };
  return { kind, policies, externalVolumes: [], stranded: new Map(), leaving };
}

function wantedIn({ kind, services }: Case): WantedRelease {
  const specs = services.map(specOf);
  const names = specs.map(({ Name }) => Name);
  return {
    purpose: purposeOf(kind),
    environment: 'production',
    agreements: new Agreements('production'),
    stack: 'app',
    attempted: { subject: 'stack app', step: 'trying it (no service was changed)', command: 'up' },
    specs,
    waves: [names.slice(0, 2), names.slice(2)],
    unwanted: [],
    restarted: kind === 'restart' ? names : [],
  };
}

/** Each running service with data has files on its node. */
function observationOf({ services, down }: Case, wanted: WantedRelease): ReleaseObservation {
  const nodes = NODES.map((name) => aNode({ name, state: down.includes(name) ? 'down' : 'ready' }));
  const running = services.flatMap((drawn, index) =>
    drawn.runsOn ? { ...drawn, service: serviceOf(drawn, index) } : [],
  );
  const swarm: SwarmSnapshot = {
    nodes,
    services: running.map(({ service }) => service),
    tasks: running.map(({ service, runsOn }) => {
      return { ...aTask(service, { node: runsOn, slot: 1 }), Spec: service.Spec.TaskTemplate };
    }),
  };
  const diskOf = (node: ApiNode): Disk => {
    const here = running.filter(({ runsOn }) => runsOn === nameOf(node));
    const volumes = here.flatMap(({ service }) => mountsIn(service.Spec).map(({ Source = '' }) => volumeNamed(Source)));
    const paths = new Map(volumes.map(({ Mountpoint }) => [Mountpoint, { content: 'files' as const }]));
    return { volumes, containers: [], paths };
  };
  const disks = new Map(nodes.filter((node) => !down.includes(nameOf(node))).map((node) => [node.ID, diskOf(node)]));
  const images = new Map(['db:1', 'db:2'].map((image) => [image, { volumes: [], variables: [] }]));
  const inventory: Inventory = { ...swarm, disks, images, record: { stack: 'app', policies, entries: [] } };
  const touched = touchedBy(wanted, { swarm, networkNames: {} }, []);
  return {
    time: 0,
    swarm,
    networkNames: {},
    history: { releases: [] },
    touched,
    data: { inventory, plan: planData({ specs: wanted.specs, touched }, inventory) },
    copies: new Map([...disks].map(([id, { volumes }]) => [id, volumes])),
    missingPaths: new Map(),
  };
}

interface Planned {
  drawn: Case;
  wanted: WantedRelease;
  seen: ReleaseObservation;
  decision: Decision;
}

function plan(drawn: Case): Planned {
  const wanted = wantedIn(drawn);
  const seen = observationOf(drawn, wanted);
  return { drawn, wanted, seen, decision: planRelease(wanted, seen) };
}

type Sample = ReturnType<typeof plan>;
let samples: Sample[];
let planned: (Sample & { plan: ReleasePlan })[];

beforeAll(async () => {
  samples = (await fc.sample(cases, { seed: 1, numRuns: 600 })).map(plan);
  planned = samples.flatMap((one) => (one.decision.kind === 'planned' ? { ...one, plan: one.decision.plan } : []));
});

/** Returns the names of the nodes that a service may run on, once the nodes have the labels of the plan. */
function nodesFor(name: string, { placement }: ReleasePlan, { swarm }: ReleaseObservation): string[] {
  const nodes = withNodeLabels(withNodeLabels(swarm.nodes, pinLabelsOf(placement.held)), placement.labels);
  const spec = placement.specs.find(({ Name }) => Name === name);
  return spec ? fittingNodes(spec, nodes).map(nameOf) : [];
}

it('the cases have plans and refusals', () => {
  expect(planned.length).toBeGreaterThan(400);
  expect(samples.length - planned.length).toBeGreaterThan(10);
});

it('changes none of its inputs, and decides the same again in plain data', () => {
  for (const { drawn, decision } of samples.slice(0, 100)) {
    const wanted = wantedIn(drawn);
    const seen = observationOf(drawn, wanted);
    const before = structuredClone({ wanted, seen });
    const again = planRelease(wanted, seen);
    expect({ wanted, seen }).toEqual(before);
    expect(again.kind).toBe(decision.kind);
    // A function can't be cloned.
    expect(structuredClone(again)).toEqual(planRelease(wanted, seen));
  }
});

it('applies each wanted service in one wave, and adds nothing to it but its marks', () => {
  for (const { wanted, plan } of planned) {
    expect(plan.waves.flat().toSorted()).toEqual(wanted.specs.map(({ Name }) => Name));
    expect(canonical(plan.placement.specs.map(withoutMarks))).toBe(canonical(wanted.specs));
  }
});

it('lets a running service with data run only where its data is', () => {
  for (const { drawn, seen, plan } of planned) {
    for (const [index, { hasData, runsOn }] of drawn.services.entries())
      if (hasData && runsOn) expect(nodesFor(nameAt(index), plan, seen)).toEqual([runsOn]);
  }
});

it('refuses every constraint that leads a service away from its data, and nothing else while all nodes are up', () => {
  for (const { drawn, decision } of samples) {
    const leavesData = drawn.services.some(
      ({ hasData, runsOn, movesTo }) => hasData && runsOn && movesTo && movesTo !== runsOn,
    );
    if (leavesData) expect(decision.kind).toBe('refused');
    else if (drawn.down.length === 0) expect(decision.kind).toBe('planned');
  }
});

it('gives a new service with data one node, and pins no service without data', () => {
  for (const { drawn, seen, plan } of planned) {
    for (const [index, spec] of plan.placement.specs.entries()) {
      const { hasData, runsOn } = drawn.services[index] ?? {};
      if (!hasData) expect(pinConstraints(spec)).toEqual([]);
      else if (!runsOn) expect(nodesFor(spec.Name, plan, seen)).toHaveLength(1);
    }
  }
});

it('holds the running version too, so that a failed update returns to its data', () => {
  for (const { drawn, plan } of planned) {
    const withData = drawn.services.flatMap(({ hasData, runsOn }, index) => (hasData && runsOn ? nameAt(index) : []));
    expect(plan.placement.held.map(({ service }) => service.Spec.Name)).toEqual(withData);
  }
});

it('needs images only for the services that it touches, on nodes that are up', () => {
  for (const { drawn, seen, plan } of planned) {
    for (const { spec, nodes } of plan.images.starts) {
      expect(seen.touched).toContain(spec.Name);
      expect(nodes.filter((node) => drawn.down.includes(nameOf(node)))).toEqual([]);
    }
    const changed = drawn.services.flatMap(({ isChanged }, index) => (isChanged ? nameAt(index) : []));
    const starting = plan.images.starts.map(({ spec }) => spec.Name);
    if (drawn.down.length === 0) expect(starting).toEqual(expect.arrayContaining(changed));
  }
});

it('restarts the tasks of unchanged services only in a restart', () => {
  for (const { wanted, plan } of planned) expect([...plan.forced]).toEqual(wanted.restarted.map((name) => [name, 1]));
});

it('places the services in the same way again, and knows when the nodes have changed', () => {
  for (const { wanted, seen, plan } of planned) {
    const { nodes } = seen.swarm;
    expect(placeServices(wanted, seen)).toEqual({ kind: 'placed', placement: plan.placement });
    expect(isOutdated(plan.placement, nodes.toReversed())).toBe(false);
    expect(isOutdated(plan.placement, nodes.slice(1))).toBe(true);
    expect(isOutdated(plan.placement, withNodeLabels(nodes, new Map([['other', nodes.slice(1)]])))).toBe(true);
  }
});

describe('a rollback to a built image', () => {
  const image = 'localhost:0/app-web:1';
  const decide = (down: string[], labelled: string[], mayLack: string[]): Decision => {
    const drawn: Case = { kind: 'rollback', services: [{ runsOn: 'a', hasData: true, isChanged: true }], down };
    const base = wantedIn(drawn);
    const specs = structuredClone(base.specs);
    for (const { TaskTemplate } of specs) TaskTemplate.ContainerSpec = { ...TaskTemplate.ContainerSpec, Image: image };
    const wanted: WantedRelease = {
      ...base,
      specs,
      purpose: { kind: 'rollback', mayLack: new Map([[image, mayLack]]) },
    };
    expect(specs.map(imageOf)).toEqual([image]);
    const seen = observationOf(drawn, wanted);
    const nodes = withImageMissing(seen.swarm.nodes, image, labelled);
    return planRelease(wanted, { ...seen, swarm: { ...seen.swarm, nodes } });
  };

  it('counts on the copy to a node that has missed the image, and is back', () => {
    expect(decide([], ['id-a'], []).kind).toBe('planned');
  });

  it('is refused if the node with the data is down, and may lack the image', () => {
    expect(decide(['a'], [], ['id-a'])).toMatchObject({
      refusal: { cause: 'app_s0 needs a, which is down and can’t get the image app-web:1' },
    });
  });
});
