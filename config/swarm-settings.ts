/** The settings of an environment against which the stacks and sites of its applications are checked. */
import type { EnvironmentFile, NodeEntry } from './schema';
import type { HttpsEntry } from './schema/https';

export interface SwarmSettings {
  nodes: readonly Pick<NodeEntry, 'name' | 'role' | 'address' | 'host' | 'labels' | 'availability'>[];
  membership: EnvironmentFile['membership'];
  engine: Pick<EnvironmentFile['engine'], 'version'>;
  cluster: Pick<EnvironmentFile['cluster'], 'subnetSize'>;
}

/** What an application needs to know of the proxies. */
export interface ProxySettings extends Pick<HttpsEntry, 'image' | 'issuer' | 'http'> {
  /** Number of proxies. */
  count: number;
  /** URL of the ACME server. */
  directory: string;
  /** True if the proxies have the internal authority. */
  hasAuthority: boolean;
  /** The port at which clients reach the sites, unless it is 443. */
  clientPort?: number;
}

/** The environment on whose swarm an application runs. */
export interface TargetSettings extends SwarmSettings {
  /** For messages: `staging`, or `infra/staging` for a guest. */
  name: string;
  /** Undefined without proxies. */
  proxies?: ProxySettings;
  hasBackups: boolean;
  startFirst?: boolean;
}

/** Returns only the settings that applications need, none of which is secret. */
export function swarmSettingsOf({ nodes, membership, engine, cluster }: SwarmSettings): SwarmSettings {
  return {
    nodes: nodes.map(({ name, role, address, host, labels, availability }) => {
      return { name, role, address, host, labels, availability };
    }),
    membership,
    engine: { version: engine.version },
    cluster: { subnetSize: cluster.subnetSize },
  };
}
