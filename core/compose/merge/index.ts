/**
 * Merges compose files as `docker stack deploy -c one -c other` does (docker/cli, cli/compose/loader/merge.go), except
 * where docker loses values:
 * - a later `false` or `0s` replaces the earlier value (docker keeps the earlier one);
 * - ports with different protocols are different ports, and ports without a published number are identified by their
 * target;
 * - the test of a healthcheck is replaced (docker joins the words of both into one command).
 */
import type { YamlValue } from '../yaml/value';
import { OLDER_KEYS } from '../support/deploy';
import type { Source } from '../yaml/source';
import { hostList, portKey, sourceKey, targetKey, expandPortRange } from './entry-keys';
import { without } from './remove';
import {
  append,
  building,
  keyed,
  later,
  logging,
  mapping,
  named,
  pairs,
  plain,
  replacing,
  type Rule,
  whole,
} from './rules';
import { entriesOf, leaf, toDocument, type Tree } from './tree';

/** A parsed compose file. */
export interface Layer {
  source: Source;
  value: YamlValue;
}

/** Merges compose files. Later ones take precedence. */
export function mergeLayers(layers: readonly Layer[]): Layer {
  const trees = layers.map(({ source, value }) => leaf(source, [], value));
  return toDocument(
    trees.reduce((base, over) => file(base, over)),
    layers.map(({ source }) => source),
  );
}

/**
 * Applies the overrides of the environment file, which replace single values of services. If a service gets an image,
 * its `build` is removed.
 */
export function replaceIn(base: Layer, over: Tree): Layer {
  const replace: Rule = (below, above) =>
    replacingOtherForm(replacing)(entriesOf(above)?.has('image') ? without(below, [['build']]) : below, above);
  const tree = mapping({ services: mapping({}, replace) })(leaf(base.source, [], base.value), over);
  return toDocument(tree, [base.source, over.from.source]);
}

/** Merges default environment variables into the services of a compose file. Its own values take precedence. */
export function layBeneath(base: Tree, file: Layer): Layer {
  const environment = pairs(later);
  const rule = mapping({ services: mapping({}, mapping({ environment }, whole)) }, whole);
  return toDocument(rule(base, leaf(file.source, [], file.value)), [file.source]);
}

const wholePairs = pairs(whole);

/** The rule for each key of a service (see rules.ts). Other keys merge mappings, append lists, and replace the rest. */
const service = replacingOtherForm(
  mapping({
    command: whole,
    entrypoint: whole,
    environment: wholePairs,
    labels: wholePairs,
    sysctls: wholePairs,
    ports: keyed(portKey, expandPortRange),
    volumes: keyed(targetKey),
    configs: keyed(sourceKey),
    secrets: keyed(sourceKey),
    networks: named(mapping({ aliases: whole }), null),
    depends_on: named(plain, { condition: 'service_started' }),
    healthcheck: mapping({ test: whole }),
    ulimits: mapping({}, whole),
    extra_hosts: (base, over) => append(hostList(base), hostList(over)),
    dns: append,
    dns_search: append,
    dns_opt: append,
    tmpfs: append,
    env_file: append,
    build: building({ args: wholePairs }),
    logging,
    deploy: mapping({ labels: wholePairs }),
  }),
);

const byName = mapping({}, whole);

const file = mapping(
  { services: mapping({}, service), networks: byName, volumes: byName, configs: byName, secrets: byName },
  whole,
);

/**
 * Extends a rule for the settings that have two forms, such as `scale` and `deploy.replicas`: the form in a later file
 * also removes the other form from the earlier file.
 */
function replacingOtherForm(rule: Rule): Rule {
  return (base, over) => {
    const has = (...keys: string[]): boolean =>
      keys.reduce<Tree | undefined>((tree, key) => tree && entriesOf(tree)?.get(key), over) !== undefined;
    const obsolete = OLDER_KEYS.flatMap(({ older, inDeploy }) => [
      ...(has(older) ? [['deploy', ...inDeploy]] : []),
      ...(has('deploy', ...inDeploy) ? [[older]] : []),
    ]);
    return rule(without(base, obsolete), over);
  };
}
