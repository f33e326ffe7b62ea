/** Reads the sites again, once the outputs among their settings are known. */
import * as pulumi from '@pulumi/pulumi';
import { valueOr } from '../../components/known-outputs';
import { warn, failLater } from '../../components/under-mocks';
import type { StackModel } from '../../core/compose/model';
import { parseCompose } from '../../core/compose/parse';
import type { Problem } from '../../core/problem';
import { EnvironmentError } from '../problems';
import type { ValidSettings } from '../source';
import { type DeclaredSites, generatedText } from './site-settings';

/** The parts of the sites that depend on outputs. */
export interface ResolvedSites {
  /** All names of the sites, without those that a preview doesn't know. */
  names: string[];
  /** The compose file of the generated stack. */
  compose: string;
  /** The generated stack, by its name. */
  models: Record<string, StackModel>;
}

export interface SiteReader {
  /** The warnings of the first reading, which are not repeated. */
  warnings: readonly Problem[];
  /** @param texts the values of `outputs.ofSites` */
  read: (texts: string[]) => DeclaredSites<unknown>;
  /** Reports the names that belong to others. Default: the provider does. */
  reserve?: (names: readonly string[]) => Problem[];
}

/** Returns undefined if the sites have no outputs. The result fails with an EnvironmentError if a value breaks a rule. */
export function resolveSites(
  { source, outputs: { ofSites } }: Pick<ValidSettings<unknown>, 'source' | 'outputs'>,
  { warnings: earlier, read, reserve }: SiteReader,
): pulumi.Output<ResolvedSites> | undefined {
  if (ofSites.length === 0) return undefined;
  // An unknown compose file would hide the routes, and any change of the proxies. So a preview keeps the stand-ins.
  const texts = ofSites.map(({ value, standIn }): pulumi.Input<string> => {
    return pulumi.runtime.isDryRun() ? valueOr(value, standIn) : value;
  });
  return pulumi.all(texts).apply(async (known): Promise<ResolvedSites> => {
    const { https, load, warnings, ...found } = read(known);
    const problems = https ? (reserve?.(https.names) ?? []) : found.problems;
    if (!https || problems.length > 0) {
      await failLater(new EnvironmentError(problems.map(source.lineOf)));
      return { names: [], compose: '', models: {} };
    }
    for (const warning of warnings) {
      if (!earlier.some(({ message }) => message === warning.message)) warn(source.lineOf(warning));
    }
    const compose = generatedText(load);
    const { model } = parseCompose({ text: compose, file: '' });
    return { names: https.names, compose, models: model ? { [https.stack]: model } : {} };
  });
}
