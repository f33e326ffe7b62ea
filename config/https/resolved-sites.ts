/** Reads the sites again, once the outputs among their settings are known. */
import * as pulumi from '@pulumi/pulumi';
import { valueOr } from '../../components/known-outputs';
import { warn } from '../../components/under-mocks';
import type { StackModel } from '../../core/compose/model';
import { parseCompose } from '../../core/compose/parse';
import type { Problem } from '../../core/problem';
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
  return pulumi.all(texts).apply((known): ResolvedSites => {
    const { https, load, problems, warnings } = read(known);
    source.refuse(problems);
    if (!https) throw new Error('the sites have no problems, but no stack was generated');
    source.refuse(reserve?.(https.names) ?? []);
    for (const warning of warnings) {
      if (!earlier.some(({ message }) => message === warning.message)) warn(source.lineOf(warning));
    }
    const compose = generatedText(load);
    const { model } = parseCompose({ text: compose, file: '' });
    return { names: https.names, compose, models: model ? { [https.stack]: model } : {} };
  });
}
