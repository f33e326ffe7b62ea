/**
 * The request with which the program asks the provider whether an edit of the environment file is safe. The provider
 * compares the request with the state.
 *
 * Two edits would do harm before any resource could refuse them: a new node that changes the default choice of HTTPS
 * proxies, so that a node loses its proxy while DNS still points at it; and the removal of the shared files on AWS.
 */

/** The provider's function that takes an {@link Edit}, and returns an {@link EditVerdict}. */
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
