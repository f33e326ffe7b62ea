/** What a compose stack is made from: files, layers, overrides, or an object of the program. */
import * as fs from 'node:fs';
import * as os from 'node:os';
import * as path from 'node:path';
import * as pulumi from '@pulumi/pulumi';
import { Lexer } from 'yaml';
import { ComposeStack, type ComposeSpecificationArgs, type ComposeStackArgs } from '../../../components/stacks';
import { parseCompose } from '../../../core/compose/parse';
import { managerAt } from '../../support/machines';
import { record, secret, UNKNOWN } from '../../support/record';

let folder: string;
beforeAll(() => {
  folder = fs.mkdtempSync(path.join(os.tmpdir(), 'stack-'));
  const write = (name: string, text: string): void => {
    fs.writeFileSync(path.join(folder, name), text);
  };
  write('compose.yaml', 'services: { web: { image: "web:1", configs: [site] } }\nconfigs: { site: { file: site } }\n');
  const lines = ['env_file: [web.env, { path: none.env, required: false }]', 'configs: [site]', 'image: "${IMAGE}"'];
  write('env.yaml', `services: { web: { ${lines.join(', ')} } }\nconfigs: { site: { file: site } }\n`);
  write(
    'named.yaml',
    `services: { web: { env_file: '\${NAME}.env', image: web } }\nconfigs: { site: { file: site } }\n`,
  );
  write('web.env', 'PASSWORD=hunter2\n');
  write('site', 'blue\n');
  fs.mkdirSync(path.join(folder, 'far'));
  write('far/more.yaml', 'services: { web: { secrets: [key] } }\nsecrets: { key: { file: key } }\n');
  write('key', 'hunter2');
  write('whole.yaml', 'include: ["far/${PART:-part}.yaml"]');
  write(
    'far/part.yaml',
    'services: { web: { image: "web:$TAG", configs: [site] } }\nconfigs: { site: { file: site } }\n',
  );
  write('far/site', 'far\n');
  write('far/.env', 'TAG=1\n');
});
afterAll(() => {
  fs.rmSync(folder, { recursive: true });
});

async function inputsOf(
  args: () => Pick<ComposeStackArgs, 'compose'> & Partial<ComposeStackArgs>,
  options: { preview?: boolean } = {},
): Promise<Record<string, unknown>> {
  const make = () =>
    new ComposeStack('home', {
      clusterId: 'the-swarm',
      managers: [managerAt('node1', '10.0.0.1')],
      endpoints: [{ address: '10.0.0.1' }],
      ...args(),
    });
  const recording = await record(make, { outputs: () => ({ services: {} }), ...options });
  return recording.get('Stack home').inputs;
}

const given = (specification: () => ComposeSpecificationArgs, options?: { preview?: boolean }) =>
  inputsOf(() => ({ compose: specification() }), options);

describe('a compose stack of a folder', () => {
  it('has the same inputs as that of the folder’s compose file, and no additional ones', async () => {
    const [ofFolder, ofFile] = [
      await inputsOf(() => ({ compose: folder })),
      await inputsOf(() => ({ compose: path.join(folder, 'compose.yaml') })),
    ];
    expect(ofFolder).toEqual(ofFile);
    expect(Object.keys(ofFile).sort()).toEqual([
      ...['clusterId', 'compose', 'configs', 'file', 'managers', 'name', 'secrets', 'variables'],
    ]);
  });
});

describe('a compose stack with include', () => {
  const compose = (): string => path.join(folder, 'whole.yaml');
  const files = { 'far/part.yaml': expect.stringMatching(/^services:/) as string };

  it('gets the included files, with the files that they refer to in their own folder', async () => {
    const variablesFrom = path.join(folder, 'web.env');
    expect(await inputsOf(() => ({ compose: compose(), variablesFrom, profiles: ['a'] }))).toMatchObject({
      files,
      envFiles: secret({ 'far/.env': 'TAG=1\n', 'web.env': 'PASSWORD=hunter2\n' }),
      variablesFrom: ['web.env'],
      profiles: ['a'],
      configs: { site: 'far\n' },
    });
  });

  it('reads a file whose name is an output when that is known', async () => {
    const inputs = await inputsOf(() => ({ compose: compose(), variables: { PART: pulumi.output('part') } }));
    expect(inputs).toMatchObject({ files, configs: { site: 'far\n' } });
  });

  it('parses each file once', async () => {
    const lex = jest.spyOn(Lexer.prototype, 'lex');
    // In a preview, the mocks parse nothing themselves.
    await inputsOf(() => ({ compose: compose(), registries: { 'a.lan': { username: 'a', password: 'b' } } }), {
      preview: true,
    });
    expect(lex).toHaveBeenCalledTimes(2);
  });
});

describe('a compose stack of several files', () => {
  it('gets them in their order, with the files that they refer to beside the first', async () => {
    expect(await inputsOf(() => ({ compose: [folder, path.join(folder, 'far/more.yaml')] }))).toMatchObject({
      file: path.join(folder, 'compose.yaml'),
      layers: [
        { file: path.join(folder, 'far/more.yaml'), compose: expect.stringMatching(/^services: .*key/) as string },
      ],
      configs: { site: 'blue\n' },
      secrets: secret({ key: 'hunter2' }),
    });
  });

  it('reads a file whose name is an output when that is resolved', async () => {
    const named = {
      services: { web: { image: 'web:1' } },
      configs: { site: { file: '${SITE}' }, fixed: { content: 'x' } },
    };
    const site = path.relative('.', path.join(folder, 'site'));
    const variables = { SITE: pulumi.output(site) };
    expect(await inputsOf(() => ({ compose: named, variables }))).toMatchObject({ configs: { site: 'blue\n' } });
    const later = { SITE: pulumi.unknown as pulumi.Output<string> };
    const inputs = await inputsOf(() => ({ compose: named, variables: later }), { preview: true });
    expect(inputs.configs).toEqual({ site: UNKNOWN });
  });

  it('fails with the name of the one that is missing', async () => {
    await record(() => {
      const args = { clusterId: 'c', managers: [], endpoints: [], compose: [folder, '/nowhere'] };
      expect(() => new ComposeStack('home', args)).toThrow(/^stack home: \/nowhere: no such file$/);
    });
  });
});

describe('a compose stack whose services take variables from files', () => {
  const compose = () => path.join(folder, 'env.yaml');

  it('gets the contents of the existing files as a secret, and its other inputs unchanged', async () => {
    const inputs = await inputsOf(() => ({ compose: compose(), variables: { IMAGE: 'web:1' } }));
    expect(inputs).toMatchObject({
      envFiles: secret({ 'web.env': 'PASSWORD=hunter2\n' }),
      configs: { site: 'blue\n' },
    });
    expect(JSON.stringify({ ...inputs, envFiles: undefined })).not.toContain('hunter2');
  });

  it('knows the files’ contents in a preview, before an image is built', async () => {
    const image = () => pulumi.unknown as pulumi.Output<string>;
    const inputs = await inputsOf(
      () => ({ compose: compose(), variables: { IMAGE: 'web:1' }, overrides: { web: { image: image() } } }),
      { preview: true },
    );
    expect(inputs.envFiles).toEqual(secret({ 'web.env': 'PASSWORD=hunter2\n' }));
  });

  it('knows its other inputs while the files’ names are unknown', async () => {
    const named = path.join(folder, 'named.yaml');
    const args = (name: pulumi.Output<string>) => () => ({ compose: named, variables: { NAME: name } });
    expect((await inputsOf(args(pulumi.output('web')))).envFiles).toEqual(secret({ 'web.env': 'PASSWORD=hunter2\n' }));
    const later = await inputsOf(args(pulumi.unknown as pulumi.Output<string>), { preview: true });
    expect(later).toMatchObject({ envFiles: UNKNOWN, configs: { site: 'blue\n' } });
  });
});

describe('a compose stack with overrides', () => {
  const override = (image: pulumi.Input<string>) => ({
    compose: folder,
    overrides: { web: { image, replicas: 2, constraints: ['node.role == worker'] } },
  });

  it('gets the overrides, and the logins that the overriding images need', async () => {
    const registries = { 'registry.lan': { username: 'me', password: 'word' } };
    const overridesPlace = 'my settings';
    expect(await inputsOf(() => ({ ...override('registry.lan/web:1'), overridesPlace, registries }))).toMatchObject({
      overridesPlace,
      overrides: { web: { image: 'registry.lan/web:1', replicas: 2, constraints: ['node.role == worker'] } },
      registries: secret({ 'registry.lan': { username: 'me', password: 'word' } }),
    });
  });

  it('knows all but the image before it is built', async () => {
    const inputs = await inputsOf(() => override(pulumi.unknown as pulumi.Output<string>), { preview: true });
    expect(inputs).toMatchObject({
      overrides: { web: { image: UNKNOWN, replicas: 2, constraints: ['node.role == worker'] } },
      configs: { site: 'blue\n' },
    });
  });
});

describe('a compose stack of an object', () => {
  const web = (environment: Record<string, pulumi.Input<string>>): ComposeSpecificationArgs => ({
    services: { web: { image: 'web:1', environment, configs: ['site'], deploy: { replicas: 2 } } },
    configs: { site: { content: 'red' } },
  });

  it('equals the stack of a file with the same content', async () => {
    const { compose, file, ...rest } = await given(() => web({ A: '1', B: pulumi.output('2') }));
    expect({ file, ...rest }).not.toHaveProperty('layers');
    const { model, problems } = parseCompose({ text: JSON.stringify(compose), file: file as string });
    expect(problems).toEqual([]);
    expect(model?.services.web).toMatchObject({ environment: { A: '1', B: '2' }, deploy: { replicas: 2 } });
  });

  it('has its variables replaced, except in the text of an output', async () => {
    const inputs = await given(() => web({ A: '${X}', B: pulumi.output('pa$$word'), C: pulumi.output('${X}') }));
    const { model } = parseCompose({ text: JSON.stringify(inputs.compose), file: '', variables: { X: 'x' } });
    expect(model?.services.web?.environment).toEqual({ A: 'x', B: 'pa$$word', C: '${X}' });
  });

  it('is secret only in the parts that are secret', async () => {
    const { compose } = await given(() => web({ A: pulumi.output('a'), PASSWORD: pulumi.secret('hunter2') }));
    expect(compose).toMatchObject({
      services: { web: { image: 'web:1', environment: { A: 'a', PASSWORD: secret('hunter2') } } },
    });
  });

  it('is known in a preview, except for its unknown parts', async () => {
    const unknown = pulumi.output(pulumi.unknown as string);
    const file = path.relative('.', path.join(folder, 'site'));
    const inputs = await given(() => ({ ...web({ A: unknown }), configs: { site: { file } } }), { preview: true });
    expect(inputs).toMatchObject({
      compose: { services: { web: { image: 'web:1', environment: { A: UNKNOWN } } } },
      configs: { site: 'blue\n' },
    });
  });

  it('reads the files that it refers to from the program’s folder', async () => {
    const file = path.relative('.', path.join(folder, 'site'));
    const inputs = await given(() => ({ ...web({}), configs: { site: { file } } }));
    expect(inputs.configs).toEqual({ site: 'blue\n' });
  });
});
