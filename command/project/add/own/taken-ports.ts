/** Lets `add` warn of a new stack's published ports that another stack or the HTTPS proxy has already. */
import * as path from 'node:path';
import { valueAt } from '../../../../config/file/edit';
import { page } from '../../../../core/command-line';
import { fromCompose, loadComposeFiles, parseWithFiles } from '../../../../core/compose/files';
import type { StackModel } from '../../../../core/compose/model';
import { readModel } from '../../../../core/compose/read/stack';
import { describePort, portName, type ServicePort, servicePorts } from '../../../../core/hosts/published-ports';
import { publishedPorts } from '../../../../core/https/sites';
import { readSource } from '../../../../core/read-text';
import { isRecord } from '../../../../core/records';
import { section } from './notes';

interface Surroundings {
  /** The value of `swarm:environment`. */
  settings: unknown;
  /** The project's folder. */
  folder: string;
  /** Names of the other stacks. */
  others: readonly string[];
}

/** Returns the lines of the warning. Only ports of the routing mesh with a fixed number are compared. */
export function takenPortNotes(stack: string, model: StackModel, { settings, folder, others }: Surroundings): string[] {
  const inMesh = ({ mode, published }: ServicePort): boolean => mode !== 'host' && published !== undefined;
  const https = valueAt(settings, ['https']);
  const proxyPorts = https === undefined ? [] : publishedPorts({ http: valueAt(https, ['http']) !== false });
  const owners = new Map<string, string>([
    ...proxyPorts.map((port) => [`${port}/tcp`, 'the HTTPS proxy'] as const),
    ...others
      .flatMap((name) => portsOf(name, valueAt(settings, ['stacks', name]), folder).filter(inMesh))
      .map((port) => [portName(port), port.service] as const),
  ]);
  return section(
    `up refuses these ports. Publish others, or remove them and give the service a site (${page('https.md')}):`,
    servicePorts(stack, model).flatMap((port) => {
      const owner = owners.get(portName(port));
      return owner !== undefined && inMesh(port) ? `${describePort(port)} is taken by ${owner}` : [];
    }),
  );
}

/**
 * Lists the ports of another stack, as far as its compose files can be read without its secrets. Errors are ignored:
 * the preview reports them.
 * @param entry the stack's entry in the environment file
 */
function portsOf(stack: string, entry: unknown, folder: string): ServicePort[] {
  const listAt = (key: string): string[] => [valueAt(entry, [key])].flat().filter((one) => typeof one === 'string');
  const pathsAt = (key: string): string[] => listAt(key).map((file) => path.resolve(folder, file));
  const loaded = listAt('compose').length > 0 ? loadComposeFiles(pathsAt('compose'), readSource) : undefined;
  if (!loaded || 'failure' in loaded) return [];
  const written = valueAt(entry, ['variables']);
  const variables = Object.entries(isRecord(written) ? written : {});
  // A mapping, such as `{ secure: … }` or `{ fromEnvironment: … }`, stands for a value that is unknown here.
  const plainVariables = variables.filter(([, value]) => !isRecord(value));
  const settings = {
    variables: Object.fromEntries(plainVariables.map(([name, value]) => [name, String(value)])),
    unknown: variables.filter(([, value]) => isRecord(value)).map(([name]) => name),
    variablesFrom: fromCompose(loaded.files.file, pathsAt('variablesFrom')),
    profiles: valueAt(entry, ['profiles']) === undefined ? undefined : listAt('profiles'),
  };
  return servicePorts(stack, readModel(parseWithFiles({ ...loaded.files, ...settings }, readSource).root));
}
