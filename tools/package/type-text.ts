/** Writes out the arguments of `Environment` in TypeScript, with descriptions as comments. */
import { isReferenceSchema, type JsonSchema } from '../reference/schema';

/** The resources have taken `ClusterArgs` and `EngineArgs`. */
const RENAMED: Readonly<Record<string, string>> = {
  '': 'Environment',
  Cluster: 'EnvironmentCluster',
  Engine: 'EnvironmentEngine',
};

/**
 * Returns the declaration of an interface for each object in the schema, by its name. A name follows the keys, as in
 * Pulumi's own SDKs: `nodes[]` is `NodeArgs`, `hosts.firewall` is `HostsFirewallArgs`, and the kind `aws` of `machines` is
 * `MachinesAwsArgs`.
 * @throws Error if two different objects get the same name
 */
export function interfacesOf(root: JsonSchema): Map<string, string> {
  const interfaces = new Map<string, string>();

  /** @param place the keys that lead to the schema, such as `HostsFirewall` */
  function typeText(schema: JsonSchema, place: string): string {
    if (schema.const !== undefined) return JSON.stringify(schema.const);
    if (schema.enum) return schema.enum.map((word) => JSON.stringify(word)).join(' | ');
    if (schema.programType) return schema.programType;
    const choices = schema.oneOf ?? schema.anyOf;
    if (choices) return choices.map((choice) => typeText(choice, place)).join(' | ');
    switch (schema.type) {
      case 'string':
      case 'number':
      case 'boolean':
        return schema.type;
      case 'integer':
        return 'number';
      case 'array':
        return `readonly (${typeText(schema.items ?? {}, singular(place))})[]`;
      case 'object':
        return schema.properties ? declare(schema, place) : recordText(schema, place);
      default:
        return 'unknown';
    }
  }

  function recordText({ additionalProperties: values }: JsonSchema, place: string): string {
    return `Readonly<Record<string, ${typeof values === 'object' ? typeText(values, singular(place)) : 'unknown'}>>`;
  }

  /** Adds the interface of an object, and returns its name. */
  function declare(schema: JsonSchema, place: string): string {
    const { properties = {}, required = [] } = schema;
    const kind = isReferenceSchema(schema) ? 'fromEnvironment' : properties.kind?.const;
    const own = place + capitalized(kind ?? '');
    const name = `${RENAMED[own] ?? own}Args`;
    const lines = Object.entries(properties).map(([key, property]) => {
      const member = `${/^\w+$/.test(key) ? key : JSON.stringify(key)}${required.includes(key) ? '' : '?'}`;
      return `${comment(property)}  ${member}: ${typeText(property, own + capitalized(key))};\n`;
    });
    const text = `export interface ${name} {\n${lines.join('')}}\n`;
    if ((interfaces.get(name) ?? text) !== text)
      throw new Error(`two different settings would have the type ${name}; rename one of their keys`);
    interfaces.set(name, text);
    return name;
  }

  declare(root, '');
  return interfaces;
}

function singular(words: string): string {
  return words.replace(/ies$/, 'y').replace(/s$/, '');
}

function capitalized(word: string): string {
  return word.charAt(0).toUpperCase() + word.slice(1);
}

function comment({ description = '', default: value }: JsonSchema): string {
  const values: unknown[] = Array.isArray(value) ? value : [value];
  const isPlain = values.every((one) => ['string', 'number', 'boolean'].includes(typeof one));
  const needsDefault = values.length > 0 && isPlain && !description.includes('Default:');
  const text = [description, needsDefault ? `Default: ${values.join(', ')}.` : ''].filter(Boolean).join(' ');
  return text === '' ? '' : `  /** ${text.replaceAll('*/', '*\\/')} */\n`;
}
