import * as fc from 'fast-check';
import { findCycle } from '../../../../config/stacks/dependencies';
import { complaints, lab } from '../../../support/complaints';
import { makeHome, removeHome } from '../../../support/environment-file';

let home: string;
beforeAll(() => {
  home = makeHome({
    'compose.yaml': 'services: { web: { image: "${IMAGE:-httpd}" } }',
    'httpd/Dockerfile': 'FROM scratch\n',
  });
});
afterAll(() => {
  removeHome(home);
});

const stack = (more = ''): string => `{ compose: HOME/compose.yaml${more} }`;
const image = (more = ''): string =>
  `{ context: HOME/httpd, repository: '127.0.0.1:5000/httpd', platforms: { linux/amd64: node1 }${more} }`;
const complain = (stacks: string, images = '{}'): string[] => complaints(lab({ stacks, images }), home);

describe('dependencies in an environment file', () => {
  it('may go from a stack to a registry, and to an image that is pushed there', () => {
    const registry = `registry: ${stack()}`;
    const web = `web: ${stack(', dependsOn: [registry], images: { IMAGE: httpd }')}`;
    expect(complain(`{ ${web}, ${registry} }`, `{ httpd: ${image(', dependsOn: [registry]')} }`)).toEqual([]);
  });

  it.each<[string, string, string, string]>([
    [
      'a stack that is not there',
      `{ registry: ${stack()}, web: ${stack(', dependsOn: [regsitry]')} }`,
      '{}',
      'stacks.web.dependsOn[0]: there is no stack regsitry (did you mean "registry"?)',
    ],
    [
      'a stack that an image waits for',
      `{ web: ${stack()} }`,
      `{ httpd: ${image(', dependsOn: [registry]')} }`,
      'images.httpd.dependsOn[0]: there is no stack registry (available: web)',
    ],
    [
      'an image that is not there',
      `{ web: ${stack(', images: { IMAGE: httpd }')} }`,
      '{}',
      'stacks.web.images.IMAGE: there is no image httpd (available: none)',
    ],
    [
      'a stack that waits for itself',
      `{ web: ${stack(', dependsOn: [web]')} }`,
      '{}',
      'stacks.web.dependsOn: dependency cycle: stack web → stack web; remove one of these dependencies',
    ],
    [
      'a registry whose own image is pushed to it',
      `{ registry: ${stack(', images: { IMAGE: httpd }')} }`,
      `{ httpd: ${image(', dependsOn: [registry]')} }`,
      'stacks.registry.dependsOn: dependency cycle: stack registry → image httpd → stack registry; remove one of these dependencies',
    ],
  ])('are refused when one is %s', (_, stacks, images, line) => {
    expect(complain(stacks, images)).toEqual([`Pulumi.test.yaml: swarm:environment.${line}`]);
  });
});

describe('a dependency cycle', () => {
  const name = fc.constantFrom<string[]>('a', 'b', 'c', 'd', 'e');
  const graphs = fc.array(fc.tuple(name, fc.uniqueArray(name))).map((entries) => new Map(entries));

  /** What is left once everything is taken away that waits for nothing left. */
  const stuck = (graph: Map<string, string[]>): string[] => {
    const left = new Map([...graph].map(([from, to]) => [from, to.filter((other) => graph.has(other))]));
    for (;;) {
      const free = [...left].filter(([, waits]) => waits.every((other) => !left.has(other)));
      if (free.length === 0) return [...left.keys()];
      for (const [one] of free) left.delete(one);
    }
  };

  it('is found when there is one, and only then', async () => {
    await fc.assert(
      fc.property(graphs, (graph) => {
        const circle = findCycle(graph);
        expect(circle === undefined).toBe(stuck(graph).length === 0);
        circle?.slice(1).forEach((next, index) => {
          expect(graph.get(circle[index] ?? '')).toContain(next);
        });
        if (circle) expect(circle.at(-1)).toBe(circle[0]);
      }),
    );
  });
});
