/** A YAML value after the replacement of variables. JSON can represent it. */
export type YamlValue = string | number | boolean | null | YamlValue[] | { [key: string]: YamlValue };
