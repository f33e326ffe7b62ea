/** The compose files that add alarm receivers to the visualizer. */
import * as fs from 'node:fs';
import * as path from 'node:path';
import { parse } from 'yaml';
import { loadComposeFiles } from '../../../core/compose/files';
import { parseCompose } from '../../../core/compose/parse';
import { readText } from '../../../core/read-text';

interface Example {
  stacks: { visualizer: { compose: string[]; variables: Record<string, string> } };
}

const guide = fs.readFileSync(path.resolve('stacks/visualizer/visualizer/README.md'), 'utf8');
const { visualizer: example } = (parse(/```yaml\n([^]*?)```/.exec(guide)?.[1] ?? '') as Example).stacks;
const nodes = 'stacks/home/alarms/nodes.yaml';
const IMAGES = { HTTPD_IMAGE: 'httpd:1', VISUALIZER_IMAGE: 'visualizer:1' };

function visualizerOf(compose: string[], variables: Record<string, string> = {}) {
  const loaded = loadComposeFiles(compose, readText);
  if ('failure' in loaded) throw new Error(loaded.failure);
  const { model, problems } = parseCompose({ ...loaded.files, variables: { ...IMAGES, ...variables } });
  expect(problems).toEqual([]);
  const { visualizer: service, 'node-report': nodeReport } = model?.services ?? {};
  return { service, nodeReport, secrets: Object.keys(model?.secrets ?? {}) };
}

it('all receivers are configured by the example in the README', () => {
  const { service, secrets } = visualizerOf(example.compose, example.variables);
  expect(secrets).toEqual(['ntfy-url', 'smtp-password', 'webhook-url']);
  expect(service?.secrets.map(({ target }) => target)).toEqual(secrets);
  expect(service?.environment).toMatchObject({
    VISUALIZER_WEBHOOK_URL_FILE: '/run/secrets/webhook-url',
    VISUALIZER_SMTP_SERVER: 'mail.example.org:587',
    VISUALIZER_ALARM_GRACE: '5m',
  });
  // The visualizer reads each of the variables.
  const settings = fs.readFileSync(path.resolve('stacks/visualizer/visualizer/settings.go'), 'utf8');
  for (const name of Object.keys(service?.environment ?? {}))
    expect(settings).toContain(`"${name.replace(/_FILE$/, '')}"`);
});

it.each(['webhook', 'ntfy'])('%s only needs its secret, also at its former path', (name) => {
  const { service, secrets } = visualizerOf(['stacks/home', `stacks/home/alarms/${name}.yaml`]);
  expect(secrets).toEqual([`${name}-url`]);
  expect(service?.environment.VISUALIZER_ALARM_GRACE).toBe('');
});

it('without a receiver, the service has neither variables nor secrets', () => {
  const { service, secrets } = visualizerOf(['stacks/home']);
  expect([service?.environment, service?.secrets, secrets]).toEqual([{}, [], []]);
});

it('every node reports on itself to the visualizer, and to nobody else', () => {
  const { service, nodeReport } = visualizerOf(['stacks/home', nodes]);
  expect(service?.environment).toEqual({ VISUALIZER_REPORTS: 'tasks.node-report:8080' });
  expect(nodeReport).toMatchObject({ command: ['-report', '/host'], ports: [], deploy: { mode: 'global' } });
  expect(Object.keys(nodeReport?.networks ?? {})).toEqual(['home-net']);
});
