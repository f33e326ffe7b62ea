import type { Cursor } from '../yaml/cursor';

/** Common file modes. Their decimal forms get no warning, as `docker stack config` prints modes so: 288 for 0440. */
const USUAL_MODES = [
  0o400, 0o440, 0o444, 0o500, 0o550, 0o555, 0o600, 0o640, 0o644, 0o660, 0o664, 0o666, 0o755, 0o777, 0o1777,
];

/**
 * Reads a file mode: a number as YAML parses it (0440 is octal), or text with octal digits. Warns of a number that
 * seems to lack its leading zero: 440 is decimal, and means the mode 0670.
 */
export function readMode(mode: Cursor): number | undefined {
  if (typeof mode.value !== 'string') {
    const number = mode.number({ most: 0o7777 });
    const text = mode.text() ?? '';
    if (number !== undefined && /^1?[1-7][0-7]{2}$/.test(text) && !USUAL_MODES.includes(number))
      mode.warn(`${text} is a decimal number, so the mode is 0${number.toString(8)}; write 0${text}`);
    return number;
  }
  const octal = /^(?:0o?)?([0-7]{1,4})$/.exec(mode.value)?.[1];
  const value = octal === undefined ? undefined : Number.parseInt(octal, 8);
  return mode.checked(value, `${mode.quoted} is not a file mode such as 0440`);
}
