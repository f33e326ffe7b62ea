/** What the program tells the provider before any machine changes, so that it can compare an edit with the state. */

/** The provider's function that takes an {@link Edit}, and returns a {@link EditVerdict}. */
export const CHECK_EDIT = 'swarm:index:checkEdit';

export interface Edit {
  /** URN of the component `Environment`. */
  environment: string;
  /** Only if the proxies get some of the candidates by default. */
  proxies?: ProxyChoice;
  /** Only for machines on AWS. */
  aws?: { region: string; sharedFiles: boolean };
}

/** Names of nodes. */
export interface ProxyChoice {
  chosen: string[];
  passedOver: string[];
}

export interface EditVerdict {
  refusal?: string;
  warning?: string;
}
