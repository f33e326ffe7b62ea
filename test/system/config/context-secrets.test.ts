/** Secrets of a project whose folder is in a build context, as with `build: .`. */
import { execFileSync } from 'node:child_process';
import * as fs from 'node:fs';
import * as os from 'node:os';
import * as path from 'node:path';
import { buffer } from 'node:stream/consumers';
import { dockerfileForPlugin } from '../../../components/images/image';
import { contentTag, readContext, readEntries } from '../../../core/docker/build/build-context';
import { messageOf } from '../../../core/errors';
import { pack } from '../../../operations/images/context';
import { filesOf } from '../../support/docker-plugin/context';
import { PRIVATE_KEY, readYaml } from '../../support/environment-file';

const SECRET = 'open sesame';
let top: string;
let project: string;

/** @param files by their path from the project's folder */
function write(files: Record<string, string>): void {
  for (const [name, text] of Object.entries(files)) {
    fs.mkdirSync(path.dirname(path.join(project, name)), { recursive: true });
    fs.writeFileSync(path.join(project, name), text);
    fs.chmodSync(path.join(project, name), 0o644);
  }
}

const link = (name: string, target: string): void => {
  fs.symlinkSync(target, path.join(project, name));
};
const tagOf = (context: string): string =>
  contentTag({ ...readContext(context, 'Dockerfile'), args: {}, platforms: [] });

beforeEach(() => {
  top = fs.realpathSync(fs.mkdtempSync(path.join(os.tmpdir(), 'application-')));
  project = path.join(top, 'my [swarm]');
  write({ 'Pulumi.yaml': 'name: shop\n', Dockerfile: 'FROM scratch\n', '../Dockerfile': 'FROM scratch\n' });
  jest.spyOn(process, 'cwd').mockReturnValue(project);
});
afterEach(() => {
  fs.rmSync(top, { recursive: true });
});

describe('what runs write', () => {
  const run = (): void => {
    write({
      '.state/passphrase': SECRET,
      '.state/ssh/home/n1/machine.key': SECRET,
      '.state/.pulumi/stacks/shop/home.json': SECRET,
      'Pulumi.home.yaml': `encryptionsalt: ${SECRET}`,
    });
  };
  const ignoring = (file: string, rules: string) => (): void => {
    write({ [file]: rules });
  };

  it.each<[string, string, () => void]>([
    ['the project', '.', () => undefined],
    ['the project, with !.state', '.', ignoring('.dockerignore', '*\n!.state\n!Pulumi.*')],
    ['the project, with an exception for keys', '.', ignoring('.dockerignore', '.state\nPulumi*\n!**/*.key\n')],
    ['the project, with the Dockerfile’s own rules', '.', ignoring('Dockerfile.dockerignore', '!.state/**\r\n')],
    ['the folder above', '..', () => undefined],
    ['the folder above, with another project', '..', ignoring('../other/.state/passphrase', SECRET)],
    ['the project, with a file backend', '.', ignoring('states/.pulumi/stacks/home.json', SECRET)],
    [
      'a link to the project',
      '../link',
      () => {
        link('../link', project);
      },
    ],
    [
      'the project, whose .state is a link',
      '.',
      () => {
        fs.mkdirSync(path.join(project, '#kept'));
        link('.state', '#kept');
      },
    ],
    [
      'the project, with a link to .state, and with the cache',
      '.',
      () => {
        link('link', '.state');
        write({ 'cache/lab/id_ed25519': SECRET });
        jest.replaceProperty(process, 'env', { ...process.env, SWARM_CACHE: path.join(project, 'cache') });
      },
    ],
  ])('is neither hashed nor sent if the context is %s', async (name, place, prepare) => {
    const context = `${project}/${place}`;
    write({ 'Pulumi.home.yaml': '' });
    prepare();
    const [tag, dockerfile] = [tagOf(context), dockerfileForPlugin(context, 'Dockerfile')];
    run();
    expect([tagOf(context), dockerfileForPlugin(context, 'Dockerfile')]).toEqual([tag, dockerfile]);

    const archive = await buffer(pack(context, [...readEntries(context, 'Dockerfile').keys()]));
    const sentToNodes = execFileSync('tar', ['-xzOf', '-'], { input: archive, encoding: 'utf8' });
    const byPlugin = filesOf({ context, dockerfile: path.resolve(project, dockerfile) });
    const files = byPlugin.paths
      .map((one) => path.join(byPlugin.folder, one))
      .filter((one) => fs.lstatSync(one).isFile());
    const sentByPlugin = files.map((one) => fs.readFileSync(one, 'utf8')).join('');
    // One case ignores the Dockerfile, which then goes to the nodes beside the archive.
    expect(sentToNodes).toContain(name === 'the project, with !.state' ? 'name: shop' : 'FROM scratch');
    expect(sentByPlugin).toContain('FROM scratch');
    expect(sentToNodes + sentByPlugin).not.toContain(SECRET);
    expect([byPlugin.dockerfile, byPlugin.paths.filter((one) => one.includes('.state'))]).toEqual(['Dockerfile', []]);
  });

  it('is ignored for the plugin by two patterns, as its matcher lets `!.state/**` outdo a later `.state`', () => {
    write({ '.dockerignore': '*\n!.state/**' });
    const rules = fs.readFileSync(
      path.join(project, `${dockerfileForPlugin(project, 'Dockerfile')}.dockerignore`),
      'utf8',
    );
    expect(rules).toBe('*\n!.state/**\n.state\n.state/**\n');
  });

  it('can’t be the context', () => {
    write({ '.state/Dockerfile': 'FROM scratch\n' });
    expect(() => tagOf(path.join(project, '.state'))).toThrow('is the folder of the state');
  });

  it('changes neither the tag nor the inputs of other contexts, nor those of a project that ignores it', () => {
    run();
    write({ 'app/Dockerfile': 'FROM scratch\n', 'app/.state/own': 'own', '.dockerignore': '.state\nPulumi.*\napp\n' });
    const contexts = [path.join(project, 'app'), project];
    // As 2900862 made them.
    expect(contexts.map(tagOf)).toEqual(['f407e4fcebae6431', '15ce59ab24282b56']);
    for (const context of contexts) expect(dockerfileForPlugin(context, 'Dockerfile')).toBe(`${context}/Dockerfile`);
  });
});

describe('files with secrets of the environment', () => {
  const COMPOSE = `services:
  web: { build: ., env_file: [web.env, { path: absent.env, required: false }], secrets: [password] }
  worker: { build: { context: ., args: { ROLE: worker } } }
secrets: { password: { file: secrets/db password } }`;
  const refusals = (variablesFrom = "'HOME/.env'"): string[] => {
    const settings = `machines: { kind: existing }
ssh: { privateKeyFile: 'HOME/keys/deploy' }
nodes: [{ name: n1, role: manager, address: 192.168.1.1 }]
build: { registry: registry.lan:5000, platforms: { linux/amd64: n1 } }
stacks: { shop: { compose: 'HOME/compose.yaml', variablesFrom: ${variablesFrom} } }`;
    try {
      readYaml(settings, project);
      return [];
    } catch (error) {
      return [messageOf(error)];
    }
  };
  const refusedFiles = (variablesFrom?: string): string[] =>
    [
      ...refusals(variablesFrom)
        .join()
        .matchAll(/^ {4}(\S.*)$/gm),
    ].map(([, line = '']) => line);

  beforeEach(() => {
    write({
      'compose.yaml': COMPOSE,
      Dockerfile: 'FROM scratch\nCOPY . /www\n',
      '.env': 'A=1',
      'web.env': 'B=2',
      'secrets/db password': SECRET,
      'keys/deploy': PRIVATE_KEY,
      'keys/passphrase': SECRET,
      '.state/passphrase': SECRET,
    });
    jest.replaceProperty(process, 'env', { ...process.env, PULUMI_CONFIG_PASSPHRASE_FILE: 'keys/passphrase' });
  });

  it('get one refusal for all images, with the lines that end it', () => {
    const lines = ['.env', 'keys/deploy', 'keys/passphrase', 'secrets/db password', 'web.env'];
    expect(refusals()).toEqual([
      [
        'image shop.web, shop.worker: its build would get files with secrets',
        '  fix: add to the end of .dockerignore:',
        ...lines.map((line) => `    ${line}`),
        '       if an image was built with them, change those secrets; if it needs a file, write its line as !.env',
      ].join('\n'),
    ]);
    write({ '.dockerignore': lines.join('\r\n') });
    expect(refusals()).toEqual([]);
  });

  it('include every .env file that no setting names, but for those of npm packages', () => {
    write({
      '.dockerignore': 'keys\nsecrets\nweb.env',
      'api/.env': 'A=1',
      'node_modules/psl/.env': '',
      'py/.env/bin': '',
    });
    expect(refusedFiles('[]')).toEqual(['.env', 'api/.env']);
  });

  it.each([
    ['COPY app/ /app', []],
    ['COPY --from=other / /', []],
    ['COPY ./ /app', ['.env', 'secrets/db password', 'web.env']],
    ['ARG FOLDER\nCOPY $FOLDER /app', ['.env', 'secrets/db password', 'web.env']],
    ['ADD ["./secrets/", "/run/"]', ['secrets/db password']],
    ['COPY --chown=1 package.json /*.env /app/', ['.env', 'web.env']],
  ])('count as far as the Dockerfile copies them: %j', (instruction, files) => {
    write({ Dockerfile: `FROM scratch\n${instruction}\n`, '.dockerignore': 'keys' });
    expect(refusedFiles()).toEqual(files);
  });

  it('count as keys even if nothing copies them, as the builder would get them', () => {
    write({ Dockerfile: 'FROM scratch\n' });
    expect(refusedFiles()).toEqual(['keys/deploy', 'keys/passphrase']);
  });

  it.each([
    ['!.env', ['secrets/db password']],
    ['!**/.env\n!secrets/db password', []],
    ['!secrets\n!.e*', ['.env', 'secrets/db password']],
  ])('are allowed by an exception with their own name: %j', (rules, files) => {
    write({ '.dockerignore': `keys\nweb.env\n${rules}` });
    expect(refusedFiles()).toEqual(files);
  });

  it('are named where a link leads, for the ignore file that counts', () => {
    write({ 'Dockerfile.dockerignore': '.env\nkeys\nsecrets\n', '../outside.env': 'B=2', 'private/a.env': 'A=1' });
    for (const [name, target] of Object.entries({ 'web.env': '../outside.env', '.env': 'private/a.env' })) {
      fs.rmSync(path.join(project, name));
      link(name, target);
    }
    expect([refusals().join(), refusedFiles()]).toEqual([
      expect.stringContaining('Dockerfile.dockerignore:'),
      ['private/a.env'],
    ]);
  });
});
