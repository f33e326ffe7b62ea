import type { StackModel } from '../../../../core/compose/model';
import { type ParsedCompose, parseCompose } from '../../../../core/compose/parse';
import { formatProblem } from '../../../../core/compose/yaml/source';

/** What is read of files that are laid over one another: a.yaml, b.yaml and so on. */
export function parsed(files: readonly unknown[], variables: Record<string, string> = {}): ParsedCompose {
  const texts = files.map((file) => (typeof file === 'string' ? file : JSON.stringify(file)));
  const [first, ...layers] = texts.map((text, index) => ({ text, file: `${'abc'[index] ?? ''}.yaml` }));
  if (!first) throw new Error('no file');
  return parseCompose({ ...first, layers, variables });
}

/** The model of files that are expected to have no problems. */
export function layered(...files: readonly unknown[]): StackModel {
  const { model, problems } = parsed(files);
  if (!model) throw new Error(problems.map(formatProblem).join('\n'));
  return model;
}

/** A file with the service `web`. */
export const web = (service: object): object => ({ services: { web: service } });
