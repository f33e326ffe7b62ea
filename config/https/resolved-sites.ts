/**
 * A program may give outputs as the `host` or `allow` of a site. The sites are first read with a stand-in text for each
 * output (../stand-ins.ts). This file reads them a second time, once the outputs are known.
 */
import * as pulumi from '@pulumi/pulumi';
import { valueOr } from '../../components/known-outputs';
import { warn, failLater } from '../../components/under-mocks';
import type { StackModel } from '../../core/compose/model';
import { parseCompose } from '../../core/compose/parse';
import type { Problem } from '../../core/problem';
import { EnvironmentError } from '../problems';
import type { ValidSettings } from '../source';
import { type DeclaredSites, generatedText } from './site-settings';

/** The results of the second reading. */
export interface ResolvedSites {
  /** All names of the sites, without those that a preview doesn't know. */
  names: string[];
  /** The compose file of the generated stack. */
  compose: string;
  /** That compose file parsed, under the name of the generated stack. */
  models: Record<string, StackModel>;
}

export interface SiteReader {
  /** The warnings of the first reading, which are not repeated. */
  warnings: readonly Problem[];
  /** Reads the sites with these values in place of the outputs, in the order of `outputs.ofSites`. */
  read: (texts: string[]) => DeclaredSites<unknown>;
  /**
   * Reserves the host names, and reports those that the environment or another application has. Default: the provider
   * checks for conflicts.
   */
  reserve?: (names: readonly string[]) => Problem[];
}

/**
 * Returns undefined if the sites have no outputs. The result fails with an EnvironmentError if a value breaks a rule.
 */
export function resolveSites(
  { source, outputs: { ofSites } }: Pick<ValidSettings<unknown>, 'source' | 'outputs'>,
  { warnings: earlierWarnings, read, reserve }: SiteReader,
): pulumi.Output<ResolvedSites> | undefined {
  if (ofSites.length === 0) return undefined;
  // In a preview, an unknown output keeps its stand-in. Otherwise the whole compose file would be unknown, which would
  // hide the routes and any change of the proxies.
  const texts = ofSites.map(({ value, standIn }): pulumi.Input<string> => {
    return pulumi.runtime.isDryRun() ? valueOr(value, standIn) : value;
  });
  return pulumi.all(texts).apply(async (values): Promise<ResolvedSites> => {
    const { https, load, warnings, ...reading } = read(values);
    // `https` is undefined if the second reading has found problems.
    const problems = https ? (reserve?.(https.names) ?? []) : reading.problems;
    if (!https || problems.length > 0) {
      await failLater(new EnvironmentError(problems.map(source.lineOf)));
      return { names: [], compose: '', models: {} };
    }
    for (const warning of warnings) {
      if (!earlierWarnings.some(({ message }) => message === warning.message)) warn(source.lineOf(warning));
    }
    const compose = generatedText(load);
    const { model } = parseCompose({ text: compose, file: '' });
    return { names: https.names, compose, models: model ? { [https.stack]: model } : {} };
  });
}
