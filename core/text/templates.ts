/**
 * Swarm expands some values of a service as Go templates, while docker compose passes them on as they are. So `{{` in
 * these values is escaped when a compose file is parsed. The exception are templates of swarm's own fields, such as
 * `{{.Node.Hostname}}`, that are written in the compose file itself.
 *
 * Example: with NAME=a{{b, the value `{{.Node.Hostname}}-${NAME}` becomes `{{.Node.Hostname}}-a{{"{{"}}b`.
 */

/** Matches an action, which is Go's word for `{{…}}`, with no further `{{` inside. */
const ACTION = /\{\{(?!\{)(?:(?!\{\{|\}\}).)*\}\}/gs;

/**
 * Matches the fields that swarm fills in, such as `.Service.Name`, but not as the end of a longer path, such as
 * `.Alert.Service.Name`. Source: swarmkit, template/context.go.
 */
const SWARM_FIELD =
  /(?<![\w)])\.(?:Service\.(?:ID|Name|Labels)|Node\.(?:ID|Hostname|Platform)|Task\.(?:ID|Name|Slot))\b/;

/** Matches the `{{else}}` and `{{end}}` of a block such as `{{if eq .Task.Slot "1"}}`. */
const ELSE_OR_END = /^\{\{-?\s*(?:else|end)\s*-?\}\}$/;

/** Lists the actions in a text that are meant for swarm, such as `{{.Task.Slot}}`. */
export function swarmActions(text: string): string[] {
  const actions = text.match(ACTION) ?? [];
  if (!actions.some((action) => SWARM_FIELD.test(action))) return [];
  return actions.filter((action) => SWARM_FIELD.test(action) || ELSE_OR_END.test(action));
}

/** Returns a template that expands to the text. @param actions that stay as they are. Default: none */
export function asTemplate(text: string, actions: readonly string[] = []): string {
  if (!text.includes('{{')) return text;
  const kept = new Set(actions);
  let [template, position] = ['', 0];
  for (const { 0: action, index } of kept.size === 0 ? [] : text.matchAll(ACTION)) {
    if (!kept.has(action)) continue;
    // A single brace before an action would become a part of it.
    template += text.slice(position, index).replaceAll(/\{{2,}|\{$/g, quoted) + action;
    position = index + action.length;
  }
  return template + text.slice(position).replaceAll(/\{{2,}/g, quoted);
}

/** The opposite of {@link asTemplate}. */
export function withoutEscapes(template: string): string {
  return template.replaceAll(/\{\{"(\{+)"\}\}/g, '$1');
}

function quoted(braces: string): string {
  return `{{"${braces}"}}`;
}
