/** An error that an engine returns. */
export class Refusal extends Error {
  constructor(
    /** HTTP status. */
    readonly status: number,
    message: string,
  ) {
    super(message);
  }
}

/** Returns an error of swarmkit, to which moby adds a gRPC prefix. */
export function precondition(words: string): Refusal {
  return new Refusal(400, `rpc error: code = FailedPrecondition desc = ${words}`);
}
