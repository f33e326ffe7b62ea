import { stopOrder } from '../../../operations/power/stop-order';

const registry = { name: 'registry', needs: [], startGroups: [['registry_registry']] };
const shop = {
  name: 'shop',
  needs: ['registry'],
  startGroups: [['shop_database', 'shop_cache'], ['shop_api'], ['shop_page']],
};
const blog = { name: 'blog', needs: ['registry'], startGroups: [['blog_database'], ['blog_page']] };
const ALL = [...shop.startGroups.flat(), ...blog.startGroups.flat(), 'registry_registry'];

describe('the order in which services stop', () => {
  it('ends with the services that all others depend on', () => {
    expect(stopOrder([registry, shop, blog], ALL)).toEqual([
      ['blog_page', 'shop_page'],
      ['blog_database', 'shop_api'],
      ['shop_cache', 'shop_database'],
      ['registry_registry'],
    ]);
  });

  it('leaves out services that are in no stack of the environment, as no run would start them again', () => {
    expect(stopOrder([blog], ['by-hand', 'blog_database', 'blog_page'])).toEqual([['blog_page'], ['blog_database']]);
  });

  it('leaves out services that don’t run', () => {
    expect(stopOrder([shop], ['shop_api'])).toEqual([['shop_api']]);
    expect(stopOrder([], [])).toEqual([]);
  });
});
