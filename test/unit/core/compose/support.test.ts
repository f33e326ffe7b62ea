import { parseCompose } from '../../../../core/compose/parse';
import { SUPPORT } from '../../../../core/compose/support/levels';
import { formatProblem } from '../../../../core/compose/yaml/source';
import { problemsOf, serviceWith } from './fixtures/read';
import { SPECIFICATION } from './fixtures/specification';

const warningsOf = (text: string): string[] => parseCompose({ text, file: 'compose.yaml' }).warnings.map(formatProblem);

describe('the support table', () => {
  it.each(Object.entries(SPECIFICATION))(
    'has every key that the Compose specification has under "%s"',
    (level, keys) => {
      const missing = keys.split(' ').filter((key) => !Object.hasOwn(SUPPORT[level] ?? {}, key));
      expect(missing).toEqual([]);
    },
  );

  it('has no level that the specification does not have', () => {
    expect(Object.keys(SUPPORT).filter((level) => !(level in SPECIFICATION))).toEqual([]);
  });

  it('is used by the reader on every level, so a key that isn’t in it is unknown there', () => {
    const unasked = Object.keys(SUPPORT).filter(
      (level) =>
        !problemsOf(fileWith(`${level}.nonsense_key`))
          .join('\n')
          .includes('nonsense_key: unknown key'),
    );
    expect(unasked).toEqual([]);
  });
});

/** A file that has a mapping with that path's last key at each place that the path leads to. */
function fileWith(path: string): string {
  const steps = path.split('.').filter((step) => step !== '');
  const value = steps.reduceRight<unknown>((inner, step) => {
    const named = { [step === '<name>' ? 'x' : step.replace('[]', '')]: step.endsWith('[]') ? [inner] : inner };
    // What a mount has besides depends on its type.
    return /^(bind|tmpfs|volume)$/.test(step) ? { type: step, target: '/x', ...named } : named;
  }, 'x');
  return JSON.stringify(value);
}

describe('a harmless key that swarm ignores', () => {
  it('is a warning with file, line and reason, not an error', () => {
    const text = serviceWith('attach: false');
    expect(problemsOf(text)).toEqual([]);
    expect(warningsOf(text)).toEqual(['compose.yaml:4: services.web.attach: only for docker compose up']);
  });

  it.each([
    ['attach: false', 'attach'],
    ['environment: ["DEBUG = 1"]', 'environment[0]'],
    ['labels: ["traefik.enable = true"]', 'labels[0]'],
    ['deploy: {placement: {preferences: [{spread: node.id}]}}', 'deploy.placement.preferences[0].spread'],
    ['deploy: {placement: {preferences: [{spread: "node.labels.a==b"}]}}', 'deploy.placement.preferences[0].spread'],
    ['volumes: ["/srv:/srv:Z"]', 'volumes[0]'],
    ['develop: {watch: []}', 'develop'],
    ['pull_policy: always', 'pull_policy'],
    ['ports: [{target: 80, name: http}]', 'ports[0].name'],
    ['volumes: ["/a:/a:cached"]', 'volumes[0]'],
    [
      'volumes: [{type: bind, source: /a, target: /a, bind: {create_host_path: true}}]',
      'volumes[0].bind.create_host_path',
    ],
  ])('is warned of with its path: %s', (line, path) => {
    expect(problemsOf(serviceWith(line))).toEqual([]);
    expect(warningsOf(serviceWith(line))).toEqual([
      expect.stringMatching(`^compose.yaml:4: services.web.${path.replace(/[[\]]/g, '\\$&')}: `),
    ]);
  });

  it('can be restart, if deploy has a restart policy too', () => {
    const text = serviceWith('restart: always', 'deploy: {restart_policy: {condition: on-failure}}');
    expect(parseCompose({ text, file: 'a' }).model?.services.web?.deploy.restart_policy).toEqual({
      condition: 'on-failure',
    });
    expect(warningsOf(text)).toEqual([expect.stringContaining('services.web.restart: has no effect')]);
  });

  it.each([
    [440, ['compose.yaml:4: services.web.secrets[0].mode: 440 is a decimal number, so the mode is 0670; write 0440']],
    [400, ['compose.yaml:4: services.web.secrets[0].mode: 400 is a decimal number, so the mode is 0620; write 0400']],
    ['0440', []],
    ['"440"', []],
    // As docker stack config prints 0440 and 0400.
    [288, []],
    [256, []],
  ])('does not include the file mode %s, which is warned of only if it was meant to be octal', (mode, lines) => {
    const text = `${serviceWith(`secrets: [{source: key, mode: ${mode}}]`)}secrets: {key: {external: true}}\n`;
    expect(warningsOf(text)).toEqual(lines);
  });

  it('is warned of even if the file has errors too', () => {
    const text = serviceWith('attach: false', 'privileged: true');
    expect(problemsOf(text)).toHaveLength(1);
    expect(warningsOf(text)).toHaveLength(1);
  });

  it('does not include a link with an alias, which is refused', () => {
    expect(problemsOf(serviceWith('links: ["db:database"]'))).toEqual([
      'compose.yaml:4: services.web.links[0]: swarm ignores links, so the name database does not exist; add it as an alias of db under networks',
    ]);
    expect(problemsOf(serviceWith('links: ["db:db"]'))).toEqual([]);
  });
});

it('a file with only honoured keys gets no warning', () => {
  expect(
    warningsOf(serviceWith('restart: always', 'tmpfs: /tmp', 'scale: 2', 'expose: [80]', 'links: [web]', 'x-note: y')),
  ).toEqual([]);
});
