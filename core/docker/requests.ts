/** Arguments of Engine API calls. */
import { type CallOptions } from './engine-client';
import { type NodeSpec, type ServiceSpec, type SwarmSpec } from './types';

export interface SwarmInitOptions {
  /** Address, or address:port, at which the other nodes reach this one. */
  advertiseAddress: string;
  /** Default 0.0.0.0:2377. */
  listenAddress?: string;
  spec?: SwarmSpec;
  /** Subnets for overlay networks in CIDR form; default 10.0.0.0/8. */
  defaultAddressPools?: string[];
  /** Prefix length of the subnets cut out of the pools; default 24. */
  subnetSize?: number;
  /** UDP port of overlay traffic; default 4789. */
  dataPathPort?: number;
  /** Default active. */
  availability?: NodeSpec['Availability'];
}

export interface SwarmJoinOptions {
  /** Secret. Decides whether the node joins as manager or worker. */
  token: string;
  /** Addresses of managers, address or address:port. */
  managers: string[];
  advertiseAddress: string;
  /** Default 0.0.0.0:2377. */
  listenAddress?: string;
  availability: NodeSpec['Availability'];
}

/** Secrets of a swarm to replace. The old ones stop working. */
export interface SwarmRotation {
  /** Replaces the join tokens of workers and managers. Default false. */
  joinTokens?: boolean;
  /** Default false. */
  unlockKey?: boolean;
}

export interface LogRequestOptions extends CallOptions {
  /** Number of lines from the end. */
  tail: number;
}

export interface ServiceLogOptions {
  /** Number of lines from the end of each task's log. Default: all. */
  tail?: number;
  /** Seconds since 1970. Default: from the beginning. */
  since?: number;
  /** Continues with new output. Default false. */
  follow?: boolean;
}

/** A network to create. */
export interface NetworkRequest {
  Name: string;
  Driver: string;
  Options?: Record<string, string>;
  Labels: Record<string, string>;
  Internal: boolean;
  Attachable: boolean;
  Ingress?: boolean;
  EnableIPv6?: boolean;
  IPAM?: { Driver?: string; Config: { Subnet: string; Gateway?: string }[] };
}

export interface ServiceUpdate {
  spec: ServiceSpec;
  /** Header X-Registry-Auth for pulling the image, secret. Default: the credentials stored with the service. */
  authentication?: string;
  /** Restores the service's previous spec and ignores `spec`. Default false. */
  rollback?: boolean;
}
