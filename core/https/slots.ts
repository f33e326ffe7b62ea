/**
 * The text formats that parts.sh joins into Caddy's configuration. A template is JSON in which a line like `@names`
 * stands for elements of a list. A part has a line like `@names ,"shop.example.org"` for each element that it adds.
 * JSON has no line breaks in its strings, so no text of a user can begin a line.
 */

/** Stands in a list for the elements that all parts add under its name. */
export class Slot {
  /** @param name has no spaces and no quotes */
  constructor(readonly name: string) {}
}

/** A slot as `JSON.stringify` writes it. In a string, its quotes would be escaped. */
const SLOT_IN_JSON = /,?\{"@slot":"([^"]+)"\}/g;

/** Returns a configuration as JSON, with a line `@name` for each {@link Slot} in it. */
export function templateText(configuration: object): string {
  const json = JSON.stringify(configuration, (_, value: unknown) =>
    value instanceof Slot ? { '@slot': value.name } : value,
  );
  return `${json.replaceAll(SLOT_IN_JSON, '\n@$1\n')}\n`;
}

/** What a part adds to a slot. An element that is a slot adds all elements of that slot. */
export type Addition = readonly [slot: Slot, elements: readonly unknown[]];

export function partText(additions: readonly Addition[]): string {
  const textOf = (element: unknown): string =>
    element instanceof Slot ? `@${element.name}` : `,${JSON.stringify(element)}`;
  const lines = additions.flatMap(([slot, elements]) => elements.map((element) => `@${slot.name} ${textOf(element)}`));
  // Even a part without lines has this line break, as swarm refuses an empty config.
  return `${lines.join('\n')}\n`;
}
