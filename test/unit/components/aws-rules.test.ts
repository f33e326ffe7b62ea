import * as fc from 'fast-check';
import { architectureOf, imageParameter, IMAGES } from '../../../components/machines/aws';
import { subnetOf } from '../../../components/machines/aws/vpc';
import { overlap, parseNetwork } from '../../../core/ip-addresses';

describe('an AWS instance type', () => {
  it.each([
    't4g.small',
    'm7g.large',
    'c7gn.16xlarge',
    'r6gd.metal',
    'im4gn.large',
    'is4gen.large',
    'x2gd.large',
    'a1.large',
  ])('is arm64: %s', (type) => {
    expect(architectureOf(type)).toBe('arm64');
  });

  it.each([
    't3.small',
    'm7i-flex.large',
    'c7a.large',
    'g5.xlarge',
    'g4dn.xlarge',
    'gr6.4xlarge',
    'u-6tb1.metal',
    'p4de.24xlarge',
  ])('is amd64: %s', (type) => {
    expect(architectureOf(type)).toBe('amd64');
  });

  it('decides which image a machine has', () => {
    expect(imageParameter(IMAGES['debian-13'], 't4g.small')).toBe('/aws/service/debian/release/13/latest/arm64');
    expect(imageParameter(IMAGES['debian-13'], 't3.small')).toBe('/aws/service/debian/release/13/latest/amd64');
  });
});

describe('the subnets of a VPC', () => {
  it('are the same whichever other zones there are', () => {
    expect(['a', 'c', 'h'].map((zone) => subnetOf('10.200.0.0/16', zone))).toEqual([
      '10.200.0.0/19',
      '10.200.64.0/19',
      '10.200.224.0/19',
    ]);
  });

  it('are inside their VPC and don’t overlap', async () => {
    const zone = fc.constantFrom('a', 'b', 'c', 'd', 'e', 'f', 'g', 'h');
    await fc.assert(
      fc.property(fc.integer({ min: 16, max: 25 }), zone, zone, (prefix, one, other) => {
        const vpc = `10.0.0.0/${prefix}`;
        const [first, second, whole] = [subnetOf(vpc, one), subnetOf(vpc, other), vpc].map(parseNetwork);
        if (!first || !second || !whole) return false;
        return overlap(first, whole) && first.prefix > whole.prefix && (one === other || !overlap(first, second));
      }),
    );
  });

  it('can’t be derived from a text that is not a network', () => {
    expect(() => subnetOf('10.200.0.0', 'a')).toThrow('10.200.0.0 is not an IPv4 network');
  });
});
