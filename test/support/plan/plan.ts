/**
 * Runs the program, and returns what it requests from the Pulumi engine, in a form that is easy to read and compare.
 */
import { spawn } from 'node:child_process';
import { createRequire } from 'node:module';
import * as path from 'node:path';
import type { RegisterResourceRequest, ResourceInvokeRequest } from '@pulumi/pulumi/proto/resource_pb';
import type { Struct } from 'google-protobuf/google/protobuf/struct_pb';
import { childPath, UNKNOWN, type Value } from '../../../core/state/values';
import { decode } from '../../../provider/protocol/values';
import { shortType, typeAndName } from './names';
import { Recorder, type Circumstances } from './recorder';

const ROOT = path.resolve(__dirname, '../../..');

/** Timeout for a run, which takes about a second on an idle computer. */
const RUN_SECONDS = 60;

interface PlannedResource {
  resource: string;
  parent?: string;
  inputs?: unknown;
  options?: Record<string, unknown>;
}

export interface Plan {
  /** Sorted by type and name. */
  resources: PlannedResource[];
  /** Calls of functions, such as `aws:ec2/getInstances`, sorted. */
  lookups: Record<string, unknown>[];
  /** Outputs of the stack. */
  outputs: Record<string, unknown>;
}

export interface RunOptions extends Circumstances {
  /** Name of the environment. */
  environment: string;
  /** Value of `swarm:environment`. */
  value: unknown;
  /** Home folder with SSH keys and known hosts. */
  home: string;
  /** Path of the program, in the folder of its project. Default: that of the clone. */
  program?: string;
}

/** A failed run, with its messages and the resources that it had registered. */
export class FailedRun extends Error {
  constructor(
    status: number | null,
    readonly complaints: readonly string[],
    readonly resources: readonly string[],
  ) {
    super(`the program ended with ${String(status)}:\n${complaints.join('\n')}`);
  }
}

/**
 * Runs the program like the language host does for a preview, but with a {@link Recorder} as the engine.
 * @throws FailedRun
 */
export async function planOf(options: RunOptions): Promise<Plan> {
  const { environment, value, home, program = path.join(ROOT, 'program.js'), ...circumstances } = options;
  const recorder = new Recorder(circumstances);
  const address = await recorder.listen();
  try {
    const where = [
      '--monitor',
      address,
      '--engine',
      address,
      '--organization',
      'organization',
      '--project',
      'swarm',
      '--stack',
      environment,
    ];
    const args = [...where, '--pwd', path.dirname(program), '--dry-run', '--parallel', '16', path.basename(program)];
    const runner = createRequire(program).resolve('@pulumi/pulumi/cmd/run');
    const status = await run([runner, ...args], {
      PATH: process.env.PATH,
      HOME: home,
      SWARM_CACHE: path.join(home, '.cache'),
      PULUMI_CONFIG: JSON.stringify({ 'swarm:environment': JSON.stringify(value) }),
      PULUMI_CONFIG_SECRET_KEYS: '[]',
    });
    const resources = recorder.registrations.map(readRegistration).sort(byName);
    if (status !== 0 || recorder.complaints.length > 0) {
      const names = resources.map(({ resource }) => resource);
      throw new FailedRun(status, recorder.complaints, names);
    }
    return {
      resources,
      lookups: recorder.lookups.map(readLookup).sort(byText),
      outputs: readable(recorder.outputs),
    };
  } finally {
    recorder.close();
  }
}

function run(args: string[], environment: NodeJS.ProcessEnv): Promise<number | null> {
  const program = spawn(process.execPath, args, {
    cwd: ROOT,
    env: environment,
    stdio: ['ignore', 'ignore', 'inherit'],
    timeout: RUN_SECONDS * 1000,
  });
  return new Promise((resolve, reject) => {
    program.once('error', reject);
    program.once('exit', resolve);
  });
}

function readRegistration(request: RegisterResourceRequest): PlannedResource {
  const inputs = readable(request.getObject());
  const options = readOptions(request);
  return {
    resource: `${shortType(request.getType())} ${request.getName()}`,
    ...(request.getParent() === '' ? {} : { parent: typeAndName(request.getParent()) }),
    ...(Object.keys(inputs).length > 0 ? { inputs } : {}),
    ...(Object.keys(options).length > 0 ? { options } : {}),
  };
}

/** Returns the options that are set. Dependencies that follow from the inputs are left out. */
function readOptions(request: RegisterResourceRequest): Record<string, unknown> {
  const implied = [...request.getPropertydependenciesMap().entries()].flatMap(([, urns]) => urns.getUrnsList());
  const options = {
    provider: providerName(request.getProvider()),
    dependsOn: namesOf(request.getDependenciesList().filter((urn) => !implied.includes(urn))),
    protect: request.getProtect(),
    ignoreChanges: request.getIgnorechangesList().sort(),
    replaceOnChanges: request.getReplaceonchangesList().sort(),
    deleteBeforeReplace: request.getDeletebeforereplace(),
    deletedWith: request.getDeletedwith() === '' ? undefined : typeAndName(request.getDeletedwith()),
    replaceWith: namesOf(request.getReplaceWithList()),
    retainOnDelete: request.getRetainondelete(),
    secretOutputs: request.getAdditionalsecretoutputsList().sort(),
    version: request.getVersion(),
  };
  const says = (value: unknown): boolean => (Array.isArray(value) ? value.length > 0 : Boolean(value));
  return Object.fromEntries(Object.entries(options).filter(([, value]) => says(value)));
}

function readLookup(request: ResourceInvokeRequest): Record<string, unknown> {
  return {
    lookup: request.getTok(),
    inputs: readable(request.getArgs()),
    provider: providerName(request.getProvider()),
  };
}

function namesOf(urns: readonly string[]): string[] {
  return urns.map(typeAndName).sort();
}

/** Returns the name of a provider; undefined for `swarm`, which all resources share. @param reference URN and id */
function providerName(reference: string): string | undefined {
  const name = reference === '' ? undefined : typeAndName(reference.split('::').slice(0, -1).join('::'));
  return name === 'providers.swarm swarm' ? undefined : name;
}

/** Converts properties to readable values. Secrets are hidden, and {@link ABBREVIATIONS} are applied. */
function readable(struct: Struct | undefined): Record<string, unknown> {
  const { value, secretPaths } = decode(struct);
  const walk = (item: Value | undefined, at: string): unknown => {
    if (secretPaths.has(at)) return '[secret]';
    if (item === UNKNOWN) return '[unknown]';
    // The tag of a built image is a hash of files and their permissions, which may change.
    if (typeof item === 'string') return item.replace(/:[0-9a-f]{16}\b/, ':[content]');
    if (Array.isArray(item)) return item.map((one, index) => walk(one, childPath(at, index)));
    if (typeof item !== 'object' || item === null) return item;
    return Object.fromEntries(Object.entries(item).map(([key, child]) => [key, walk(child, childPath(at, key))]));
  };
  const shown = Object.entries(value).map(([key, item]) => [
    key,
    (secretPaths.has(key) ? undefined : ABBREVIATIONS[key]?.(item)) ?? walk(item, key),
  ]);
  return Object.fromEntries(shown) as Record<string, unknown>;
}

/** Shorter values for inputs that would repeat the same data, or that other tests check. */
const ABBREVIATIONS: Record<string, (value: Value | undefined) => unknown> = {
  managers: (value) =>
    Array.isArray(value)
      ? value.map((one) => (one === UNKNOWN ? '[unknown]' : ((one as { name?: string } | null)?.name ?? one)))
      : undefined,
  stdin: (value) => (typeof value === 'string' ? setUpVariables(value) : undefined),
  compose: () => '[compose file]',
};

/** Returns the variables at the beginning of a set-up script. The script itself is covered by other tests. */
function setUpVariables(script: string): Record<string, string | string[]> {
  const assignments = script.matchAll(/^([A-Z][A-Z_]*)='((?:[^']|'\\'')*)'$/gm);
  return Object.fromEntries(
    [...assignments].map(([, name = '', text = '']) => {
      const lines = text.replaceAll("'\\''", "'").split('\n');
      return [name, lines.length > 1 ? lines : text];
    }),
  );
}

function byName(one: PlannedResource, other: PlannedResource): number {
  return one.resource.localeCompare(other.resource, 'en', { numeric: true });
}

function byText(one: unknown, other: unknown): number {
  return JSON.stringify(one) < JSON.stringify(other) ? -1 : 1;
}
