/** Finds and replaces the images that a Dockerfile builds on. */
import { ownValue } from '../../records';
import { escapeOf, type Instruction, parseInstructions } from './dockerfile';

type Variables = Readonly<Record<string, string>>;

/** An image that a Dockerfile names. */
interface ImageUse {
  /** With the build arguments filled in. */
  image: string;
  /** The text that names it, and the instruction with that text. */
  written: string;
  instruction: Instruction;
}

/**
 * Lists the images of FROM, `COPY --from` and `RUN --mount=from`, with the build arguments filled in.
 * @param target only this stage and the stages that it needs are searched; '' means the last stage. Default: all stages
 */
export function basesOf(dockerfile: string, args: Variables = {}, target?: string): string[] {
  return [...new Set(imageUses(dockerfile, args, target).map(({ image }) => image))];
}

/**
 * Replaces images in a Dockerfile. Line numbers stay the same: a changed instruction of several lines moves to its last
 * line, and the lines before it only have the continuation character.
 * @param replacements new images, by the names that {@link basesOf} returns
 */
export function withImages(dockerfile: string, args: Variables, replacements: Variables): string {
  const lines = dockerfile.split('\n');
  const changed = new Map<Instruction, string>();
  for (const { image, written, instruction } of imageUses(dockerfile, args)) {
    const replacement = ownValue(replacements, image);
    if (replacement === undefined) continue;
    const text = changed.get(instruction) ?? instruction.text;
    changed.set(
      instruction,
      replaceSources(text, (source) => (source === written ? replacement : source)),
    );
  }
  for (const [{ first, last }, text] of changed) {
    // The filler lines come first, as empty lines after the instruction would belong to its heredoc.
    lines.fill(escapeOf(dockerfile), first, last);
    lines[last] = text;
  }
  return lines.join('\n');
}

interface Stage {
  name?: string;
  /** Images, and names or numbers of other stages. */
  sources: ImageUse[];
}

/**
 * Lists the images that the needed stages name. Leaves out other stages, `scratch`, and names with an unset variable.
 */
function imageUses(dockerfile: string, args: Variables, target?: string): ImageUse[] {
  const stages = stagesOf(dockerfile, args);
  const stageFor = ({ image, instruction }: ImageUse, user: Stage): Stage | undefined => {
    // FROM can only name an earlier stage, so `FROM base AS base` names an image.
    const candidates = FROM.test(instruction.text) ? stages.slice(0, stages.indexOf(user)) : stages;
    return candidates.find(({ name }, index) => name === image.toLowerCase() || image === String(index));
  };
  const targetStages = target ? stages.filter(({ name }) => name === target.toLowerCase()) : stages.slice(-1);
  const needed = new Set(target === undefined ? stages : targetStages);
  // The loop also visits the stages that it adds. A source that is an image adds nothing, as `stage` is in the set.
  for (const stage of needed) for (const source of stage.sources) needed.add(stageFor(source, stage) ?? stage);
  return [...needed]
    .flatMap((stage) => stage.sources.filter((source) => !stageFor(source, stage)))
    .filter(({ image }) => !/^(scratch)?$|\$/i.test(image));
}

function stagesOf(dockerfile: string, args: Variables): Stage[] {
  const values = new Map<string, string>();
  const stages: Stage[] = [];
  for (const instruction of parseInstructions(dockerfile)) {
    const { text } = instruction;
    // FROM only sees the arguments that are declared above the first stage.
    // One instruction may declare several, with or without a default: `ARG A B=1 C="x y"`.
    const declared =
      stages.length === 0 && /^ARG\s/i.test(text) ? text.matchAll(/\s(\w+)(?:=("[^"]*"|'[^']*'|\S*))?/g) : [];
    for (const [, name = '', fallback] of declared) {
      const value = ownValue(args, name) ?? (fallback && expand(fallback, values));
      if (value !== undefined) values.set(name, value);
    }
    if (FROM.test(text)) stages.push({ name: /\sAS\s+(\S+)$/i.exec(text)?.[1]?.toLowerCase(), sources: [] });
    replaceSources(text, (written) => {
      stages.at(-1)?.sources.push({ image: expand(written, values), written, instruction });
      return written;
    });
  }
  return stages;
}

const FROM = /^(FROM\s+(?:--\S+\s+)*)(\S+)/i;

/**
 * Replaces the images and stages that an instruction names: `x` in `FROM x`, `COPY --from=x` and
 * `RUN --mount=type=bind,from=x`.
 */
function replaceSources(instruction: string, replace: (written: string) => string): string {
  return instruction
    .replace(FROM, (_, start: string, written: string) => start + replace(written))
    .replace(/^(?:COPY|RUN)(?:\s+--\S+)+/i, (flags) => flags.replaceAll(/(?<=[-=,]from=)[^\s,]+/g, replace));
}

/** Fills in `$A`, `${A}`, `${A:-b}` and `${A:+b}`. A variable without a value, such as TARGETARCH, stays as it is. */
function expand(word: string, values: ReadonlyMap<string, string>): string {
  const fill = (variable: string, name: string, operator?: string, other = ''): string => {
    const value = values.get(name);
    if (operator === undefined) return value ?? variable;
    const isSet = operator.startsWith(':') ? Boolean(value) : value !== undefined;
    if (operator.endsWith('+')) return isSet ? expand(other, values) : '';
    return isSet ? (value ?? '') : expand(other, values);
  };
  // Removes quotes, and turns `$A` into `${A}`.
  const braced = word.replaceAll(/["']/g, '').replaceAll(/\$(\w+)/g, '$${$1}');
  return braced.replaceAll(/\$\{(\w+)(?:(:?[-+])((?:[^{}]|\{\w+\})*))?\}/g, fill);
}
