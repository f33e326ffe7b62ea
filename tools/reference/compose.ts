/** Renders the reference of compose files: how swarm treats every key. */
import type { Support, SupportTable } from '../../core/compose/support';
import { SUPPORT } from '../../core/compose/support/levels';

const HEAD = `# Compose files

Generated from \`core/compose\`. Manual changes will be overwritten.

Previews read a [stack's](stacks.md) file as docker compose does, with short and long forms, anchors and merge keys. Each key of the
[Compose specification](https://compose-spec.io) is treated in one of four ways:

- **honoured**: it works as specified. Listed keys without a label are honoured.
- **translated**: it is converted to a key that swarm supports.
- **warned**: swarm ignores it, and the service works without it. Preview and \`up\` warn.
- **refused**: swarm would run something else than the file describes, so the preview fails. Remove the key, or use the given
  replacement. An empty list is accepted.

Relative paths start at the folder of the first compose file, or of the included or extended one. Unknown keys are errors.
Extension keys, which begin with \`x-\`, are allowed at the top level and inside everything that the file declares.

## Variables

\`$NAME\` and \`\${NAME}\` in values, but not in keys, are replaced by the variable of that name. Variables come
from \`variables\`, \`images\` and [\`variablesFrom\`](stacks.md#variables-from-a-env-file) of the stack; an included file
also has those of its own \`.env\` file. So that every computer deploys the same, the shell's variables are only read with
[\`fromEnvironment\`](stacks.md#values-from-ci).

- \`\${NAME}\`: an error if the variable isn't set, where Docker would only warn
- \`\${NAME-default}\`: the default if it isn't set
- \`\${NAME?message}\`: an error with the message if it isn't set
- \`\${NAME+other}\`: the other text if it is set, else nothing
- \`:-\`, \`:?\` and \`:+\`: the same, but an empty variable counts as not set
- \`$$\`: one dollar sign

Defaults and messages can contain variables. A dollar sign that doesn't begin a variable, as in a password hash, is
kept. A key of \`environment\` without a value gets the variable of its name, or stays unset.

## Braces

A value arrives as it is, also with \`{{\`. Only a template of swarm's own fields that the compose file itself spells out
is expanded, such as \`{{.Node.Hostname}}\` or \`{{.Task.Slot}}\`: under \`environment\`, in \`hostname\`, and in mounts. So
\`docker service inspect\` shows other braces there as \`{{"{{"}}\`.

## Variables from files

The files in \`env_file\` of a service are read as docker compose does: with quotes, comments, \`export\`, and variables of
the stack and of earlier lines.

A file that is listed as \`{ path: web.env, format: raw }\` is read as \`docker stack deploy\` does: everything after the
first \`=\` of a line is the value, including quotes, spaces, \`#\` and \`$\`. \`envFileFormat: raw\` does that for all files
of a stack. A name without a value then needs a variable, which also replaces an empty value.

Lines that begin with \`#\` are comments. A name without \`=\` gets the variable of that name. Later files override earlier ones, and
\`environment\` overrides all of them; [merged compose files](stack-details.md#merging-compose-files) have further rules.

## Mounted files and folders

The nodes don't have the files beside a compose file. A **file** that is mounted by a relative path is sent to them as a
config: read-only, owned by root, readable by all, and executable if it is here. For a **folder**, a line under \`mounts\`
of the stack says what it is, such as \`./uploads: data\`. \`add\` writes these lines.

- \`data\` becomes a volume, here \`<stack>_folder-uploads\`. It starts with what the image has at that place, never with the files on this
  computer. A folder can't be data inside another that is.
  A new volume is given to the \`user\` of its service, or else to the image's \`USER\`. If services with different users share it,
  mount it with \`:ro\` in those that only read.
- \`content\` sends each file as a config, and hides what the image has in the folder. A change replaces the tasks. The limits are
  200 entries and 10 MB, and 1000 KB for a file; put more into an [image](images.md). Empty folders, \`.git\` and \`.state\`
  are left out, and links must lead to a file in the folder. For a file without \`:ro\`, the line confirms that it is only read.
- \`secret\` is like \`content\`, with secrets in place of configs: they are encrypted in the state, and can't be read back from
  the swarm. Files with a private key, and those named like \`.env\` or \`db.env\`, are always sent this way.
- \`source\` leaves the mount out, for sources that the image has too.

An absolute path is a path on the nodes, and must exist there, unless it has such a line too. Giving it one moves no data, so
\`up\` refuses until you have [copied the files](volumes.md#change-a-mount-or-an-image).

A volume without a name is treated like [a \`VOLUME\` of the image](volumes.md#volumes-of-images).

## Configs and secrets

The content of a config or secret is in the \`file\` that the compose file names, or in \`content\` of a config. A
secret without a file gets its content from \`secrets\` of the stack in the environment file, where it can be encrypted.
Binary content can be written there as \`data:;base64,…\`.

Swarm can't change configs and secrets, so each name ends with a hash of its content. New content gives a new object, and updates the
services. For secrets, the hash has a secret key, so that nobody can guess passwords from it.`;

const FATES = ['honoured', 'translated', 'warned', 'refused'] as const;

/** Returns the reference as Markdown, with one section for each part of a compose file. Adjacent equal parts share a section. */
export function renderComposeReference(): string {
  const sections: { places: [string, ...string[]]; text: string }[] = [];
  for (const [place, keys] of Object.entries(SUPPORT)) {
    const [text, last] = [renderKeys(keys), sections.at(-1)];
    if (last?.text === text) last.places.push(place);
    else sections.push({ places: [place], text });
  }
  return [HEAD, ...sections.flatMap(({ places, text }) => [headingOf(places), text])].join('\n\n');
}

function headingOf(places: readonly [string, ...string[]]): string {
  const [first] = places;
  if (first === '') return '## The file';
  return `${first.replace('.<name>', '').includes('.') ? '###' : '##'} ${codes(places)}`;
}

/** Lists the keys without a note first, then the others by their fate. Keys with the same note share an item. */
function renderKeys(keys: SupportTable): string {
  const byNote = new Map<string, string[]>();
  for (const fate of FATES) {
    for (const [key, support] of Object.entries(keys)) {
      const note = noteOf(support, fate);
      if (note !== undefined) byNote.set(note, [...(byNote.get(note) ?? []), key]);
    }
  }
  const plain = Object.keys(keys).filter((key) => keys[key] === 'honoured');
  const items = [...byNote].map(([note, names]) => `- ${codes(names)}${note}`);
  return [plain.length > 0 ? `Honoured: ${codes(plain)}.` : '', items.join('\n')].filter(Boolean).join('\n\n');
}

/** Returns the fate with its note; undefined if the key has another fate, or no note. */
function noteOf(support: Support, fate: (typeof FATES)[number]): string | undefined {
  if (typeof support === 'string') return undefined;
  const notes: Partial<Record<typeof fate | 'unless', string>> = support;
  const note = notes[fate];
  if (note === undefined) return undefined;
  const exception = notes.unless === undefined ? '' : ` (\`${notes.unless}\` is accepted)`;
  const label = { honoured: '', translated: ' (translated)', warned: ' (warned)', refused: ' (**refused**)' }[fate];
  // The head of the page gives this fix once.
  return `${label}: ${note.replace(/; remove the key$/, '')}${exception}`;
}

function codes(keys: readonly string[]): string {
  return keys.map((key) => `\`${key}\``).join(', ');
}
