/** Parses the log of a service into lines, each with its task. */
import { ERROR_STREAM, frameEnd, HEADER_BYTES } from './engine-streams';

/** A line printed by a task. */
export interface LogLine {
  /** Id of the task; undefined for a service with a terminal, whose log doesn't contain it. */
  task?: string;
  /** Id of its node. */
  node?: string;
  /** When the line began, by its node's clock: in UTC with nine decimals. */
  time?: string;
  text: string;
}

/** The engine hasn't got the lines of all tasks. */
export class IncompleteLog extends Error {}

/**
 * @param chunks the answer to `GET /services/<id>/logs?details=true&timestamps=true`, split anywhere: frames, or plain
 * text if the service has a terminal
 * @throws IncompleteLog after the last line if the engine reports that the log is incomplete
 */
export async function* logLines(chunks: AsyncIterable<Buffer>): AsyncGenerator<LogLine> {
  let rest: Buffer = Buffer.alloc(0);
  // By task, the line that has no line break yet: one line may arrive in several frames.
  const unfinished = new Map<string, LogLine>();
  const errors: string[] = [];
  for await (const chunk of chunks) {
    rest = Buffer.concat([rest, chunk]);
    for (let piece = firstPiece(rest); piece; piece = firstPiece(rest)) {
      if (rest[0] === ERROR_STREAM) errors.push(piece.text.trim());
      else yield* joinFragments(parseLine(piece.text), unfinished);
      rest = rest.subarray(piece.end);
    }
  }
  if (rest.length > 0) yield parseLine(rest.toString('utf8').replace(/\r?\n$/, ''));
  yield* unfinished.values();
  if (!errors.every(isOnlyAboutUnscheduledTasks))
    throw new IncompleteLog(`the log is incomplete: ${errors.join('; ')}`);
}

/** True if the engine only misses tasks that never had a node, such as that of a scheduled job between its runs. */
function isOnlyAboutUnscheduledTasks(error: string): boolean {
  return /for the following reasons: (?:task \w+ has not been scheduled(?:, |$))+$/.test(error);
}

/** Returns the first frame, or the first line of plain text, if it has arrived completely. */
function firstPiece(bytes: Buffer): { text: string; end: number } | undefined {
  // A frame begins with the number of its stream, 0 to 3. Any higher byte begins plain text.
  const isText = (bytes[0] ?? 0) > ERROR_STREAM;
  const end = isText ? bytes.indexOf('\n') + 1 : (frameEnd(bytes, 0) ?? 0);
  if (end === 0 || end > bytes.length) return undefined;
  return { text: bytes.toString('utf8', isText ? 0 : HEADER_BYTES, end), end };
}

/** With `timestamps`, the time and a space come before the details. */
function parseLine(text: string): LogLine {
  const time = /^\d{4}-\d\d-\d\dT[\d:]{8}\.\d{9}Z(?= )/.exec(text)?.[0];
  return time === undefined ? parseDetails(text) : { ...parseDetails(text.slice(time.length + 1)), time };
}

/** With `details`, a line starts with comma-separated `name=value` pairs and a space. */
function parseDetails(text: string): LogLine {
  const end = text.indexOf(' ');
  const values = new Map(
    text
      .slice(0, end)
      .split(',')
      .map((detail) => detail.split('=', 2) as [string, string]),
  );
  const task = values.get('com.docker.swarm.task.id');
  const node = values.get('com.docker.swarm.node.id');
  if (end < 0 || task === undefined) return { text };
  return { task, ...(node !== undefined && { node }), text: text.slice(end + 1) };
}

/** Appends a fragment to the unfinished line of its task, and yields the line once it has its line break. */
function* joinFragments(line: LogLine, unfinished: Map<string, LogLine>): Generator<LogLine> {
  const key = line.task ?? '';
  const before = unfinished.get(key);
  const text = (before?.text ?? '') + line.text;
  unfinished.delete(key);
  if (text.endsWith('\n')) yield { ...(before ?? line), text: text.replace(/\r?\n$/, '') };
  else unfinished.set(key, { ...(before ?? line), text });
}
