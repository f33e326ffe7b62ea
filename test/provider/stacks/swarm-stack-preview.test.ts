/** What the provider `swarm` makes of a stack in a preview: real process, real protocol, no machine within reach. */
import { UNKNOWN, type PropertyMap } from '../../../core/state/values';
import { Plugin } from '../../support/plugin';
import { COMPOSE, stack } from '../../support/provider/swarm-inputs';
import { until } from '../../unit/ssh/server';

describe('the check of a stack in a preview', () => {
  let plugin: Plugin;
  beforeAll(async () => {
    plugin = await Plugin.start('provider/pulumi-resource-swarm');
  });
  afterAll(() => plugin.stop());

  const check = async (more: PropertyMap, name?: string): Promise<string[]> =>
    (await plugin.check('swarm:index:Stack', { ...stack, ...more }, undefined, name)).failures;

  describe('refuses', () => {
    it('a compose key that swarm ignores, with file and line', async () => {
      const failures = await check({ compose: `${COMPOSE}    mac_address: x\n` });
      expect(failures).toEqual([expect.stringMatching(/^stacks\/home\/compose\.yaml:6: services\.web\.mac_address: /)]);
    });

    it('a problem of a layered file, with its own line', async () => {
      const layers = [{ compose: 'services:\n  web:\n    init: maybe\n', file: 'stacks/home/more.yaml' }];
      expect(await check({ layers })).toEqual([
        expect.stringMatching(/^stacks\/home\/more\.yaml:3: services\.web\.init: /),
      ]);
    });

    it('overrides of a service that doesn’t exist', async () => {
      expect(await check({ overrides: { wbe: { replicas: 2 } } })).toEqual([
        'overrides.wbe: there is no service wbe (did you mean "web"?)',
      ]);
    });

    it('a problem of a stack that is given as an object, without a line', async () => {
      const compose = JSON.stringify({ services: { web: { image: 'x', secrets: ['s'] } }, secrets: { s: {} } });
      expect(await check({ compose, file: '' })).toEqual([
        'secrets.s: its content is missing; add it under secrets of the stack',
      ]);
    });

    it('a compose variable that is missing', async () => {
      const failures = await check({ variables: {} });
      expect(failures).toEqual([expect.stringMatching(/^stacks\/home\/compose\.yaml:3: .*IMAGE/)]);
    });

    it('a secret whose content is missing', async () => {
      const compose = `${COMPOSE}    secrets: [password]\nsecrets:\n  password: {file: ./password}\n`;
      expect(await check({ compose })).toEqual([expect.stringMatching(/secrets\.password.*missing/)]);
    });

    it('an empty secret, and a config that is too long', async () => {
      const site = `configs:\n  site: {content: "${'x'.repeat(1000 * 1024)}"}\n`;
      const compose = `${COMPOSE}    secrets: [password]\nsecrets:\n  password: {}\n${site}`;
      expect(await check({ compose, secrets: { password: '' } })).toEqual([
        'stacks/home/compose.yaml: configs.site: has 1024000 bytes, but swarm only accepts less than 1024000',
        'stacks/home/compose.yaml: secrets.password: is empty, but swarm needs at least one byte',
      ]);
    });
  });

  it('warns of a compose key that swarm ignores, with file and line, once in a run', async () => {
    const compose = `${COMPOSE}    attach: false\n`;
    expect(await check({ compose }, 'warned')).toEqual([]);
    expect(await check({ compose }, 'warned')).toEqual([]);
    // Lines come in the order they were sent in: after that of another stack, the first one's are all there.
    expect(await check({ compose, file: 'other.yaml' }, 'other')).toEqual([]);
    const warnings = (file: string) =>
      plugin.lines.filter(({ message }) => message.startsWith(`${file}:6: services.web.attach: `));
    await until(() => warnings('other.yaml').length > 0);
    expect(warnings('stacks/home/compose.yaml')).toHaveLength(1);
  });

  it('shows the services of a new stack with their ports', async () => {
    const { inputs } = await plugin.check('swarm:index:Stack', stack);
    const { value } = await plugin.create('swarm:index:Stack', inputs.value, { preview: true });
    expect(value.services).toEqual({
      web: {
        ...{ image: 'httpd:1', mode: 'replicated', replicas: 3 },
        ports: [{ target: 80, published: 8080, protocol: 'tcp', mode: 'ingress' }],
      },
    });
  });

  describe('with unknown values', () => {
    const checked = (more: PropertyMap) => plugin.check('swarm:index:Stack', { ...stack, ...more });

    it('knows all the rest while an image is still to be built', async () => {
      const ways: PropertyMap[] = [{ overrides: { web: { image: UNKNOWN } } }, { variables: { IMAGE: UNKNOWN } }];
      for (const more of ways) {
        const { inputs, failures } = await checked(more);
        expect(failures).toEqual([]);
        expect(inputs.value.model).toMatchObject({ services: { web: { image: UNKNOWN, deploy: { replicas: 3 } } } });
        const { value } = await plugin.create('swarm:index:Stack', inputs.value, { preview: true });
        expect(value.services).toMatchObject({ web: { image: UNKNOWN, replicas: 3, ports: [{ published: 8080 }] } });
      }
    });

    it('accepts an unknown value where a number is expected', async () => {
      const compose = COMPOSE.replace('replicas: 3', 'replicas: "${N}"');
      const { inputs, failures } = await checked({ compose, variables: { IMAGE: 'httpd:1', N: UNKNOWN } });
      expect(failures).toEqual([]);
      expect(inputs.value.model).toMatchObject({
        services: { web: { image: 'httpd:1', deploy: { replicas: UNKNOWN } } },
      });
    });

    it('still finds problems in the known values', async () => {
      const compose = `${COMPOSE}    mac_address: x\n    configs: [page]\n`;
      const { failures } = await checked({ compose, variables: { IMAGE: UNKNOWN } });
      expect(failures).toEqual([
        expect.stringMatching(/:6: services\.web\.mac_address: /),
        expect.stringMatching(/:7: services\.web\.configs: page is not declared/),
      ]);
    });

    it('knows all but the environment while an env file is unknown', async () => {
      const compose = `${COMPOSE}    env_file: web.env\n`;
      for (const envFiles of [UNKNOWN, { 'web.env': UNKNOWN }] as const) {
        const { inputs, failures } = await checked({ compose, envFiles });
        expect(failures).toEqual([]);
        expect(inputs.value.model).toMatchObject({
          services: { web: { environment: UNKNOWN, deploy: { replicas: 3 } } },
        });
      }
    });

    it('knows nothing of the model while an included file or a profile is not known', async () => {
      const compose = `include: [db.yaml]\n${COMPOSE}    depends_on: [db]\n`;
      const open: PropertyMap[] = [{ files: UNKNOWN }, { files: { 'db.yaml': UNKNOWN } }, { profiles: [UNKNOWN] }];
      for (const more of open) {
        const { inputs, failures } = await checked({ compose, ...more });
        expect([failures, inputs.value.model]).toEqual([[], UNKNOWN]);
      }
    });

    it('knows the other parts of an object', async () => {
      const compose: PropertyMap = {
        services: { web: { image: UNKNOWN, environment: { A: UNKNOWN, B: 'b' }, networks: { front: null } } },
        networks: { front: null },
      };
      const { inputs, failures } = await checked({ compose, variables: {} });
      expect(failures).toEqual([]);
      expect(inputs.value.model).toMatchObject({
        services: {
          web: { image: UNKNOWN, environment: { A: UNKNOWN, B: 'b' }, networks: '{"front":{"aliases":[]}}' },
        },
      });
    });
  });

  describe('keeps secret', () => {
    /** The program's own classes mark it. */
    const login = 'managers[0].connection.privateKey';
    const secretsOf = async (more: PropertyMap, ...secret: string[]): Promise<string[]> => {
      const { inputs } = await plugin.check('swarm:index:Stack', { ...stack, ...more }, new Set([login, ...secret]));
      return [...inputs.secretPaths].filter((path) => path !== login && !secret.includes(path)).sort();
    };

    it('the whole stack, if the compose file itself is secret', async () => {
      const layers = [{ compose: 'x-note: none', file: 'more.yaml' }];
      expect(await secretsOf({ layers }, 'layers[0].compose')).toEqual(['model']);
      expect(await secretsOf({}, 'compose')).toEqual(['model']);
    });

    it('the values that contain a secret variable, override or part of an object, and nothing else', async () => {
      const compose = `${COMPOSE}    environment: [A=1, "B=\${WORD}"]\n    command: run \${WORD}\n`;
      const variables = { IMAGE: 'httpd:1', WORD: 'hunter2' };
      expect(await secretsOf({ compose, variables }, 'variables.WORD')).toEqual([
        'model.services.web.command',
        'model.services.web.environment.B',
      ]);
      const overrides = { web: { image: 'x' } };
      expect(await secretsOf({ overrides }, 'overrides.web.image')).toEqual(['model.services.web.image']);
      const object = { services: { web: { image: 'x', environment: { 'A.B': 'hunter2' }, ports: ['80:80'] } } };
      const paths = ['compose.services.web.environment["A.B"]', 'compose.services.web.ports[0]'];
      expect(await secretsOf({ compose: object, variables: {} }, ...paths)).toEqual([
        'model.services.web.environment["A.B"]',
        'model.services.web.ports',
      ]);
    });

    it('the values that a service takes from an env file, and nothing else', async () => {
      const compose = `${COMPOSE}    env_file: web.env\n    environment: {OWN: a}\n`;
      const named = { ...stack, compose, envFiles: { 'web.env': 'PASSWORD=hunter2\nOWN=b' } };
      const { inputs, failures } = await plugin.check('swarm:index:Stack', named, new Set([login, 'envFiles']));
      expect(failures).toEqual([]);
      expect([...inputs.secretPaths].sort()).toEqual(['envFiles', login, 'model.services.web.environment.PASSWORD']);
      expect(inputs.value.model).toMatchObject({
        services: { web: { environment: { PASSWORD: 'hunter2', OWN: 'a' } } },
      });
      const { secretPaths } = await plugin.create('swarm:index:Stack', inputs.value, {
        preview: true,
        secretPaths: inputs.secretPaths,
      });
      expect([...secretPaths]).toEqual(['data', 'nameKey']);
    });

    it('the outputs that contain a secret', async () => {
      const { inputs } = await plugin.check('swarm:index:Stack', stack, new Set(['variables.IMAGE']));
      const { secretPaths, value } = await plugin.create('swarm:index:Stack', inputs.value, {
        preview: true,
        secretPaths: inputs.secretPaths,
      });
      expect([...secretPaths].sort()).toEqual(['data', 'nameKey', 'services.web.image']);
      expect(value.services).toMatchObject({ web: { replicas: 3 } });
    });

    it('secret values in its errors and warnings', async () => {
      const compose = `${COMPOSE}    volumes: ["\${WORD}:/data:cached", "/a:\${WORD}"]\n`;
      const inputs = { ...stack, compose, variables: { IMAGE: 'httpd:1', WORD: 'hunter2' } };
      const { failures } = await plugin.check('swarm:index:Stack', inputs, new Set(['variables.WORD']));
      expect(failures).toHaveLength(2);
      expect(failures.join()).toContain('target [secret] is not an absolute path');
      expect(failures.join()).not.toContain('hunter2');
    });
  });
});
