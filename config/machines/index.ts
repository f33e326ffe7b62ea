/** Declares machines of each kind, and checks their settings. */
import type { MachineDeclaration } from '../../components/machines';
import type { Problem } from '../../core/problem';
import type { EnvironmentFile } from '../schema';
import { AWS_NODE_KEYS } from '../schema/machines-aws';
import { awsProblems, declareAws } from './aws';
import { containerProblems, declareContainer } from './containers';
import type { DeclarationContext } from './context';
import { declareExisting, existingProblems } from './existing';
import { declareUml, umlProblems } from './uml';
import { declareVirtualBox, virtualBoxProblems } from './virtualbox';

export function declareMachine(
  { machines, hosts }: Pick<EnvironmentFile, 'machines' | 'hosts'>,
  context: DeclarationContext,
): MachineDeclaration {
  switch (machines.kind) {
    case 'containers':
      return declareContainer(machines, context);
    case 'uml':
      return declareUml(machines, context);
    case 'virtualbox':
      return declareVirtualBox(machines, context);
    case 'existing':
      return declareExisting(hosts, context);
    case 'aws':
      return declareAws(machines, hosts, context);
  }
}

/** Checks the rules of the kind of machines that the file has. */
export function machineProblems(file: EnvironmentFile): Problem[] {
  const { machines } = file;
  switch (machines.kind) {
    case 'containers':
      return [...networkProblems(file), ...awsKeyProblems(file), ...containerProblems(file)];
    case 'uml':
      return [...fixedAddressMachineProblems(file), ...umlProblems(file, machines)];
    case 'virtualbox':
      return [...fixedAddressMachineProblems(file), ...virtualBoxProblems(file, machines)];
    case 'existing':
      return [...awsKeyProblems(file), ...existingProblems(file)];
    case 'aws':
      return [...networkProblems(file), ...awsProblems(file, machines)];
  }
}

/** Checks the rules that all machines share which are created with the `address` of their node. */
function fixedAddressMachineProblems(file: EnvironmentFile): Problem[] {
  return [...addressProblems(file), ...networkProblems(file), ...awsKeyProblems(file)];
}

/** Reports network settings for machines that get their address when they are created. */
function networkProblems({ machines, hosts, nodes }: EnvironmentFile): Problem[] {
  const paths = [
    ...(hosts.network ? ['hosts.network'] : []),
    ...nodes.flatMap(({ network }, index) => (network ? [`nodes[${index}].network`] : [])),
  ];
  const message = `is not supported for ${machines.kind} machines, which get their address when they are created; remove it`;
  return paths.map((path) => ({ path, message }));
}

/** Reports missing addresses of machines that are created with a fixed address. */
function addressProblems({ nodes }: EnvironmentFile): Problem[] {
  return nodes.flatMap(({ address }, index) => {
    const message = address === undefined ? 'missing' : 'must be text, as the machine is created with this address';
    return typeof address === 'string' ? [] : [{ path: `nodes[${index}].address`, message }];
  });
}

function awsKeyProblems({ machines, nodes }: EnvironmentFile): Problem[] {
  return nodes.flatMap((node, index) =>
    AWS_NODE_KEYS.filter((key) => node[key] !== undefined).map((key) => ({
      path: `nodes[${index}].${key}`,
      message: `is only supported for aws machines, not for ${machines.kind}; remove it`,
    })),
  );
}
