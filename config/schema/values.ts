/** Values that several parts of an environment file are made of. */
import * as z from 'zod';
import { isDeferred, type Deferred } from '../../components/deferred';
import type { TextRule } from '../../core/hosts/rules';
import { describe, type Property } from '../../core/settings/definition';

export const port = z.int().min(1).max(65535);
export const text = z.string().min(1);

const VARIABLE = /^\$(\w+|\{\w+\})/;
/** A path on this computer, as no shell reads it. */
export const file = text.refine((value) => !VARIABLE.test(value), {
  error: ({ input }) => {
    const [variable = ''] = VARIABLE.exec(String(input)) ?? [];
    const replacement = variable.includes('HOME') ? '~' : `what \`echo ${variable}\` prints`;
    return `${variable} is not replaced here; write ${replacement}`;
  },
});

/** Where SSH answers. */
export const host = text
  .refine((value) => !value.includes('@'), { error: 'contains a user name; set it separately, as `user`' })
  .refine((value) => !/^(\[.*\]|[^:]+):\d+$/.test(value), {
    error: 'contains a port; set it separately, as `port`',
  });

/**
 * A type that only a program can give. With a function in `z.custom` itself, a union would take any value for one of this
 * type, and drop the complaints of its other choices.
 */
export function programType<Type>(isOfType: (value: unknown) => boolean, message?: string): z.ZodCustom<Type, Type> {
  return z.custom<Type>().check(({ value, issues }) => {
    if (!isOfType(value)) issues.push({ code: 'custom', message, input: value });
  });
}

/** Accepts outputs and promises. Its message marks it among the choices of a setting. */
export const NOT_DEFERRED = 'is no output or promise';
const deferred = programType<Deferred<string>>(isDeferred, NOT_DEFERRED).meta({ programType: 'Input<string>' });

/** Lets a program give an output or a promise in place of a text. The provider checks such a value once it is known. */
export function input<Text extends z.ZodType<string>>(schema: Text): z.ZodUnion<[Text, typeof deferred]> {
  return z.union([schema, deferred]);
}

/** Like {@link input}, but the settings have a stand-in in place of the output when they are read (config/stand-ins.ts). */
export function inputWithStandIn(schema: z.ZodString): z.ZodType<string, string | Deferred<string>> {
  const union: z.ZodType = input(schema);
  return union as z.ZodType<string, string | Deferred<string>>;
}

/** Texts by name that a program may give as outputs or promises. YAML reads 1.10 as the number 1.1, so only text is taken. */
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
 * A setting that can be written as a reference. It is parsed to one of its usual forms, as `withPassedValues` replaces
 * references after the settings are checked, and before they are parsed.
 */
type OrReference<Usual, Written extends z.ZodObject> = z.ZodType<Usual, Usual | z.input<Written>>;

/** @param usual the other forms of the setting, of which the first is a text */
export function orReference<Usual extends readonly z.ZodType[], Written extends z.ZodObject>(
  usual: Usual,
  written: Written,
): OrReference<z.output<Usual[number]>, Written> {
  // What is no mapping is reported as a text.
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

/** A text that keeps a rule of core/hosts. */
export function textLike({ isGood, pattern, error }: TextRule): z.ZodString {
  return pattern ? z.string().regex(pattern, { error }) : z.string().refine(isGood, { error });
}
