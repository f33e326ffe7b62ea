/**
 * Building blocks for the schemas of an environment file. Besides plain text, some settings take an output or a promise
 * from a program (`input`), or a reference to an environment variable (`reference`).
 */
import * as z from 'zod';
import { isDeferred, type Deferred } from '../../components/deferred';
import type { TextRule } from '../../core/hosts/rules';
import { describe, type Property } from '../../core/settings/definition';

export const port = z.int().min(1).max(65535);
export const text = z.string().min(1);

const VARIABLE = /^\$(\w+|\{\w+\})/;
/** A path on this computer. One that begins with a variable such as `$HOME` is refused, as no shell expands it. */
export const file = text.refine((value) => !VARIABLE.test(value), {
  error: ({ input }) => {
    const [variable = ''] = VARIABLE.exec(String(input)) ?? [];
    const replacement = variable.includes('HOME') ? '~' : `what \`echo ${variable}\` prints`;
    return `${variable} is not replaced here; write ${replacement}`;
  },
});

/** A host name or address, without a user or a port. */
export const host = text
  .refine((value) => !value.includes('@'), { error: 'contains a user name; set it separately, as `user`' })
  .refine((value) => !/^(\[.*\]|[^:]+):\d+$/.test(value), {
    error: 'contains a port; set it separately, as `port`',
  });

/**
 * Returns the schema of a type that only a program can give, such as an output. The test is added with `check`: if it
 * were passed to `z.custom` itself, a union would take any value for this type, and drop the issues of its other
 * options.
 */
export function programType<Type>(isOfType: (value: unknown) => boolean, message?: string): z.ZodCustom<Type, Type> {
  return z.custom<Type>().check(({ value, issues }) => {
    if (!isOfType(value)) issues.push({ code: 'custom', message, input: value });
  });
}

/** The message for a value that is no output. config/problems.ts recognizes by it that a union takes outputs. */
export const NOT_DEFERRED = 'is no output or promise';
const deferred = programType<Deferred<string>>(isDeferred, NOT_DEFERRED).meta({ programType: 'Input<string>' });

/** Lets a program give an output or a promise in place of a text. The provider checks such a value once it is known. */
export function input<Text extends z.ZodType<string>>(schema: Text): z.ZodUnion<[Text, typeof deferred]> {
  return z.union([schema, deferred]);
}

/**
 * Accepts an output like {@link input}, but its parsed type is a plain string: config/stand-ins.ts replaces the output
 * by a stand-in text before other code reads the settings.
 */
export function inputWithStandIn(schema: z.ZodString): z.ZodType<string, string | Deferred<string>> {
  const union: z.ZodType = input(schema);
  return union as z.ZodType<string, string | Deferred<string>>;
}

/** A mapping of texts, each of which may be an output. Numbers are refused, as YAML reads 1.10 as the number 1.1. */
export const inputs = z.record(z.string(), input(z.string()));

/** `{ fromEnvironment: NAME }` in place of a text. config/file/references.ts lists the settings that take it. */
export function reference(
  schema: z.ZodString,
): z.ZodObject<{ fromEnvironment: z.ZodString; default: z.ZodOptional<z.ZodString> }, z.core.$strict> {
  return z.strictObject({
    fromEnvironment: z
      .string()
      .regex(/^[A-Za-z_]\w*$/, { error: 'must be the name of an environment variable without $, such as GITHUB_SHA' })
      .meta({ description: 'Name of the environment variable that has the value where `up` runs.' }),
    default: schema.optional().meta({ description: 'Value for an unset or empty variable. Default: `up` fails.' }),
  });
}

/**
 * The type of a setting that can be written as a reference. Only its input type includes the reference:
 * `withPassedValues` replaces references by texts after the settings are checked, and before they are parsed.
 */
type OrReference<Usual, Written extends z.ZodObject> = z.ZodType<Usual, Usual | z.input<Written>>;

/**
 * Lets a setting also be written as a reference.
 * @param usual the other forms of the setting, of which the first is a text
 */
export function orReference<Usual extends readonly z.ZodType[], Written extends z.ZodObject>(
  usual: Usual,
  written: Written,
): OrReference<z.output<Usual[number]>, Written> {
  // If no form fits, the message is that of the first form, the text.
  const union: z.ZodType = z.union([...usual, written], { error: ({ errors }) => errors[0]?.[0]?.message });
  return union as OrReference<z.output<Usual[number]>, Written>;
}

/** Lets a text be given as an output, a promise or a reference. */
export function passedInput(schema: z.ZodString): OrReference<string | Deferred<string>, ReturnType<typeof reference>> {
  return orReference(input(schema).options, reference(schema));
}

/** Returns description, default and example of a setting that a resource gets as it stands in the file. */
export function about(setting: Property): { description: string; examples?: unknown[] } {
  return { description: describe(setting), ...(setting.example !== undefined && { examples: [setting.example] }) };
}

/** Returns the schema of a text that has to pass a rule of core/hosts. */
export function textLike({ isGood, pattern, error }: TextRule): z.ZodString {
  return pattern ? z.string().regex(pattern, { error }) : z.string().refine(isGood, { error });
}
