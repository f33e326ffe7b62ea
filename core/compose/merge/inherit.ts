/**
 * Merges as `extends` and `include` do, which only docker compose has. Its rules differ from those of docker stack
 * deploy in `index.ts`: what identifies a port, config or secret; that lists keep no duplicates; and that networks and
 * volumes are merged. Source: Compose specification, 13-merge.md, and `extends` in 05-services.md.
 */
import { fileIn } from '../yaml/source';
import { expandPortRange, hostList, mappedPortKey, targetKey } from './entry-keys';
import { without } from './remove';
import { append, building, later, logging, mapping, named, pairs, plain, type Rule } from './rules';
import { entriesOf, isList, itemsOf, textOf, type Tree } from './tree';

/**
 * Joins two lists. Of the entries with the same key, only the last one stays, at the position of the first.
 * @param unfold splits an entry before keys are compared, as for a range of ports
 */
function distinct(keyOf: (entry: Tree) => string | undefined, unfold = (entry: Tree): Tree[] => [entry]): Rule {
  return (base, over) => {
    const joined = append(base, over);
    if (!isList(joined)) return joined;
    const entries = itemsOf(joined).flatMap(unfold);
    return { from: joined.from, items: [...new Map(entries.map((entry) => [keyOf(entry) ?? entry, entry])).values()] };
  };
}

/** Returns the text of an entry in short syntax, or the first of these keys that it has in long syntax. */
function textOrKey(entry: Tree, ...keys: string[]): string | undefined {
  return textOf(entry) ?? keys.map((key) => textOf(entriesOf(entry)?.get(key))).find((text) => text !== undefined);
}

/** Merges configs or secrets by their path in the container. @param folder where relative targets start */
function filesIn(folder: string): Rule {
  return distinct((entry) => textOrKey(entry, 'target', 'source')?.replace(/^(?!\/)/, folder));
}

function envFileKey(entry: Tree): string | undefined {
  const file = textOrKey(entry, 'path');
  return file && fileIn(entry.from.source.scopeAt(entry.from.path), file);
}

/** Joins `extra_hosts`, in which `db:10.0.0.5` and `db=10.0.0.5` are the same entry. */
const hosts: Rule = (base, over) =>
  distinct((host) => textOf(host)?.replace(/[=:]/, '='))(hostList(base), hostList(over));

/** A service that turns off the healthcheck doesn't inherit its test. */
const healthcheck: Rule = (base, over) => {
  const isOff = textOf(entriesOf(over)?.get('disable')) === 'true';
  return mapping({ test: later })(isOff ? without(base, [['test']]) : base, over);
};

const laterPairs = pairs(later);

/** Merges a service over the one that it extends. */
export const inheritService: Rule = mapping({
  command: later,
  entrypoint: later,
  environment: laterPairs,
  labels: laterPairs,
  sysctls: laterPairs,
  ports: distinct(mappedPortKey, expandPortRange),
  volumes: distinct(targetKey),
  configs: filesIn('/'),
  secrets: filesIn('/run/secrets/'),
  networks: named(plain, null),
  depends_on: named(plain, { condition: 'service_started', required: true }),
  healthcheck,
  ulimits: mapping({}, later),
  extra_hosts: hosts,
  dns: distinct(textOf),
  dns_search: distinct(textOf),
  dns_opt: distinct(textOf),
  tmpfs: distinct((entry) => textOf(entry)?.split(':', 1)[0]),
  env_file: distinct(envFileKey),
  build: building({ args: laterPairs, extra_hosts: hosts }),
  logging,
  deploy: mapping({ labels: laterPairs }),
});

const ipam = mapping({ config: distinct((pool) => textOrKey(pool, 'subnet')) });
const objects = mapping({}, mapping({ labels: laterPairs, ipam }));

/** Merges a compose file over one that it includes. */
export const inheritFile: Rule = mapping(
  { services: mapping({}, inheritService), networks: objects, volumes: objects, configs: objects, secrets: objects },
  later,
);
