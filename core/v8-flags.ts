/** Settings of V8 for runs with many nodes. Each takes a tenth off the processor time of a preview of 1,000 (Node.js 20). */
import { setFlagsFromString } from 'node:v8';

/** With fewer nodes the gain is small, and a changed flag makes V8 reject the cached code of what is loaded later. */
const MANY_NODES = 100;

/** Optimizes functions without inlining, which costs more than it gains in a process that ends within a minute or two. */
export function compileLess(nodes: number): void {
  if (nodes >= MANY_NODES) setFlag('--no-turbo-inlining');
}

/** Collects garbage less often. For the program, whose resources stay in memory until it ends. */
export function collectLess(nodes: number): void {
  if (nodes >= MANY_NODES) setFlag('--heap-growing-percent=500');
}

function setFlag(flag: string): void {
  // For tools/compiled.js.
  (process as NodeJS.EventEmitter).emit('swarm:v8-flags');
  setFlagsFromString(flag);
}
