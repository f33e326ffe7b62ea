/**
 * Refuses the first update of a stack from a release up to 0.5.0 if a service would change although the user's files
 * haven't. Those releases read a compose file as `docker stack deploy` does, and today's reading differs in three ways:
 *
 * - Env files and empty values are read as `docker compose` reads them.
 * - A swarm template such as `{{.Task.Slot}}` in a variable or an env file reaches the container as text.
 * - A service with both `build` and `image` is built, instead of pulled.
 *
 * The check compares the stored model of the stack (its parsed compose file) with the new model. Each refusal prints
 * the line that keeps the present behaviour. first-stack-update.ts calls it, in the preview and before the update.
 */
import { type Agreements } from '../../core/agreements';
import type { StackModel } from '../../core/compose/model';
import { changeRefusal } from '../../core/errors';
import { isRecordOrList, ownValue } from '../../core/records';
import { isBuiltOnNodes } from '../../core/registries';
import { UNKNOWN } from '../../core/state/values';
import { type Cause, joinCauses } from '../../core/swarm/cause';
import { swarmActions, withoutEscapes } from '../../core/text/templates';
import type { Existing, PreviewInputs } from '../protocol/resource';
import { parseDeclared } from '../resources/stack/state/parse';
import type { StackInputs, StackOutputs } from '../resources/stack/state/properties';

/** A text in the model of a stack, which an update would change. */
interface ChangedText {
  /** Its path in the model, such as `['services', 'web', 'environment', 'PORT']`. */
  keys: string[];
  before: string;
  after: unknown;
}

/**
 * @throws StepError (`refused`) if a service would get another value or image, although its files say the same as
 * before
 */
export function assertSameReading(
  news: PreviewInputs<StackInputs>,
  old: Existing<StackInputs, StackOutputs>,
  agreements: Agreements,
): void {
  const { name, model } = old.inputs;
  const changes = changedTexts(model, news.model);
  const causes = [
    ...describeRawValues(changes, news, old.inputs),
    ...describeTemplates(changes, name),
    ...(agreements.has('SWARM_ALLOW_BUILD') ? [] : describeNewBuilds(changes, name, agreements)),
  ];
  if (causes.length === 0) return;
  const work = { subject: `stack ${name}`, step: 'upgrading it', outcome: 'no service was changed' };
  throw changeRefusal({ ...work, ...joinCauses(causes) });
}

function changedTexts(before: unknown, after: unknown, keys: string[] = []): ChangedText[] {
  if (after === UNKNOWN) return [];
  if (typeof before === 'string') return before === after ? [] : [{ keys, before, after }];
  if (!isRecordOrList(before) || !isRecordOrList(after)) return [];
  return Object.entries(before).flatMap(([key, value]) => changedTexts(value, after[key], [...keys, key]));
}

/**
 * Describes the variables that change because of the new reading of env files. To find them, it parses the stack again
 * with `envFileFormat: raw`, the old reading. A stack that sets `envFileFormat` has chosen already. Shows no value.
 */
function describeRawValues(changes: ChangedText[], news: PreviewInputs<StackInputs>, old: StackInputs): Cause[] {
  const variables = changes.filter(({ keys }) => keys[0] === 'services' && keys[2] === 'environment');
  if (variables.length === 0 || (news.envFileFormat ?? old.envFileFormat) !== undefined) return [];
  const raw: StackModel | undefined = parseDeclared({ ...news, envFileFormat: 'raw' }, new Set()).complete?.model;
  if (!raw) return [];
  const names = variables.flatMap(({ keys: [, service = '', , key = ''], after }) => {
    const rawValue = ownValue(raw.services, service)?.environment[key];
    if (rawValue === after) return [];
    return `${key} of ${old.name}_${service}`;
  });
  if (names.length === 0) return [];
  return [
    {
      cause: `${names.join(', ')} would change, as env files and empty values are now read as docker compose reads them`,
      fix: 'to keep the present values, give the stack `envFileFormat: raw`, with its env files as they were; to change them, `envFileFormat: compose`',
    },
  ];
}

/** Describes the values that swarm has expanded, and that would now arrive as text. */
function describeTemplates(changes: ChangedText[], stack: string): Cause[] {
  return changes.flatMap(({ keys, before, after }) => {
    const isOnlyEscaped = typeof after === 'string' && withoutEscapes(after) === before;
    if (!isOnlyEscaped) return [];
    const cause = `${keys.join('.')} of ${stack} would arrive with its braces, which swarm has expanded so far`;
    if (swarmActions(before).length > 0)
      return { cause, fix: 'write its template in the compose file itself, not in a variable or an env file' };
    // Such as {{"{{"}}, which swarm turns into two braces.
    const hasEscapeByUser = /\{\{-?\s*["`]/.test(before);
    if (!hasEscapeByUser) return [];
    return { cause, fix: 'write the braces without their escape' };
  });
}

/** Describes the services that have both `build` and `image`, and have run the pulled image. */
function describeNewBuilds(changes: ChangedText[], stack: string, agreements: Agreements): Cause[] {
  return changes.flatMap(({ keys: [section, service, key], before, after }) => {
    const isImage = section === 'services' && key === 'image' && typeof after === 'string';
    if (!isImage || isBuiltOnNodes(before) || !isBuiltOnNodes(after)) return [];
    const building = agreements.commandWith('SWARM_ALLOW_BUILD', agreements.upCommand);
    return {
      cause: `${stack}_${service} runs a pulled image, and would now be built from this checkout, as it has \`build\``,
      fix: `to go on pulling, set stacks.${stack}.services.${service}.image to its \`image\`; to build from now on, run once: ${building}`,
    };
  });
}
