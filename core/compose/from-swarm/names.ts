/** Chooses names for files, keys and variables from text that may contain anything. */

/** Hands out names that differ in more than case, as they may become names of files on macOS. */
export class Names {
  private readonly taken = new Set<string>();

  /** Returns the name, with a number at its end if it is taken. */
  take(wanted: string): string {
    let name = wanted;
    for (let number = 2; this.taken.has(name.toLowerCase()); number++) name = `${wanted}_${number}`;
    this.taken.add(name.toLowerCase());
    return name;
  }
}

/** Returns a name without the `stack_` that Docker puts before it. */
export function withoutStack(stack: string, name: string): string {
  return name.startsWith(`${stack}_`) ? name.slice(stack.length + 1) : name;
}

/** Returns a valid key for a network, volume, config or secret. It is also a safe name for a file. */
export function keyFor(name: string): string {
  // Compose ignores keys that begin with x-.
  const key = name.replaceAll(/[^\w.-]+/g, '_').replace(/^(?:[_.-]|x-)+/, '');
  return key.slice(0, LONGEST_KEY) || 'unnamed';
}

/** Well below the 255 bytes that file systems allow in a name. */
const LONGEST_KEY = 128;
