/** Sends log lines to the Pulumi engine. */
import * as grpc from '@grpc/grpc-js';
import { EngineClient } from '@pulumi/pulumi/proto/engine_grpc_pb';
import { LogRequest, LogSeverity } from '@pulumi/pulumi/proto/engine_pb';

/** Timeout in milliseconds for sending one line. */
const LONGEST_SEND = 5000;

/** Sends log and status lines to the Pulumi engine. A lost line never fails an operation. */
export class EngineLog {
  private client: EngineClient | undefined;
  /** By URN, the delivery of the resource's last line, until it has arrived or is lost. */
  private readonly underWay = new Map<string, Promise<void>>();

  constructor(address: string | undefined) {
    this.connect(address);
  }

  connect(address: string | undefined): void {
    if (address) this.client = new EngineClient(address, grpc.credentials.createInsecure());
  }

  /** Shows a line on the resource's row until the next one. */
  status(urn: string, message: string): void {
    this.send(urn, LogSeverity.INFO, message, true);
  }

  info(urn: string, message: string): void {
    this.send(urn, LogSeverity.INFO, message, false);
  }

  warn(urn: string, message: string): void {
    this.send(urn, LogSeverity.WARNING, message, false);
  }

  /** Sends a line that Pulumi only shows with `--debug`. */
  debug(urn: string, message: string): void {
    this.send(urn, LogSeverity.DEBUG, message, false);
  }

  /** Waits until all lines have arrived or are lost: the engine ignores lines for an operation that has ended. */
  async delivered(): Promise<void> {
    await Promise.all(this.underWay.values());
  }

  close(): void {
    this.client?.close();
  }

  private send(urn: string, severity: LogSeverity, message: string, ephemeral: boolean): void {
    const request = new LogRequest().setUrn(urn).setSeverity(severity).setMessage(message).setEphemeral(ephemeral);
    const { client } = this;
    if (!client) return;
    const deliver = (): Promise<void> =>
      new Promise((resolve) => {
        client.log(request, new grpc.Metadata(), { deadline: Date.now() + LONGEST_SEND }, () => {
          resolve();
        });
      });
    // Each line waits for the resource's previous line, as lines that are sent at the same time may arrive in any
    // order. Errors are ignored: a closed client throws.
    const sent = (this.underWay.get(urn)?.then(deliver) ?? deliver()).catch(() => undefined);
    this.underWay.set(urn, sent);
    void sent.then(() => this.underWay.get(urn) === sent && this.underWay.delete(urn));
  }
}
