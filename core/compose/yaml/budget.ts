/** Limits the size to which the compose files of a stack may expand while they are read. */
import { expansionProblem } from '../../input-limits';
import { type ComposeProblem, formatProblem, type Path, type Source } from './source';

/** Ends the reading of a stack that is beyond a limit. */
export class LimitError extends Error {
  constructor(readonly problem: ComposeProblem) {
    super(formatProblem(problem));
  }
}

/**
 * Adds up what the files of a stack expand to. Each file is within the limits, but variables, ranges of ports,
 * `env_file`, `include` and `extends` multiply their content.
 */
export class Budget {
  private readonly spent = { values: 0, characters: 0 };

  /** Counts values and their characters. @throws LimitError at the given path if the stack has too many */
  spend({ source, path }: { source: Source; path: Path }, values: number, characters = 0): void {
    this.spent.values += values;
    this.spent.characters += characters;
    const problem = expansionProblem(this.spent);
    if (problem) throw new LimitError(source.problemAt(path, `the stack expands to ${problem}; split it`));
  }
}
