import { keepsEverything } from '../../../../command/deploy/keeps-everything';

const stored = ['shop', 'https--shop-live'].map((name) => ({
  urn: `urn:pulumi:live::shop::swarm:index:Environment$swarm:stacks:ComposeStack$swarm:index:Stack::${name}`,
  type: 'swarm:index:Stack',
  outputs: { name },
}));
const guest = { target: 'infra/staging', stacks: { shop: {} }, https: { sites: { 'shop.test': 'shop_web:80' } } };

it('spares a guest the preview unless a stack or its last site goes', () => {
  expect(keepsEverything(guest, stored)).toBe(true);
  expect(keepsEverything({ ...guest, stacks: { store: {} } }, stored)).toBe(false);
  expect(keepsEverything({ ...guest, https: undefined }, stored)).toBe(false);
});
