/** Exports of `pulumi-swarm/components/resources`: the resources of the provider, and the types of their arguments. */
export type * from './arguments';
export { Backup } from './backup';
export { Claim } from './claim';
export { Cluster } from './cluster';
export { Engine } from './engine';
export { Host, type HostParts, type FirewallSettings } from './host';
export { HostKey } from './host-key';
export { KeyPair } from './key-pair';
export { Node } from './node';
export { NodeImage } from './node-image';
export { PortFilter } from './port-filter';
export { Preflight, type FoundMachine } from './preflight';
export { PromotedImage } from './promoted-image';
export { Provider, type ProviderArgs } from './provider';
export { Scheduler } from './scheduler';
export { Script } from './script';
export { Stack, type PublishedPort, type StackService } from './stack';
export { StaticAddress } from './static-address';
