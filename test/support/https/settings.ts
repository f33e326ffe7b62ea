/** Environments with the key `https`, and the files that they name. These are removed after the tests of the importing file. */
import * as path from 'node:path';
import { stringify } from 'yaml';
import type { ParsedEnvironment } from '../../../config';
import { readEnvironment } from '../../../config/read';
import type { StackModel } from '../../../core/compose/model';
import { parseCompose } from '../../../core/compose/parse';
import { mapValues } from '../../../core/records';
import { makeHome, removeHome } from '../environment-file';
import { certificateFiles } from './recorded-certificates';

const image = 'shop:1';
const COMPOSE = {
  'shop.yaml': {
    services: {
      web: { image, networks: ['back', 'front'], ports: ['8000:8080'] },
      api: { image, networks: ['back'] },
      db: { image, networks: ['back'] },
      migrate: { image, deploy: { mode: 'replicated-job' } },
      agent: { image, networks: ['host'] },
    },
    networks: { front: {}, back: { internal: true }, host: { external: true } },
  },
  'blog.yaml': { services: { web: { image } } },
  'old.yaml': { services: { web: { image, ports: ['80:80'] } } },
  'broken.yaml': { services: { web: { imag: image } } },
};

export const home = makeHome(mapValues(COMPOSE, (content) => stringify(content)));
export const own = certificateFiles(home, 'own');
export const other = certificateFiles(home, 'other');
afterAll(() => {
  removeHome(home);
});

export const stacksOf = (...names: string[]): object =>
  Object.fromEntries(names.map((name) => [name, { compose: path.join(home, `${name}.yaml`) }]));
export const nodesOf = (...names: string[]): object[] =>
  names.map((name, index) => ({ name, role: index === 0 ? 'manager' : 'worker', address: `10.77.0.${11 + index}` }));
export const SHOP = { 'shop.example.org': 'shop_web:8080' };
export const shopWith = (more: object): object => ({
  sites: { 'shop.example.org': { service: 'shop_web:8080', ...more } },
});

export function valueWith(https: object, more: object = {}): object {
  const nodes = nodesOf('node10', 'node2', 'node3', 'node1');
  return {
    machines: { kind: 'uml' },
    nodes,
    stacks: stacksOf('shop', 'blog'),
    https: { sites: SHOP, ...https },
    ...more,
  };
}

export function read(https: object, more: object = {}): ParsedEnvironment {
  return readEnvironment({ name: 'test', file: 'test', value: valueWith(https, more) });
}

export function problemsOf(https: object, more: object = {}): string {
  try {
    read(https, more);
    return '';
  } catch (error) {
    return (error as Error).message;
  }
}

export function modelOf({ stacks }: ParsedEnvironment): StackModel {
  const { files } = stacks.find(({ name }) => name === 'https') ?? {};
  const { model, warnings } = parseCompose({ text: files?.text ?? '', file: '' });
  expect(warnings).toEqual([]);
  return model ?? ({} as StackModel);
}
