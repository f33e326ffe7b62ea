/** Functions that the programs of earlier releases call. */

/** @deprecated Remove the call. */
export function removeNothingAfterFailures(): void {
  // The provider refuses deletions after a failure.
}

/** @deprecated Remove the call. */
export function endStandstill(): void {
  // Only runs with `--continue-on-error` can hang, which `up` doesn't pass.
}
