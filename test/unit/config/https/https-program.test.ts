/** The resources that the key `https` makes or changes. */
import { canBeSecret } from '../../../../config/file/encrypted';
import { deployed, environmentFile, run, shown } from '../../../support/pulumi/program';
import { valueOf } from '../../../support/record';
import { own, valueWith } from '../../../support/https/settings';

describe('the program', () => {
  it('keeps passwords and keys secret, and only these may be encrypted in the file', async () => {
    const shop = {
      service: 'shop_web:8080',
      users: { ann: 'her password' },
      certificateFile: own.certificateFile,
      privateKey: own.privateKey,
    };
    const sites = { 'shop.example.org': shop, 'blog.lan': { service: 'blog_web:80', issuer: 'internal' } };
    const recording = await run('test', valueWith({ sites }), { outputs: deployed });
    const secrets = ['password-1', 'root.crt', 'root.key', 'site-shop.example.org.key'];
    expect(Object.keys((recording.get('Stack https').inputs.secrets as { value: object }).value).sort()).toEqual(
      secrets,
    );
    expect(shown(recording.registrations)).not.toMatch(/her password|PRIVATE KEY/);
    const places = [['users', 'ann'], ['privateKey'], ['service'], ['paths', 'password']];
    expect(places.map((place) => canBeSecret(['https', 'sites', 'a.org', ...place]))).toEqual([
      true,
      true,
      false,
      false,
    ]);
  });

  it('opens the ports in the firewall of the proxies’ hosts only', async () => {
    const value = valueWith({ nodes: ['node2'] }, { hosts: { firewall: { policy: 'drop' } } });
    const { registrations } = await run('test', value, { outputs: deployed });
    const opened = registrations.filter(({ inputs }) =>
      JSON.stringify(inputs).includes('"allow":[{"port":80},{"port":443}]'),
    );
    expect(opened.map(({ id }) => id)).toEqual([expect.stringMatching(/^Host node2/)]);
  });

  it('opens the ports on AWS, as far as publish allows, and lets the balancer use only the proxies', async () => {
    const { machines, nodes } = environmentFile('aws');
    const publish = [{ port: 443, from: ['11.0.0.0/24'] }];
    const value = valueWith(
      { nodes: ['manager2'] },
      { machines: { ...(machines as object), publish, loadBalancer: true }, nodes },
    );
    const { ids, result } = await run('test', value, {
      outputs: (one) => ({ ...deployed(one), dnsName: 'lb.example.org' }),
    });
    const names = (type: string): string[] => ids.filter((id) => id.includes(type)).map((id) => id.split(' ')[1] ?? '');
    expect(names('IngressRule').filter((name) => /publish|balancer/.test(name))).toEqual([
      'aws-load-balancer-443-tcp',
      'aws-load-balancer-80-tcp',
      'aws-publish-443-tcp-11.0.0.0/24',
      'aws-publish-80-tcp-0.0.0.0/0',
    ]);
    expect(names('TargetGroupAttachment')).toEqual(['manager2-443', 'manager2-80']);
    expect(await valueOf((result.access as { https: unknown }).https)).toMatchObject({ addresses: ['lb.example.org'] });
  });
});
