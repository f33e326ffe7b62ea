/** How a stack stands in the state: in few values, from which the same is read again. */
import { parseCompose } from '../../../../core/compose/parse';
import { stackEncoding as packing } from '../../../../core/state/stack-encoding';
import { childPath, type PropertyMap, UNKNOWN, type Value } from '../../../../core/state/values';
import { corpus, CORPUS_VARIABLES, corpusEnvFiles } from '../../../support/compose/corpus';

const modelOf = (text: string): PropertyMap => {
  const compose = { text, file: 'compose.yaml', variables: CORPUS_VARIABLES, envFiles: corpusEnvFiles(text) };
  return parseCompose(compose).model as unknown as PropertyMap;
};
const web = (service: PropertyMap): PropertyMap => ({ model: { services: { web: service } } });
const packed = (service: PropertyMap, ...secret: string[][]): Value | undefined => {
  const paths = secret.map((place) => place.reduce(childPath, 'model.services.web'));
  return (packing.encode(web(service), new Set(paths)) as { model: { services: PropertyMap } }).model.services.web;
};

describe('the state of a stack', () => {
  it.each(Object.keys(corpus))('is decoded to the whole model of its compose file: %s', (file) => {
    const properties = { model: modelOf(corpus[file] ?? ''), deployed: { web: { command: ['a', 'b'], user: '5' } } };
    expect(packing.decode(packing.encode(properties, new Set()))).toEqual(properties);
  });

  it.each(Object.keys(corpus))('is read unchanged if an earlier version wrote it: %s', (file) => {
    const properties = { model: modelOf(corpus[file] ?? '') };
    expect(packing.decode(properties)).toEqual(properties);
  });

  it('has one value for each key of a service, for each of its variables, and for each key of its deploy', () => {
    const environment = { A: '1', B: '{"x":2}' };
    const deploy = { replicas: 3, placement: { constraints: ['node.role == worker'] } };
    expect(packed({ image: 'web:1', init: true, environment, deploy, command: ['a', 'b'], dns: [] })).toEqual({
      ...{ image: 'web:1', init: true, environment, command: '["a","b"]' },
      deploy: { replicas: 3, placement: '{"constraints":["node.role == worker"]}' },
    });
  });

  it('keeps secret and unknown parts as separate values', () => {
    const labels = { a: 'x', b: 'y' };
    expect(packed({ labels }, ['labels', 'a'])).toEqual({ labels });
    expect(packed({ labels }, ['labels'])).toEqual({ labels: JSON.stringify(labels) });
    expect(packed({ labels: { ...labels, c: UNKNOWN } })).toEqual({ labels: { ...labels, c: UNKNOWN } });
    expect(packed({ deploy: { labels, replicas: UNKNOWN } }, ['deploy', 'labels', 'a'])).toEqual({
      deploy: { labels, replicas: UNKNOWN },
    });
  });

  it('keeps a text that looks like JSON as text', () => {
    const service = { user: '[1]', hostname: '{', working_dir: '"' };
    expect(packing.decode(web(packed(service) as PropertyMap))).toMatchObject(web(service));
  });

  it('is decoded if parts are missing or unknown', () => {
    expect(packing.decode({ name: 'home' })).toEqual({ name: 'home' });
    const unknown: PropertyMap = { model: { services: { web: UNKNOWN } }, deployed: UNKNOWN };
    expect(packing.decode(packing.encode(unknown, new Set()))).toEqual(unknown);
    expect(packing.decode(packing.encode({ model: UNKNOWN }, new Set()))).toEqual({ model: UNKNOWN });
  });
});
