/** Reads the swarm id from a node's certificate. A worker's engine only knows the addresses of managers. */
import { X509Certificate } from 'node:crypto';
import { quote } from '../../../core/ssh/shell';
import { type ConnectedMachine } from '../../../operations/access/access';
import { type OperationContext } from '../../protocol/resource';

/**
 * Returns the id of the swarm that a machine's engine is a member of; undefined if it has never joined one, or has
 * left. An engine gets its certificate when it joins, with the swarm id as the organization (swarmkit,
 * ca/certificates.go).
 * @param root data folder of the engine. Default: the engine is asked for it
 */
export async function swarmIdOf(
  { ssh, api }: ConnectedMachine,
  { signal }: Pick<OperationContext, 'signal'>,
  root?: string,
): Promise<string | undefined> {
  const folder = root ?? (await api.info({ signal })).DockerRootDir;
  const file = quote(`${folder}/swarm/certificates/swarm-node.crt`);
  const text = await ssh.run('reading the certificate of its swarm', `[ ! -e ${file} ] || cat ${file}`, { signal });
  if (text === '') return undefined;
  const { subject } = new X509Certificate(text);
  return /^O=(.*)$/m.exec(subject)?.[1] ?? subject;
}
