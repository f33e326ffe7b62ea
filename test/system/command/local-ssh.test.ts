import { withoutAliases } from '../../../command/deploy/summary/endpoints';
import { withSshConfig } from '../../support/hosts/ssh-config';

describe('the URLs of a summary', () => {
  const config = withSshConfig();

  it('have the hosts that aliases stand for, if ssh is the client', async () => {
    config.write('Host alpha gamma\nHostName a.example.org\nHost beta\nHostName 2001:db8::2');
    const connections = [
      { host: 'alpha', client: 'openssh' },
      { host: 'beta', client: 'openssh' },
      { host: 'gamma' },
    ] as const;
    const endpoints = { home: { web: ['http://alpha/alpha', 'https://beta:8443/', 'http://gamma/'] } };
    expect(await withoutAliases(endpoints, connections)).toEqual({
      home: { web: ['http://a.example.org/alpha', 'https://[2001:db8::2]:8443/', 'http://gamma/'] },
    });
  });
});
