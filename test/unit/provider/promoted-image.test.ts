/** What a preview refuses of a promoted image, in any program. */
import { Access } from '../../../operations/access/access';
import { PromotedImageResource } from '../../../provider/resources/promoted-image/resource';
import { Run } from '../../../provider/run/run';
import { StoredState } from '../../../provider/run/stored-state';
import { operation } from '../../support/provider/operation';

const BUILT = `localhost:0/shop-web:${'a'.repeat(16)}`;
const context = operation('swarm:index:PromotedImage', 'shop.web');
const state = new StoredState((stack) =>
  stack === 'qa' ? Promise.resolve([]) : Promise.reject(new Error('no stack')),
);
const resource = new PromotedImageResource(new Run(new Access(), state));

it.each([
  [`${BUILT}-from-qa`, 'qa', []],
  [BUILT, 'qa', ['image']],
  [`${BUILT}-from-test`, 'test', ['from']],
])('%s from %s breaks the rules of %j', (image, from, properties) => {
  const { failures } = resource.check({ image, from }, { urn: context.urn, secretPaths: new Set() });
  expect(failures.map(({ property }) => property)).toEqual(properties);
});

it('an environment needs a file or a state', async () => {
  const preview = (from: string): Promise<void> =>
    resource.warnInPreview({ image: `${BUILT}-from-${from}`, from }, undefined, context);
  await expect(Promise.all([preview('qa'), preview('odroid')])).resolves.toHaveLength(2);
  await expect(preview('qu')).rejects.toThrow('it has neither a file nor a state');
});
