/** Which variables of `fromEnvironment` a run does without, and what it takes instead. */
import { substitutesFor, unsetOutside } from '../../../command/project/substitutes';
import { pathText } from '../../../config/file/locations';
import { referencesIn } from '../../../config/file/references';
import type { StoredResource } from '../../../core/state/exported';

const passed = { fromEnvironment: 'A' };
const urnOf = (type: string, name: string): string => `urn:pulumi:home::swarm::${type}::${name}`;
const resource = (type: string, name: string, inputs: object, more: object = {}): StoredResource => ({
  urn: urnOf(type, name),
  type,
  inputs,
  ...more,
});

it('--only does without the variables of other stacks, and of images that its stacks don’t run', () => {
  const image = { args: { A: passed } };
  const settings = {
    images: { named: image, chosen: image, other: image },
    stacks: {
      shop: {
        variables: { A: passed },
        images: { I: 'named' },
        services: { web: { image: { fromEnvironment: 'I' } } },
      },
      blog: { variables: { A: passed, B: { fromEnvironment: 'I' } } },
    },
  };
  expect(unsetOutside(['shop'], settings, { I: 'chosen' }).map(({ keys }) => pathText(keys))).toEqual([
    'stacks.blog.variables.A',
    'images.other.args.A',
  ]);
});

it('a variable that is no secret gets no deployed secret', () => {
  const variables = { PLAIN: passed, SECRET: { ...passed, secret: true } };
  const stack = (value: unknown): StoredResource[] => [
    resource('swarm:index:Stack', 'shop', { name: 'shop', variables: { PLAIN: value, SECRET: value } }),
  ];
  const state = { encrypted: stack({ ciphertext: 'v1:a' }), decrypted: stack('hidden') };
  expect(substitutesFor(referencesIn({ stacks: { shop: { variables } } }), state)).toEqual({
    'stacks.shop.variables.PLAIN': null,
    'stacks.shop.variables.SECRET': 'hidden',
  });
});

it('finds the build arguments of copied and of pushed images, but not those of a replaced resource', () => {
  const image = { args: { A: passed } };
  const parent = urnOf('swarm:images:Image', 'pushed');
  const encrypted = [
    resource('swarm:index:NodeImage', 'n1/copied', { args: { A: 'old' } }, { delete: true }),
    resource('swarm:index:NodeImage', 'n1/copied', { args: { A: 'one' } }),
    resource('docker:index/image:Image', 'pushed-arm64', { build: { args: { A: 'two' } } }, { parent }),
  ];
  const unset = referencesIn({ images: { copied: image, pushed: image, added: image } });
  expect(Object.values(substitutesFor(unset, { encrypted, decrypted: [] }))).toEqual(['one', 'two', null]);
});
