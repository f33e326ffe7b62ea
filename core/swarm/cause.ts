/** Why something fails, with the evidence, and what the user can do. */
export interface Cause {
  cause: string;
  fix: string;
}
