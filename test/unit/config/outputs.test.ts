/** Host names and firewall sources that are outputs of other resources. */
import * as pulumi from '@pulumi/pulumi';
import { SwarmMocks } from '../../../environment/testing/exports';
import { findOutputs } from '../../../config/stand-ins';
import { messageOf } from '../../../core/errors';
import { Environment, type EnvironmentArgs } from '../../../environment';
import { exposureLines } from '../../../provider/resources/stack/ports';
import { UNKNOWN as UNKNOWN_INPUT } from '../../../core/state/values';
import { own, problemsOf, valueWith } from '../../support/https/settings';
import { deployed, environmentFile } from '../../support/pulumi/program';
import { record, type Recording, UNKNOWN, valueOf } from '../../support/record';

/** Outputs have to be created inside the program. */
type Given = () => unknown;

const unknown: Given = () => pulumi.output(pulumi.unknown);
const known =
  (text: string): Given =>
  () =>
    pulumi.output(text);

function environmentWith(https: object, more: object = {}): Environment {
  return new Environment('test', valueWith(https, more) as EnvironmentArgs, { namePrefix: '' });
}

/** An output that fails would leave the mocks waiting, so test/provider/output-settings.test.ts has the failing runs. */
async function valueProblems(settings: object): Promise<string> {
  const program = async (): Promise<unknown> => {
    const { ofSites, ofFirewall } = findOutputs(settings, ({ path, message }) => new Error(`${path}: ${message}`));
    return Promise.all([...ofSites, ...ofFirewall].map(({ value }) => valueOf(value)));
  };
  return new SwarmMocks().run(program).then(() => '', messageOf);
}

describe('the host of a site', () => {
  const run = (host: Given, site: object = {}, preview = false): Promise<Recording<Environment>> => {
    const sites = (): object => ({
      'blog.example.org': 'blog_web:80',
      shop: { host: host(), service: 'shop_web:8080', ...site },
    });
    return record(() => environmentWith({ sites: sites() }), { preview, outputs: deployed });
  };

  it.each(['shop.example.org', '*.example.org'])(
    'gives the same stacks as an output and as the text %s',
    async (name) => {
      const plain = await run(() => name, { issuer: 'internal' });
      const resolved = await run(known(name), { issuer: 'internal' });
      for (const id of ['Stack https', 'Stack shop']) expect(resolved.get(id).inputs).toEqual(plain.get(id).inputs);
      expect(await valueOf(resolved.result.endpoints)).toMatchObject({
        shop: { web: expect.arrayContaining([`https://${name}/`]) as unknown },
      });
    },
  );

  it('leaves the routes in a preview that doesn’t know it', async () => {
    const recording = await run(unknown, {}, true);
    expect(recording.get('Stack https').inputs.compose).toContain('route.[unknown:shop]/": "shop_web:8080"');
    expect(recording.get('Stack shop').inputs.sites).toEqual({ web: [UNKNOWN] });
    expect(recording.get('Stack blog').inputs.sites).toEqual({ web: ['https://blog.example.org/'] });
    await expect(run(unknown, { service: 'shop_wbe:80' }, true)).rejects.toThrow('there is no service shop_wbe');
  });

  it('doesn’t change the names of the site’s files', async () => {
    const { certificateFile, privateKey } = own;
    const recording = await run(known('shop.example.org'), { certificateFile, privateKey });
    expect(recording.get('Stack https').inputs.compose).toContain('"site-shop.key"');
  });

  it.each([
    ['shop.lan', '["shop"]: Let’s Encrypt doesn’t certify the private name shop.lan'],
    ['blog.example.org', '["shop"]: blog.example.org is a name of blog.example.org already'],
  ])('follows the rules for names: %s', (host, message) => {
    const sites = { 'blog.example.org': 'blog_web:80', shop: { host, service: 'shop_web:8080' } };
    expect(problemsOf({ sites })).toContain(message);
  });

  it.each<[Given, string]>([
    [known('https://shop.example.org'), '["shop"].host: must be a domain'],
    [() => pulumi.output(undefined), '["shop"].host: must be a domain'],
    [() => pulumi.secret('shop.example.org'), '["shop"].host: is a secret output'],
  ])('is checked once it is known (%#)', async (host, message) => {
    expect(await valueProblems({ https: { sites: { shop: { host: host() } } } })).toContain(message);
  });
});

describe('a source of the firewall', () => {
  const run = (source: Given, more: object = {}, preview = false): Promise<Recording<Environment>> => {
    const hosts = (): object => ({ firewall: { publishedPorts: 'closed', allow: [{ port: 8000, from: [source()] }] } });
    return record(() => environmentWith({}, { hosts: hosts(), ...more }), { preview, outputs: deployed });
  };
  const aws = (publish: object[] = []): object => {
    const { machines, nodes } = environmentFile('aws');
    return { machines: { ...(machines as object), publish }, nodes };
  };

  it('gives the same rules as an output and as text', async () => {
    const plain = await run(() => '203.0.113.7');
    const resolved = await run(known('203.0.113.7'));
    for (const { id, inputs } of plain.registrations) expect(resolved.get(id).inputs).toEqual(inputs);
  });

  it('counts as limited while it is unknown', async () => {
    const { inputs } = (await run(unknown, {}, true)).get('PortFilter node1');
    expect(inputs).toMatchObject({ rules: { allow: [{ port: 8000, from: [UNKNOWN] }, { port: 80 }, { port: 443 }] } });
    const model = { services: { db: { ports: [{ published: 8000, target: 80, protocol: 'tcp', mode: 'ingress' }] } } };
    const portRules = { policy: 'open', allow: [{ port: 8000, from: [UNKNOWN_INPUT] }] };
    expect(exposureLines(undefined, { name: 'shop', model, portRules } as never, new Set())).toEqual([]);
  });

  it.each([
    ['office', 'allow[0].from[0]: must be an address'],
    ['0.0.0.0/0', 'write 0.0.0.0/0 as plain text'],
    ['2001:db8::1', 'is an IPv6 address'],
  ])('is refused with the value %s', async (value, message) => {
    const hosts = { firewall: { allow: [{ from: [pulumi.output(value)] }] } };
    expect(await valueProblems({ hosts, machines: { kind: 'aws' } })).toContain(message);
  });

  it('reaches the security groups on AWS', async () => {
    const { registrations } = await run(known('203.0.113.7'), aws());
    const rules = registrations.filter(({ inputs }) => inputs.fromPort === 8000);
    expect(rules).toMatchObject([
      { id: expect.stringContaining('publish-8000-tcp-output-1') as unknown, inputs: { cidrIpv4: '203.0.113.7/32' } },
    ]);
    expect(JSON.stringify(registrations)).not.toContain('[unknown:');
  });

  it('is refused on AWS if publish limits the port too', async () => {
    const limited = aws([{ port: 8000, from: ['11.0.0.0/24'] }]);
    await expect(run(unknown, limited, true)).rejects.toThrow('machines.publish: limits port 8000/tcp');
  });
});
