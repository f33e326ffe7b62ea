/** Reads what Pulumi prints besides its events. */
import { type ChildProcess } from 'node:child_process';
import { createInterface } from 'node:readline';
import { type Message, messagesIn, withoutChecksumWarnings } from './messages';

/** Lines of Pulumi's screen that are kept for a failure that has no other explanation. */
const KEPT_LINES = 200;

/** Passes the standard error of Pulumi on to the user. */
export function relayErrors(pulumi: ChildProcess): ChildProcess {
  pulumi.stderr?.setEncoding('utf8').on('data', (text: string) => process.stderr.write(withoutChecksumWarnings(text)));
  return pulumi;
}

/** Reads Pulumi's output while the command shows its own screen, and keeps the lines that may explain a failure. */
export class HiddenOutput {
  /** The end of Pulumi's own screen. */
  readonly lastLines: string[] = [];
  /** All lines of standard error from the first error on. Earlier lines are passed on as notes and warnings. */
  readonly errorLines: string[] = [];

  /** @param tell gets warnings, notes, and the link to the run in Pulumi Cloud */
  read({ stdout, stderr }: ChildProcess, tell: (message: Message) => void): void {
    const note = (line: string): void => {
      messagesIn({ severity: line.startsWith('warning: ') ? 'warning' : 'info', message: line }).forEach(tell);
    };
    if (!stdout || !stderr) return;
    createInterface({ input: stdout }).on('line', (line) => {
      if (line.startsWith('View Live: ')) note(line);
      if (this.lastLines.push(line) > KEPT_LINES) this.lastLines.shift();
    });
    createInterface({ input: stderr }).on('line', (line) => {
      if (withoutChecksumWarnings(line) !== line) return;
      if (this.errorLines.length > 0 || /^(error: |panic: |fatal|={8})/i.test(line)) this.errorLines.push(line);
      else note(line);
    });
  }
}
