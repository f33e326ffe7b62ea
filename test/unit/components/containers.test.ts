import { ContainerGroup, ContainerMachine } from '../../../components/machines';
import { urlsOf } from '../../../components/stacks/stack';
import { record, secret, valueOf } from '../../support/record';

const deploy = (ports: number[]) =>
  record(() => {
    const group = new ContainerGroup('group', { ports, portOffset: 8000 });
    return new ContainerMachine('node1', { group });
  });

describe('a container as a machine', () => {
  it('gets its private host key on standard input only', async () => {
    const { stdin, ...others } = (await deploy([])).get('local:Command node1').inputs;
    expect(stdin).toEqual(secret('node1-private-key'));
    expect(JSON.stringify(others)).not.toContain('private-key');
  });

  it('is reached on 127.0.0.1, at the port that the script prints, with a known host key', async () => {
    const { address, connection } = (await deploy([])).result;
    expect(await valueOf(address)).toBe('172.18.0.10');
    expect(connection.host).toBe('127.0.0.1');
    expect(await valueOf(connection.port)).toBe(22_010);
    expect(await valueOf(connection.hostKey)).toBe('ssh-ed25519 AAAA');
  });

  it('stays as it is when a port is added', async () => {
    const before = await deploy([80]);
    const after = await deploy([80, 443]);
    expect(after.get('local:Command node1')).toEqual(before.get('local:Command node1'));
    expect(after.get('local:Command group-ports').inputs.environment).toMatchObject({
      FORWARDED_PORTS: '8080:80 8443:443',
    });
  });

  it('shares one URL with the other machines, at the forwarded port', async () => {
    const { endpoint: address, openPorts, portOffset } = (await deploy([80])).result;
    const endpoint = { address, openPorts: [...openPorts], portOffset };
    const port = { published: 80, target: 80, protocol: 'tcp', mode: 'ingress' } as const;
    expect(urlsOf({ web: { ports: [port] } }, [endpoint, endpoint])).toEqual({ web: ['http://127.0.0.1:8080/'] });
  });
});
