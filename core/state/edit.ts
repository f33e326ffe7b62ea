/**
 * Two edits of an environment do harm before any resource could refuse them: a new node that takes the HTTPS proxy from its
 * DNS record, and the removal of the shared files on AWS. So the program first has the provider compare them with the state.
 */

/** The provider's function that takes an {@link Edit}, and returns a {@link EditVerdict}. */
export const CHECK_EDIT = 'swarm:index:checkEdit';

export interface Edit {
  /** URN of the component `Environment`. */
  environment: string;
  /** Set if `https.nodes` is absent, and more nodes could run a proxy than get one. */
  proxies?: ProxyChoice;
  /** Set for machines on AWS. `sharedFiles` is true if the environment declares its file system (EFS). */
  aws?: { region: string; sharedFiles: boolean };
}

export interface ProxyChoice {
  /** Names of the nodes that get a proxy. */
  chosen: string[];
  /** Names of the other nodes that could run one. */
  passedOver: string[];
}

export interface EditVerdict {
  refusal?: string;
  warning?: string;
}
