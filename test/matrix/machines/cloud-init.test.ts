/** What machines are told at their first boot, given to cloud-init's own code: that of the root in which VirtualBox runs. */
import * as fs from 'node:fs';
import * as aws from '../../../components/machines/aws/machine';
import * as virtualbox from '../../../components/machines/virtualbox/seed';
import { Agreements } from '../../../core/agreements';
import { KeyPairResource } from '../../../provider/resources/key-pair/resource';
import { Run } from '../../../provider/run/run';
import { describeWithVirtualBox } from '../../support/virtualbox';

describeWithVirtualBox('cloud-init', (computer) => {
  const check = (text: string, type = 'cloud-config'): string => {
    fs.writeFileSync(computer.at('told'), text);
    return computer.inspect('cloud-init', 'schema', '--config-file', '/mnt/told', '--schema-type', type);
  };
  const keyPair = async () =>
    (await new KeyPairResource(new Run()).create({ comment: 'node1' }, { urn: '', agreements: new Agreements('') }))
      .outputs;

  it('accepts the user data of a machine on AWS', async () => {
    expect(check(aws.userData(await keyPair()))).toContain('Valid schema');
  });

  it.each(['root', 'ada'])('accepts the user data of a machine on VirtualBox with the login %s', async (user) => {
    const [hostKey, { publicKey: loginKey }] = [await keyPair(), await keyPair()];
    expect(check(virtualbox.userData({ user, loginKey, hostKey }))).toContain('Valid schema');
  });

  it('accepts the network settings of a machine on VirtualBox', () => {
    expect(check(virtualbox.networkConfig('192.168.56.11'), 'network-config')).toContain('Valid schema');
  });

  it('refuses an unknown key, so that the other checks mean something', async () => {
    const misspelt = aws.userData(await keyPair()).replace('ssh_deletekeys', 'ssh_delete_keys');
    expect(() => check(misspelt)).toThrow(/ssh_delete_keys/);
  });
});
