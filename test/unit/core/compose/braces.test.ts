/** A value arrives in the container unchanged, although swarm expands it as a template. */
import * as pulumi from '@pulumi/pulumi';
import * as fc from 'fast-check';
import { specificationText } from '../../../../components/stacks/specification';
import { asRead, type ComposeFile, parseCompose } from '../../../../core/compose/parse';
import { serviceSpecs } from '../../../../core/compose/swarm-spec';
import { maskOf } from '../../../../core/text/mask';
import { asTemplate } from '../../../../core/text/templates';

const PIECES = [
  '{',
  '{{',
  '}}',
  '$',
  '${A}',
  '"',
  "'",
  '\\',
  '\n',
  '\r\n',
  ' #',
  '%d',
  '=',
  'a',
  '{{.Node.Hostname}}',
  '{{"{{"}}',
  '{{end}}',
];
const values = fc.array(fc.constantFrom(...PIECES), { minLength: 1, maxLength: 8 }).map((pieces) => pieces.join(''));

/** Expands as Go's text/template does, for the only two actions that may occur. @throws Error for any other */
function expand(template: string): string {
  return template.replaceAll(/\{\{(?:"(\{+)"\}\}|(\.Node\.Hostname)\}\})?/g, (_, text?: string, field?: string) => {
    if ((text ?? field) === undefined) throw new Error(`no valid template: ${template}`);
    return text ?? 'node1';
  });
}

function containerOf(text: string, settings: Partial<ComposeFile> = {}) {
  const { model, problems } = parseCompose({ text, file: 'compose.yaml', ...settings });
  if (!model) throw new Error(JSON.stringify(problems));
  return serviceSpecs(model, 'app', { configs: {}, secrets: {} }).web?.TaskTemplate.ContainerSpec;
}

const fileWith = (keys: object, more: object = {}): string =>
  JSON.stringify({ services: { web: { image: 'web:1', ...keys } }, ...more });
const environmentOf = (...given: Parameters<typeof containerOf>): string[] =>
  containerOf(...given)?.Env?.map(expand) ?? [];

it.each([
  ['a variable', { V: '${V}' }],
  ['a variable in a list', ['V=${V}']],
  ['a name without a value', ['V']],
])('any value of %s arrives unchanged', async (_, environment) => {
  const property = fc.property(values, fc.constantFrom('compose' as const, 'raw' as const), (V, envFileFormat) => {
    expect(environmentOf(fileWith({ environment }), { variables: { V }, envFileFormat })).toEqual([`V=${V}`]);
  });
  await fc.assert(property);
});

it('any value of an env_file arrives unchanged', async () => {
  const property = fc.property(values, (value) => {
    const envFiles = asRead({ 'web.env': `V=${JSON.stringify(value).replaceAll('$', '\\$')}\nW=\${V}\n` });
    expect(environmentOf(fileWith({ env_file: 'web.env' }), { envFiles })).toEqual([`V=${value}`, `W=${value}`]);
  });
  await fc.assert(property);
});

it('any value of an output or a secret arrives unchanged', async () => {
  const property = fc.property(values, fc.boolean(), async (value, isSecret) => {
    const V = isSecret ? pulumi.secret(value) : pulumi.output(value);
    const output = specificationText({ services: { web: { image: 'web:1', environment: { V } } } });
    const text = await new Promise<string>((resolve) => void output.apply(resolve));
    expect(environmentOf(text)).toEqual([`V=${value}`]);
  });
  await fc.assert(property);
});

it('any value arrives unchanged beside a template of the compose file', async () => {
  const others = values.filter((value) => !value.includes('.Node'));
  const property = fc.property(others, (V) => {
    const text = fileWith({ environment: { V: '${V}{{.Node.Hostname}}${V}' } });
    expect(environmentOf(text, { variables: { V } })).toEqual([`V=${V}node1${V}`]);
  });
  await fc.assert(property);
});

it.each([
  ['backup.{{ .Extension }}', 'backup.{{"{{"}} .Extension }}'],
  ['{{ .Alert.Service.Name }}', '{{"{{"}} .Alert.Service.Name }}'],
  ['{{ .Task.Slot }}-{{ .Extension }}', '{{ .Task.Slot }}-{{"{{"}} .Extension }}'],
  ['{{if eq .Task.Slot "1"}}a{{else}}b{{end}}', '{{if eq .Task.Slot "1"}}a{{else}}b{{end}}'],
  ['{{index .Service.Labels "${KEY:-a}"}}', '{{index .Service.Labels "a"}}'],
  ['${NODE:-{{.Node.ID}}}', '{{.Node.ID}}'],
])('%s in the compose file is the template %s', (written, template) => {
  expect(containerOf(fileWith({ environment: { V: written } }))?.Env).toEqual([`V=${template}`]);
});

it('only the fields that swarm expands are escaped', () => {
  const keys = { hostname: '${V}', command: ['${V}'], labels: { a: '${V}' }, volumes: ['share:/${V}'] };
  const share = { driver_opts: { type: 'cifs', o: 'password=${V}' }, labels: { a: '${V}' } };
  const escaped = 'a{{"{{"}}b';
  expect(containerOf(fileWith(keys, { volumes: { share } }), { variables: { V: 'a{{b' } })).toMatchObject({
    Hostname: escaped,
    Args: ['a{{b'],
    Labels: { a: 'a{{b' },
    Mounts: [
      {
        Target: `/${escaped}`,
        VolumeOptions: { Labels: { a: escaped }, DriverConfig: { Options: { o: `password=${escaped}` } } },
      },
    ],
  });
});

it('a secret of the model is masked as a container prints it, and as Docker quotes it', () => {
  const secret = 'k9{{Zq81"r';
  const mask = maskOf([asTemplate(secret)]);
  expect(mask(`${secret} ${JSON.stringify(asTemplate(secret))}`)).toBe('[secret] "[secret]"');
});
