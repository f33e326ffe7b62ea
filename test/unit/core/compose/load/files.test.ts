/** Where the compose files of a stack are found. */
import * as path from 'node:path';
import { besideCompose, loadComposeFiles } from '../../../../../core/compose/files';
import { type Read, readText } from '../../../../../core/read-text';

/** Files of these names, each with its own name for a text; and the folders that they are in. */
function disk(...files: string[]): (file: string) => Read {
  const folders = files.map((file) => path.dirname(file));
  return (file) => {
    if (files.includes(file)) return { text: file };
    if (folders.includes(path.normalize(`${file}/.`).replace(/\/$/, '')))
      return { failure: 'a folder, not a file', kind: 'folder' };
    return { failure: 'no such file', kind: 'missing' };
  };
}

const load = (places: string | string[], ...files: string[]) => loadComposeFiles(places, disk(...files));

it('a path to a compose file loads that file', () => {
  expect(load('stacks/home/web.yaml', 'stacks/home/web.yaml')).toEqual({
    files: { text: 'stacks/home/web.yaml', file: 'stacks/home/web.yaml', layers: [] },
  });
});

it.each<[string[], string]>([
  [['compose.yaml', 'compose.yml', 'docker-compose.yml'], 'compose.yaml'],
  [['docker-compose.yaml', 'docker-compose.yml', 'compose.yml'], 'compose.yml'],
  [['docker-compose.yaml', 'docker-compose.yml'], 'docker-compose.yml'],
  [['docker-compose.yaml'], 'docker-compose.yaml'],
])('a folder with %j loads %s', (names, taken) => {
  const files = names.map((name) => `stacks/home/${name}`);
  for (const folder of ['stacks/home', 'stacks/home/']) {
    expect(load(folder, ...files)).toMatchObject({ files: { file: `stacks/home/${taken}` } });
  }
});

it('a folder loads one compose file, and lists others in it that differ', () => {
  const files = ['home/compose.yaml', 'home/compose.yml'];
  expect(load('home', ...files)).toMatchObject({ passedOver: ['home/compose.yml'] });
  const read = disk(...files);
  const alike = (file: string): Read => ('text' in read(file) ? { text: 'the same' } : read(file));
  expect(loadComposeFiles('home', alike)).not.toHaveProperty('passedOver');
});

it('a list of compose files and folders is layered in its order', () => {
  const files = ['stacks/home/compose.yaml', 'more.yaml', 'last.yaml'];
  expect(load(['stacks/home', 'more.yaml', 'last.yaml'], ...files)).toEqual({
    files: {
      text: 'stacks/home/compose.yaml',
      file: 'stacks/home/compose.yaml',
      layers: [
        { text: 'more.yaml', file: 'more.yaml' },
        { text: 'last.yaml', file: 'last.yaml' },
      ],
    },
  });
});

it('a missing compose file is reported by its name', () => {
  expect(load(['a.yaml', 'b.yaml'], 'a.yaml')).toEqual({ failure: 'b.yaml: no such file' });
  expect(load('stacks/home', 'stacks/home/readme.md')).toEqual({
    failure:
      'stacks/home: the folder contains none of compose.yaml, compose.yml, docker-compose.yml, docker-compose.yaml',
  });
});

it('an unreadable compose file is an error, and is not skipped', () => {
  const read = disk('home/compose.yml');
  const denied = (file: string): Read =>
    file === 'home/compose.yaml' ? { failure: 'not readable by this user' } : read(file);
  expect(loadComposeFiles('home', denied)).toEqual({ failure: 'home/compose.yaml: not readable by this user' });
});

it('compose files are read from the real disk', () => {
  const root = path.resolve(__dirname, '../../../../..');
  expect(loadComposeFiles(path.join(root, 'stacks/home'), readText)).toMatchObject({
    files: { file: path.join(root, 'stacks/home/compose.yaml'), layers: [] },
  });
  expect(readText(path.join(root, 'README.md/x'))).toEqual({ failure: 'no such file', kind: 'missing' });
});

it('files that compose files name are found beside the first compose file', () => {
  expect(besideCompose({ file: 'stacks/home/compose.yaml' }, './site.conf')).toBe(
    path.resolve('stacks/home/site.conf'),
  );
  expect(besideCompose({ file: 'stacks/home/compose.yaml' }, '/etc/site.conf')).toBe('/etc/site.conf');
  expect(besideCompose({ file: '' }, 'site.conf')).toBe(path.resolve('site.conf'));
});
