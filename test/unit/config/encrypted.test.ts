import { encryptedPaths, encryptedProblems } from '../../../config/file/encrypted';
import { environmentIn, parseEnvironmentFile } from '../../../config/file/environment-file';

const pathsIn = (file: string) => encryptedPaths(environmentIn(parseEnvironmentFile(file)));

describe('an encrypted value in an environment file', () => {
  it('is found with its path of keys and indices', () => {
    const file =
      'config:\n  swarm:environment:\n    nodes:\n      - name: a\n        password:\n          secure: v1:abc\n';
    expect(pathsIn(file)).toEqual([['nodes', 0, 'password']]);
  });

  it('is accepted for any password, but not for a host', () => {
    const passwords = ['password', 'privateKeyPassword', 'sudoPassword'].flatMap((key) => [
      ['ssh', key],
      ['nodes', 0, key],
    ]);
    expect(encryptedProblems(passwords)).toEqual([]);
    expect(encryptedProblems([['nodes', 0, 'host']])).toHaveLength(1);
  });

  it('is found among any number of nodes that share their labels by an anchor', () => {
    const nodes = Array.from({ length: 200 }, (_, index) => `      - name: n${index}\n        labels: *zone\n`);
    const first = '      - name: first\n        labels: &zone\n          zone: a\n';
    expect(pathsIn(`config:\n  swarm:environment:\n    nodes:\n${first}${nodes.join('')}`)).toEqual([]);
  });
});
