/** Creates the context of a provider operation, and records its messages. */
import { Agreements } from '../../../core/agreements';
import { type OperationContext } from '../../../provider/protocol/resource';

export interface RecordedContext extends OperationContext {
  /** Messages such as `info: …` and `warn: …`, in order. */
  readonly lines: string[];
}

/** @param token of the resource */
export function operation(token: string, name = 'node1'): RecordedContext {
  const lines: string[] = [];
  return {
    urn: `urn:pulumi:test::swarm::${token}::${name}`,
    agreements: new Agreements('test', process.env),
    signal: new AbortController().signal,
    status: () => undefined,
    info: (message) => lines.push(`info: ${message}`),
    warn: (message) => lines.push(`warn: ${message}`),
    lines,
  };
}
