/** Public images that the project names, and the tags that earlier versions named. */
import { readFileSync } from 'node:fs';
import * as path from 'node:path';
import { makeHome, PRIVATE_KEY, readYaml, removeHome } from '../../../support/environment-file';
import { projectRoot } from '../../../support/plugin';
import { filesIn } from '../../../support/project-files';

/** Before adding one, look it up in library/ of docker-library/official-images. Prefer a tag without a version. */
const MAINTAINED = [
  'alpine:3',
  'busybox:1.37',
  'caddy:2.11',
  'golang:1-alpine',
  'mariadb:11',
  'nginx:stable',
  'nginx:stable-alpine',
  'node:22',
  'postgres:17',
  'redis:7.4',
  'registry:3',
  'wordpress:apache',
];

it('stacks, examples, the manual and init name official images by maintained tags only', () => {
  const places = /^(README\.md$|Pulumi\.|(command|config\/schema|docs|examples|stacks)\/)/;
  const files = filesIn('.').filter((file) => places.test(file) && !file.endsWith('_test.go'));
  const names = MAINTAINED.map((image) => image.replace(/:.*/, '')).join('|');
  const pattern = new RegExp(
    `(?:library/|image: '?|"image": "|FROM (?:--\\S+ )?|default\\(')((?:${names}):[\\w.-]+)`,
    'g',
  );
  const named = files.flatMap((file) => {
    const text = readFileSync(path.join(projectRoot, file), 'utf8');
    return [...text.matchAll(pattern)].map(([, image]) => image);
  });
  expect([...new Set(named)].sort()).toEqual(MAINTAINED);
});

describe('a project of an earlier version', () => {
  let home: string;
  beforeAll(() => {
    home = makeHome({
      key: PRIVATE_KEY,
      'old/Dockerfile': 'ARG BASE=docker.io/library/wordpress:6-php8.4-apache\r\nFROM ${BASE}\r\n',
      'web.yaml': 'services: { web: { image: nginx:1.29-alpine }, admin: { image: nginx:1.29-alpine } }',
    });
  });
  afterAll(() => {
    removeHome(home);
  });
  const warnings = (yaml: string): string[] => {
    const machines = `machines: { kind: existing }
ssh: { privateKeyFile: HOME/key }
nodes: [{ name: n1, role: manager, address: 192.168.1.1 }]`;
    return readYaml(`${machines}\n${yaml}`, home).warnings;
  };

  it('is told where to change the base of its WordPress', () => {
    expect(warnings('images: { wordpress: { context: HOME/old } }')).toEqual([
      expect.stringMatching(/^image wordpress: .* taken over .*\n.*use wordpress:apache in .*old\/Dockerfile; see/),
    ]);
    const withBase = (base: string) => warnings(`images: { wp: { context: HOME/old, args: { BASE: '${base}' } } }`);
    expect(withBase('wordpress:6.8.3-php8.4-apache')).toEqual([expect.stringContaining('in its args')]);
    expect(withBase('wordpress:apache')).toEqual([]);
  });

  it('is told once of the web server that init wrote', () => {
    expect(warnings('stacks: { web: { compose: HOME/web.yaml } }')).toEqual([
      'the image nginx:1.29-alpine gets no more security fixes\n  fix: use nginx:stable-alpine in the compose file',
    ]);
  });
});
