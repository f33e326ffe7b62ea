/** Reads the numbers that scripts print. `Number('')` is 0, which would turn a probe that failed into a measurement. */

/** Returns undefined unless the text consists of digits. */
export function wholeNumber(text: string | undefined): number | undefined {
  return text !== undefined && /^\d+$/.test(text) ? Number(text) : undefined;
}

/** Converts a figure of `df -k`; undefined for any other text. */
export function megabytesOf(kilobytes: string): number | undefined {
  const number = wholeNumber(kilobytes);
  return number === undefined ? undefined : Math.floor(number / 1024);
}
