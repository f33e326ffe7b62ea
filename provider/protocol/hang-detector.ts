import { InvokeResponse } from '@pulumi/pulumi/proto/provider_pb';
import { nameOf } from './urn';
import { encode } from './values';

/**
 * Detects that Pulumi hangs; the program asks for it by invoking `<provider>:index:standstill`. With
 * `--continue-on-error`, the engine never answers RegisterResource if the delete of a delete-before-replace fails, so
 * the program waits forever.
 */
export class HangDetector {
  private running = 0;
  private readonly failed: string[] = [];

  /** Counts an operation while it runs. */
  async track<Result>(work: () => Promise<Result>): Promise<Result> {
    this.running++;
    try {
      return await work();
    } finally {
      this.running--;
    }
  }

  /** Counts a deletion while it runs, and records whether it fails. */
  async trackDeletion<Result>(urn: string, work: () => Promise<Result>): Promise<Result> {
    try {
      return await this.track(work);
    } catch (error) {
      this.failed.push(nameOf(urn));
      throw error;
    }
  }

  /**
   * Returns `failed`: names of the resources whose deletion has failed. `isIdle`: no operation runs, also briefly true
   * between two operations.
   */
  report(): InvokeResponse {
    return new InvokeResponse().setReturn(encode({ isIdle: this.running === 0, failed: this.failed }));
  }
}
