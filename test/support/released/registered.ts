/** The resources that a release registered for the environments of test/released/environments, with stand-in plugins. */
import { existsSync, readFileSync } from 'node:fs';
import * as path from 'node:path';
import { parse } from 'yaml';
import { type ExportedState } from '../environment';
import { PRIVATE_KEY } from '../environment-file';
import { RELEASED } from './fixtures';
import { Project, type ProjectOptions } from './project';
import { idOf, outputsOf, type Properties, typeOf } from './stand-in';
import { needs } from '../needs';

needs('namespaces', 'ip');

/** Names of the files in test/released/environments that describe an environment. */
export const KINDS = ['aws', 'boards', 'lab', 'virtualbox'];

/** Files that these environments need in the home folder. */
export const HOME_FILES = { '.ssh/id_ed25519': PRIVATE_KEY };

const STACK = 'released';
const PREFIX = `urn:pulumi:${STACK}::swarm::`;

/** A line of a recording. URNs lack {@link PREFIX}; components have no inputs, and providers have no provider. */
type Line = [urn: string, parent: string, provider?: string, inputs?: Properties];

interface StoredResource {
  urn: string;
  type: string;
  custom: boolean;
  parent?: string;
  provider?: string;
  inputs?: Properties;
}

/** Returns a project without a network, whose plugins are all stand-ins. @param home see `makeHome` */
export function projectWithStandIns(home: string, options: Pick<ProjectOptions, 'program' | 'root'>): Project {
  const isolated = { standIns: ['aws', 'command', 'docker', 'swarm'] };
  return new Project(STACK, { ...options, isolated, variables: { HOME: home, SWARM_CACHE: home } });
}

/** Returns the value of `swarm:environment` for a kind of machines: the release's own, if it refused the shared one. */
export function environmentOf(release: string, kind: string): object {
  const own = path.join(RELEASED, release, `${kind}.yaml`);
  const file = existsSync(own) ? own : path.join(RELEASED, 'environments', `${kind}.yaml`);
  return parse(readFileSync(file, 'utf8')) as object;
}

/** Returns the text of a recording, with a line of JSON for each resource. */
export function recordingOf({ deployment }: ExportedState): string {
  const lines = (deployment.resources as StoredResource[]).map(
    ({ urn, custom, parent = '', provider = '', inputs }) => {
      const line: Line = custom ? [urn, parent, provider.replace(/::[^:]*$/, ''), inputs ?? {}] : [urn, parent];
      return `${JSON.stringify(line).replaceAll(PREFIX, '')}\n`;
    },
  );
  return lines.join('');
}

/** Returns the state of a recording. */
export function stateOf(recording: string): ExportedState {
  const lines = recording.trimEnd().split('\n');
  const resources = lines.map((line) => {
    const [name, parent, provider, inputs] = JSON.parse(line) as Line;
    const urn = PREFIX + name;
    return {
      urn,
      type: typeOf(urn),
      ...(parent && { parent: PREFIX + parent }),
      ...(provider && { provider: `${PREFIX}${provider}::${idOf(PREFIX + provider)}` }),
      ...(inputs && { custom: true, id: idOf(urn), inputs, outputs: outputsOf(urn, inputs) }),
    };
  });
  const state = { version: 3, deployment: { resources } };
  return state;
}
