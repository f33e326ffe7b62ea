import { misplacedKeys } from '../../../../config/load';

describe('a key of an environment that stands beside `config`', () => {
  it('is reported, as Pulumi ignores it', () => {
    const file = 'config:\n  swarm:environment:\n    nodes: []\nstacks:\n  web:\n    compose: stacks/web\nimages: {}\n';
    expect(misplacedKeys(file)).toEqual(['images', 'stacks']);
  });

  it('is not reported for Pulumi’s own keys, nor for keys in the right place', () => {
    expect(misplacedKeys('encryptionsalt: v1:a\nconfig:\n  swarm:environment:\n    nodes: []\n')).toEqual([]);
  });
});
