import { BlockList, isIPv4 } from 'node:net';
import { networkInterfaces } from 'node:os';

/** Returns true for an HTTP URL on loopback, or of a VirtualBox machine in a host-only network of this computer. */
export function isOnThisComputer(url: string, interfaces = networkInterfaces()): boolean {
  const [, host = ''] = /^https?:\/\/([\d.]+|localhost|\[::1\])([:/]|$)/.exec(url) ?? [];
  if (!isIPv4(host)) return host === 'localhost' || host === '[::1]';
  const networks = new BlockList();
  networks.addSubnet('127.0.0.0', 8);
  const hostOnly = Object.entries(interfaces).flatMap(([name, own = []]) => (name.startsWith('vboxnet') ? own : []));
  for (const { address, cidr } of hostOnly) {
    if (cidr && isIPv4(address)) networks.addSubnet(address, Number(cidr.split('/')[1]));
  }
  return networks.check(host);
}
