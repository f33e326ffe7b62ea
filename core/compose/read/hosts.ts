import { type Cursor, present } from '../yaml/cursor';

/** Reads `extra_hosts`, a mapping or a list with : or =, as a sorted list of `name:address`. */
export function readHosts(hosts: Cursor): string[] {
  const pairs = Array.isArray(hosts.value)
    ? hosts.items().map((item) => {
        const pair = /^([^:=]+)[:=](.+)$/.exec(item.text() ?? '')?.slice(1);
        return item.checked(pair, `${item.quoted} is not name:address`);
      })
    : hosts.entries().map(([name, address]) => [name, address.text() ?? '']);
  return present(pairs)
    .map(([name = '', address = '']) => `${name}:${address.replace(/^\[(.*)\]$/, '$1')}`)
    .sort();
}
