import { isMostOfTheWorld, isNetwork } from '../../../config/networks';

describe('a network in an environment file', () => {
  it.each(['203.0.113.0/24', '203.0.113.7/32', '0.0.0.0/0', '::/0', '2001:db8::/32'])('can be %s', (text) => {
    expect(isNetwork(text)).toBe(true);
  });

  it.each(['203.0.113.7', '203.0.113.7/24', '2001:db8::', '2001:db8::/129', 'fe80::%eth0/10', 'all', '/24'])(
    'can not be %s',
    (text) => {
      expect(isNetwork(text)).toBe(false);
    },
  );

  it('counts as most of the world if its prefix is very short', () => {
    const wide = ['0.0.0.0/0', '0.0.0.0/1', '128.0.0.0/1', '8.0.0.0/7', '::/0', '2000::/3'];
    const narrow = ['10.0.0.0/8', '203.0.113.0/24', '2001:db8::/32', 'fd00::/16'];
    expect([...wide, ...narrow].filter(isMostOfTheWorld)).toEqual(wide);
  });
});
