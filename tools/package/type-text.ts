import type { JsonSchema } from '../reference/schema';

/** Returns the TypeScript type of a schema's input, with descriptions as comments. */
export function typeText(schema: JsonSchema, indent = ''): string {
  if (schema.const !== undefined) return JSON.stringify(schema.const);
  if (schema.enum) return schema.enum.map((word) => JSON.stringify(word)).join(' | ');
  if (schema.programType) return schema.programType;
  const choices = schema.oneOf ?? schema.anyOf;
  if (choices) return choices.map((choice) => typeText(choice, indent)).join(' | ');
  switch (schema.type) {
    case 'string':
    case 'number':
    case 'boolean':
      return schema.type;
    case 'integer':
      return 'number';
    case 'array':
      return `readonly (${typeText(schema.items ?? {}, indent)})[]`;
    case 'object':
      return objectText(schema, indent);
    default:
      return 'unknown';
  }
}

function objectText({ properties, additionalProperties, required = [] }: JsonSchema, indent: string): string {
  if (!properties) {
    const value = typeof additionalProperties === 'object' ? typeText(additionalProperties, indent) : 'unknown';
    return `Readonly<Record<string, ${value}>>`;
  }
  const inner = `${indent}  `;
  const lines = Object.entries(properties).map(([key, property]) => {
    const mark = required.includes(key) ? '' : '?';
    return `${comment(property, inner)}${inner}${/^\w+$/.test(key) ? key : JSON.stringify(key)}${mark}: ${typeText(property, inner)};\n`;
  });
  return `{\n${lines.join('')}${indent}}`;
}

function comment({ description = '', default: value }: JsonSchema, indent: string): string {
  const values: unknown[] = Array.isArray(value) ? value : [value];
  const isPlain = values.every((one) => ['string', 'number', 'boolean'].includes(typeof one));
  const needsDefault = values.length > 0 && isPlain && !description.includes('Default:');
  const text = [description, needsDefault ? `Default: ${values.join(', ')}.` : ''].filter(Boolean).join(' ');
  return text === '' ? '' : `${indent}/** ${text.replaceAll('*/', '*\\/')} */\n`;
}
