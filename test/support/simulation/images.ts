/** Simulates building and copying images, which have no layers here. test/matrix/node-images does it on real engines. */
import { gunzipSync } from 'node:zlib';
import { variableIn } from './host';
import { type SimulatedMachine } from './machine';
import { type Script } from './shell';

function tagsOf({ images }: SimulatedMachine, command: string): string {
  const prefix = `${command.split(' ').at(-1)?.replaceAll("'", '') ?? ''}:`;
  return [...images].flatMap((image) => (image.startsWith(prefix) ? `${image.slice(prefix.length)}\n` : [])).join('');
}

export const IMAGE_SCRIPTS: Script[] = [
  {
    name: 'images',
    matches: (command) => command.startsWith("docker version --format '{{.Server.Arch}}' "),
    run: (machine, _stdin, command) => `${machine.engineArchitecture}\nx86_64\n${tagsOf(machine, command)}`,
  },
  { name: 'layers', matches: (command) => command.includes('.RootFS.Layers'), run: () => '' },
  // Only earlier releases list images like this.
  {
    name: 'images',
    matches: (command) => command.startsWith('docker image ls '),
    run: (machine, _stdin, command) => tagsOf(machine, command),
  },
  { name: 'BuildKit', matches: (_command, stdin) => stdin.includes('\nhas_buildkit() '), run: () => '' },
  {
    name: 'list context',
    matches: (_command, stdin) => stdin.includes('/pulumi-swarm/contexts\n'),
    run: (_machine, stdin) => `/copy/${variableIn(stdin, 'NAME') ?? ''}\0`,
  },
  {
    name: 'send context',
    matches: (command) => command.startsWith("cd '/copy/"),
    run: ({ contexts }, _stdin, command, bytes) => {
      // The list of a copy is always empty, so each archive has the whole context.
      if (bytes) contexts.set(command.split("'")[1] ?? '', gunzipSync(bytes).toString());
      return '';
    },
  },
  {
    name: 'build',
    matches: (command, stdin) => command.startsWith('docker build ') || stdin.includes('\n  docker build '),
    run: ({ images, contexts, builds }, stdin, command) => {
      const image = /--tag=([^\s']+)/.exec(command + stdin)?.[1] ?? '';
      const context = contexts.get(variableIn(stdin, 'FOLDER') ?? '') ?? '';
      if (context.includes('\nRUN exit 1\n'))
        throw new Error('process "/bin/sh -c exit 1" did not complete successfully');
      images.add(image);
      builds.set(image, context);
      return '';
    },
  },
  {
    name: 'remove images',
    matches: (_command, stdin) => stdin.includes('\ndocker image rm "$@"\n'),
    run: ({ images, tasks }, stdin) => {
      for (const image of images)
        if (stdin.includes(` '${image}'`) && !tasks.some((task) => task.image === image)) images.delete(image);
      return '';
    },
  },
  {
    name: 'save',
    matches: (_command, stdin) => stdin.startsWith("{\nIMAGE='"),
    run: ({ images }, stdin) => [...images].find((image) => stdin.includes(`IMAGE='${image}'`)) ?? '',
  },
  {
    name: 'load',
    matches: (command) => command.includes('docker load --quiet && '),
    run: ({ images }, archive) => {
      images.add(archive);
      return '';
    },
  },
];
