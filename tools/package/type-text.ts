/** Writes out the arguments of `Environment` and `Application` in TypeScript, with descriptions as comments. */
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
 * `MachinesAwsArgs`. An application shares these interfaces, and has its own where it differs, such as `ApplicationHttpsArgs`.
 * @throws Error if two different objects get the same name
 */
export function interfacesOf(environment: JsonSchema, application: JsonSchema): Map<string, string> {
  const interfaces = new Map<string, string>();
  addInterfaces(interfaces, environment, (place) => [environmentName(place)]);
  addInterfaces(interfaces, application, (place) => [environmentName(place), `Application${place || 'Settings'}Args`]);
  return interfaces;
}

function environmentName(place: string): string {
  return `${RENAMED[place] ?? place}Args`;
}

/** @param namesAt lists the possible names of an object; it gets the first that no different object has */
function addInterfaces(interfaces: Map<string, string>, root: JsonSchema, namesAt: (place: string) => string[]): void {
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
    const lines = Object.entries(properties).map(([key, property]) => {
      const member = `${/^\w+$/.test(key) ? key : JSON.stringify(key)}${required.includes(key) ? '' : '?'}`;
      return `${comment(property)}  ${member}: ${typeText(property, own + capitalized(key))};\n`;
    });
    const names = namesAt(own);
    for (const name of names) {
      const text = `export interface ${name} {\n${lines.join('')}}\n`;
      if (interfaces.has(name) && interfaces.get(name) !== text) continue;
      interfaces.set(name, text);
      return name;
    }
    throw new Error(`two different settings would have the type ${names.at(-1)}; rename one of their keys`);
  }

  declare(root, '');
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
