/** A YAML value after the replacement of variables. JSON can represent it. */
export type Value = string | number | boolean | null | Value[] | { [key: string]: Value };
