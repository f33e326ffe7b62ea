/**
 * Gives the provider the connections and compose files for `pulumi import`. An import runs no program, and only has the
 * id of a resource. The rest is in the environment file, which Pulumi passes to the provider as configuration. The
 * provider loads this file only for imports.
 */
import { knownTexts } from '../components/deferred';
import { withPassedValues } from '../config/file/passed-values';
import { MergedSettings } from '../config/file/shared';
import { traitsOf } from '../config/machines/kinds';
import { environmentSchema, type EnvironmentFile } from '../config/schema';
import { Connections } from '../config/ssh';
import { declareBuilds } from '../config/stacks/builds';
import { composeLoader, composeOf } from '../config/stacks/files';
import { listingsOf, textsOf } from '../core/compose/load/reading';
import { hasCode } from '../core/errors';
import { type ImportSource, refused } from '../core/state/import-source';

/**
 * Reads the value of `swarm:environment`.
 * @param what the imported resource, for messages: `node4`
 * @throws StepError if the value is missing or describes machines that pulumi up creates
 */
export function importSource(configuration: string | undefined, what: string): ImportSource {
  const passed = withPassedValues(withSharedFiles(parse(configuration), what), process.env);
  const [unset] = passed.problems;
  if (unset) throw refused(what, `${unset.path} needs an environment variable that is not set`, 'set it as for `up`');
  const file = environmentSchema.safeParse(passed.settings);
  if (!file.success) {
    throw refused(what, 'the environment file is missing or invalid', 'describe the machines there first');
  }
  if (traitsOf(file.data.machines.kind).isCreated) {
    const cause = `machines of the kind ${file.data.machines.kind} can't be imported, because pulumi up creates them`;
    throw refused(what, cause, 'run `pulumi up`: it adopts a swarm that these machines already form');
  }
  const nodes = connectionsOf(file.data, what);
  const roles = new Map(file.data.nodes.map(({ name, role }) => [name, role]));
  return {
    nodes,
    managers: nodes.filter(({ name }) => roles.get(name) === 'manager'),
    stacks: stacksOf(file.data, what),
  };
}

function connectionsOf({ nodes, ssh }: EnvironmentFile, what: string): ImportSource['nodes'] {
  const isPreview = false;
  // Host keys that Pulumi has recorded aren't available during an import.
  const connections = new Connections({ ...ssh, recordHostKeys: false }, isPreview);
  const reached = nodes.map((node, index) => {
    const { connection, jumpHost } = connections.forExisting(node, `nodes[${index}]`);
    return {
      name: node.name,
      address: node.address ?? connection.host,
      connection: { ...connection, ...(jumpHost && { proxy: jumpHost.connection }) },
    };
  });
  const [problem] = connections.problems;
  if (problem) throw refused(what, `${problem.path}: ${problem.message}`, 'correct the environment file');
  // The cast is safe: settings from a file are plain values, never outputs of other resources.
  return reached as ImportSource['nodes'];
}

/** Returns the compose inputs of each stack's resource, by name of the stack. Empty inputs are left out. */
function stacksOf(file: EnvironmentFile, what: string): ImportSource['stacks'] {
  const load = composeLoader();
  const { environment } = declareBuilds(file, [], load);
  return Object.fromEntries(
    Object.entries(environment.stacks).map(([name, entry]) => {
      const read = composeOf(name, entry, {
        load,
        images: environment.images,
      });
      if ('failure' in read) throw refused(what, read.failure, 'correct the environment file');
      const { text, file, layers, overrides, overridesPlace, variablesFrom, profiles, envFileFormat, mounts } =
        read.compose;
      const mountedFiles = listingsOf(read.compose.mounted);
      const layerInputs = layers.map((layer) => ({ compose: layer.text, file: layer.file }));
      const [files, envFiles] = [textsOf(read.compose.files), textsOf(read.compose.envFiles)];
      return [
        name,
        {
          file,
          compose: text,
          variables: knownTexts(entry.variables),
          ...(layerInputs.length > 0 && { layers: layerInputs }),
          ...(Object.keys(overrides).length > 0 && { overrides, overridesPlace }),
          ...(variablesFrom && { variablesFrom: [...variablesFrom] }),
          ...(profiles && { profiles: [...profiles] }),
          ...(envFileFormat && { envFileFormat }),
          ...(entry.stableHostnames !== undefined && { stableHostnames: entry.stableHostnames }),
          ...(mounts && { mounts }),
          ...(Object.keys(mountedFiles).length > 0 && { mountedFiles }),
          ...(Object.keys(files).length > 0 && { files }),
          ...(Object.keys(envFiles).length > 0 && { envFiles }),
        },
      ];
    }),
  );
}

function withSharedFiles(settings: unknown, what: string): unknown {
  try {
    return new MergedSettings('the environment file', settings).value;
  } catch (error) {
    throw hasCode(error, 'shared-file') ? refused(what, error.message, 'correct that file') : error;
  }
}

function parse(configuration: string | undefined): unknown {
  try {
    return JSON.parse(configuration ?? '');
  } catch {
    return undefined;
  }
}
