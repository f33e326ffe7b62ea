import { chmodSync, mkdirSync, symlinkSync } from 'node:fs';
import * as path from 'node:path';
import * as fc from 'fast-check';
import { parseWithFiles } from '../../../../../core/compose/files';
import { dataVolumeKey, normalPath } from '../../../../../core/compose/mounted';
import { swarmObjects } from '../../../../../core/compose/objects';
import { type ComposeFile, parseCompose } from '../../../../../core/compose/parse';
import { formatProblem } from '../../../../../core/compose/yaml/source';
import { readSource } from '../../../../../core/read-text';
import { makeHome, PRIVATE_KEY, removeHome } from '../../../../support/environment-file';
import { serviceWith } from '../fixtures/read';

let home: string;

beforeAll(() => {
  home = makeHome({
    'app.ini': 'a = 1',
    'run.sh': '#!/bin/sh',
    '.env': 'PASSWORD=x',
    'site/index.html': 'hello',
    'site/css/a b.css': 'p {}',
    'site/.nojekyll': '',
    'site/tls.pem': PRIVATE_KEY,
    'site/.git/HEAD': 'ref',
    'site/.state/passphrase': 'x',
    'part/compose.yaml': 'services: {part: {image: a, volumes: ["./app.ini:/a:ro", "../store:/s"]}}',
    'part/app.ini': 'b = 2',
    ...Object.fromEntries(Array.from({ length: 201 }, (_, index) => [`many/${index}`, 'x'])),
  });
  chmodSync(path.join(home, 'run.sh'), 0o700);
  mkdirSync(path.join(home, 'linked'));
  symlinkSync('../app.ini', path.join(home, 'linked/out'));
});

afterAll(() => {
  removeHome(home);
});

function parse(volumes: string[], mounts?: ComposeFile['mounts'], more = '') {
  const text = serviceWith(`volumes: ${JSON.stringify(volumes)}`) + more;
  const parsed = parseWithFiles({ text, file: path.join(home, 'compose.yaml'), mounts }, readSource);
  const lines = (found: typeof parsed.warnings) => found.map((one) => formatProblem(one).replace(`${home}/`, ''));
  return { ...parsed, web: parsed.model?.services.web, said: lines([...parsed.problems, ...parsed.warnings]) };
}

describe('a file that is mounted by a relative path', () => {
  it('becomes a config, which can be run if the file can', () => {
    const { model, web, said } = parse(['./app.ini:/etc/app.ini:ro', './run.sh:/run.sh:ro']);
    expect([said, web?.volumes]).toEqual([[], []]);
    expect(web?.configs).toMatchObject([
      { source: 'app.ini', target: '/etc/app.ini', mode: 0o444 },
      { source: 'run.sh', target: '/run.sh', mode: 0o555 },
    ]);
    expect(model?.configs['app.ini']).toMatchObject({ file: 'app.ini' });
  });

  it('becomes a secret if it has variables or a private key, or is called one', () => {
    const volumes = ['.env:/src/.env:ro', './site/tls.pem:/key:ro', './app.ini:/a'];
    const { model } = parse(volumes, { 'app.ini': 'secret' });
    expect([model?.configs, Object.keys(model?.secrets ?? {})]).toEqual([{}, ['.env', 'app.ini', 'site/tls.pem']]);
  });

  it('is warned of if the service may write to it, until it is called content', () => {
    expect(parse(['./app.ini:/a']).said).toEqual([
      expect.stringContaining('volumes[0]: app.ini is read-only in a swarm'),
    ]);
    expect(parse(['./app.ini:/a'], { './app.ini': 'content' }).said).toEqual([]);
  });

  it('leaves a declared config of the same name alone', () => {
    const { model } = parse(['./app.ini:/a:ro'], {}, 'configs: {app.ini: {content: mine}}');
    expect(model?.configs).toMatchObject({ 'app.ini': { content: 'mine' }, './app.ini': { file: 'app.ini' } });
  });
});

describe('a folder that is mounted by a relative path', () => {
  it.each([
    ['./site', 'site is a folder; say under `mounts`'],
    ['./absent', 'absent: no such file; if it is a folder, say under `mounts`'],
    ['~/site', '~/site is in a home folder'],
  ])('needs a line, whether or not it exists: %s', (source, problem) => {
    const { model, said } = parse([`${source}:/a`]);
    expect([model, said]).toEqual([
      undefined,
      [expect.stringContaining(`compose.yaml:4: services.web.volumes[0]: ${problem}`)],
    ]);
  });

  it('is the same volume as data, whether or not it exists', () => {
    for (const name of ['site', 'absent']) {
      const { model, web, referenced } = parse([`./${name}/:/a`, `./x/../${name}:/b:ro`], { [name]: 'data' });
      expect(web?.volumes).toEqual([
        { type: 'volume', source: `folder-${name}`, target: '/a', read_only: false },
        { type: 'volume', source: `folder-${name}`, target: '/b', read_only: true },
      ]);
      expect([Object.keys(model?.volumes ?? {}), referenced.mounted]).toEqual([[`folder-${name}`], {}]);
    }
  });

  it('is left out as source', () => {
    expect(parse(['.:/app', '/app/node_modules'], { '.': 'source' }).web?.volumes).toMatchObject([
      { target: '/app/node_modules' },
    ]);
  });

  it('hides the image’s folder as content, and has each of its files but those of git and the state', () => {
    const { model, web } = parse(['./site:/srv'], { './site': 'content' });
    expect(web?.volumes).toMatchObject([{ type: 'tmpfs', target: '/srv', read_only: true }]);
    expect(web?.configs.map(({ target }) => target)).toEqual(['/srv/.nojekyll', '/srv/css/a b.css', '/srv/index.html']);
    expect(web?.secrets.map(({ target }) => target)).toEqual(['/srv/tls.pem']);
    const contents = { configs: { 'site/css/a b.css': 'a', 'site/index.html': 'b' }, secrets: { 'site/tls.pem': 'c' } };
    const names = [...(model ? swarmObjects(model, 'shop', contents, 'key').values() : [])].map(({ name }) => name);
    expect(names.map((name) => name.slice(0, -13))).toEqual([
      'shop_site-.nojekyll',
      'shop_site-css-a-b.css',
      'shop_site-index.html',
      'shop_site-tls.pem',
    ]);
  });

  it.each([
    ['many', 'more than 200 entries'],
    ['linked', 'out is a link out of the folder'],
    ['absent', 'no such file'],
  ])('is refused as content: %s', (name, problem) => {
    expect(parse([`./${name}:/a`], { [name]: 'content' }).said).toEqual([
      expect.stringContaining(`${name}: ${problem}`),
    ]);
  });

  it.each([
    [['./a', './a/b'], 'a/b is inside a'],
    [['.', './a'], 'a is inside .'],
    [['/srv', '/srv/a'], '/srv/a is inside /srv'],
    [['./a-b', './a/b'], 'would have the name folder-a-b'],
  ])('is refused as data if the volumes would share more or less than the folders: %j', (sources, problem) => {
    const kinds = Object.fromEntries(sources.map((source) => [source, 'data' as const]));
    const volumes = sources.map((source, index) => `${source}:/${index}`);
    expect(parse(volumes, kinds).said).toEqual([expect.stringContaining(problem)]);
  });
});

it('paths in an included file start at its folder', () => {
  const { model } = parse([], { './store': 'data' }, 'include: [part/compose.yaml]');
  expect(model?.services.part).toMatchObject({
    configs: [{ source: 'part/app.ini' }],
    volumes: [{ source: 'folder-store' }],
  });
});

it('an absolute path stays on the nodes, unless it has a line', () => {
  expect(parse(['/srv/a:/a', '/srv/b:/b'], { '/srv/b': 'data' }).web?.volumes).toMatchObject([
    { type: 'bind', source: '/srv/a' },
    { type: 'volume', source: 'folder-srv-b' },
  ]);
});

it('the listings are all that is needed to get the same model without the files', () => {
  const [volumes, mounts] = [['./site:/srv', './run.sh:/r:ro'], { site: 'content' } as const];
  const { model, referenced } = parse(volumes, mounts);
  const text = serviceWith(`volumes: ${JSON.stringify(volumes)}`);
  expect(parseCompose({ text, file: 'c', mounts, ...referenced }).model).toEqual(model);
  const open = parseCompose({ text, file: 'c', mounts, unknown: ['mountedFiles.*'] });
  expect([open.problems, open.dependents(['mountedFiles.*'])]).toEqual([[], [[]]]);
});

it('every spelling of a path gives one valid name for its volume', async () => {
  const parts = fc.array(fc.constantFrom('a', 'é b', '..', '.x', '$', '_'), { minLength: 1, maxLength: 4 });
  await fc.assert(
    fc.property(parts, (names) => {
      const place = names.join('/');
      expect(dataVolumeKey(place)).toMatch(/^folder[\w.-]*$/);
      for (const other of [`./${place}/`, names.join('//'), `x/../${place}`])
        expect([normalPath(other), dataVolumeKey(other)]).toEqual([normalPath(place), dataVolumeKey(place)]);
    }),
    { seed: 43 },
  );
});
