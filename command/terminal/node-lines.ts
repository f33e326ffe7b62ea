/** Prints lines about nodes. */
import { type MachineLog } from '../../operations/context';

/** Prefixes each line of a node's output with its name, so that the lines can be searched and sorted. */
export function prefixLines(name: string, width: number, text: string): string {
  const lines = text.replace(/\n$/, '').split('\n');
  return lines.map((line) => `${name.padEnd(width)}  ${line}`.trimEnd()).join('\n');
}

/** Returns the function that prints a line about a machine, with the messages in one column. */
export function machineLog(machines: readonly { name: string }[]): MachineLog {
  const width = Math.max(...machines.map(({ name }) => name.length));
  return (machine, message) => {
    console.log(prefixLines(machine, width, message));
  };
}
