/**
 * A stand-in is a text that replaces an output of another resource while the settings are read (config/stand-ins.ts).
 * No valid host name or address looks like one.
 */

/** Returns a text such as `[unknown:shop]`. @param label tells it from the other stand-ins */
export function standIn(label: string): string {
  return `[unknown:${label}]`;
}

/** True for a stand-in, and for a text with one, such as a URL. */
export function hasStandIn(text: string): boolean {
  return text.includes('[unknown:');
}
