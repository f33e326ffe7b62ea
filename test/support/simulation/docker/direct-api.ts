/**
 * The Engine API of a simulated machine in this process. A test with a simulated clock polls thousands of times, and
 * HTTP would take a third of its time. So a read that succeeds at once is answered directly. Changes, errors, faults and
 * cancelled calls go through the real client.
 */
import { EngineApi } from '../../../../core/docker/engine-api';
import { type ApiRequest, type CallOptions, EngineClient } from '../../../../core/docker/engine-client';
import { type SshConnection } from '../../../../core/ssh/session';
import { type SimulatedMachine } from '../machines/machine';
import { type Simulation } from '../simulation';
import { API_VERSION, readAtOnce } from './engine';

export class DirectApi extends EngineApi {
  protected override readonly client: EngineClient;

  constructor(ssh: SshConnection, simulation: Simulation, machine: SimulatedMachine) {
    super(ssh);
    this.client = new DirectClient(ssh, (request) => readAtOnce(simulation, machine, request));
  }
}

class DirectClient extends EngineClient {
  constructor(
    ssh: SshConnection,
    private readonly read: (request: ApiRequest) => string | undefined,
  ) {
    super(ssh);
  }

  override json<T>(request: ApiRequest, options: CallOptions = {}): Promise<T> {
    const text = options.signal?.aborted ? undefined : this.read(request);
    if (text === undefined) return super.json(request, options);
    this.apiVersion = API_VERSION;
    return Promise.resolve(JSON.parse(text) as T);
  }
}
