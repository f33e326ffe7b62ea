/**
 * Finds machines behind one-to-one NAT, as at EC2, Google, Azure and Oracle. Docker encrypts its overlay packets with their UDP
 * checksum, which covers the addresses. A router can't correct it, so the receiver drops every packet (moby issue 37115).
 */
import { canonicalAddress } from '../../ip-addresses';
import { WITHOUT_ENCRYPTION } from '../encryption';
import { chooseAdvertiseAddress, type InterfaceAddress } from './advertise-address';
import { type PreflightFinding } from './machine';

export interface AddressedMachine {
  name: string;
  /** Where SSH reaches it. */
  host: string;
  /** Its advertise address. */
  address: string;
  /** Undefined if they are unknown. */
  addresses?: readonly InterfaceAddress[];
}

/**
 * Returns an error if the machine is behind NAT. Only relevant for a swarm of several machines with encrypted networks.
 */
export function natFindings({ name, host, address, addresses }: AddressedMachine): PreflightFinding[] {
  if (!addresses || addresses.some((own) => own.address === canonicalAddress(address))) return [];
  const choice = chooseAdvertiseAddress(addresses, host);
  return [
    {
      subject: name,
      severity: 'error',
      cause: `none of its interfaces has ${address}, so it is behind NAT`,
      why: 'encrypted networks pass no traffic through NAT',
      fix: `use its private address, as below; nodes without a common private network need a VPN such as WireGuard; ${WITHOUT_ENCRYPTION}`,
      settings: [`host: ${host}`, `address: ${'address' in choice ? choice.address : '<its private address>'}`],
    },
  ];
}
