/** All keys that the schema of an environment has, for tests that change each of them. */
import { keysOf } from '../../tools/reference/keys';
import { environmentJsonSchema, type JsonSchema } from '../../tools/reference/schema';

export type Section = Record<string, unknown>;

const SCHEMA = environmentJsonSchema();
/** `extends` and `without` only say where other settings come from: test/unit/config/file/shared.test.ts. */
export const KEYS = keysOf(SCHEMA).filter(({ path }) => !['extends', 'without'].includes(path));

/** Returns the section of a key. Creates the sections on the way, with examples for their required keys. */
export function sectionOf(settings: Section, path: string): Section {
  let [section, schema, at]: [Section, JsonSchema, string] = [settings, SCHEMA, ''];
  for (const part of path.split('.').slice(0, -1)) {
    const [, name = '', list, kind] = /^([\w<>]+)(\[\])?(?: \(kind: (\w+)\))?$/.exec(part) ?? [];
    const key = name === '<name>' ? (Object.keys(section)[0] ?? 'some.name') : name;
    section = (section[key] ??= list ? [{}] : {}) as Section;
    if (list) section = section[0] as Section;
    const inner = schema.properties?.[name] ?? (schema.additionalProperties as JsonSchema);
    schema =
      inner.items ??
      (inner.oneOf ?? inner.anyOf)?.find((one) => one.properties && one.properties.kind?.const === kind) ??
      inner;
    at += `${part}.`;
    for (const required of schema.required ?? [])
      section[required] ??= KEYS.find((one) => one.path === at + required)?.example;
  }
  return section;
}
