/** The scripts that set up the kernel of a host: the modules and parameters that swarm needs, and the user's own. */
import { type HostScript } from '../../../core/hosts/script';
import modulesScript from './scripts/extra-modules.sh';
import parametersScript from './scripts/extra-parameters.sh';
import swarmModulesScript from './scripts/kernel-modules.sh';
import swarmParametersScript from './scripts/kernel-parameters.sh';
import parameterFile from './scripts/parameter-file.sh';

/** Loads the kernel modules of swarm networks. */
export const swarmModules: HostScript = { script: swarmModulesScript };

/** Sets the kernel parameters of swarm networks. */
export const swarmParameters: HostScript = { script: swarmParametersScript };

/**
 * Makes TCP begin with small packets and try larger ones (RFC 4821). On a network that drops large packets without an
 * ICMP message, the connections between the engines would hang otherwise, and tasks would never start.
 */
export const MTU_PROBING = { 'net.ipv4.tcp_mtu_probing': 2 };

/** Loads additional kernel modules. Modules that are no longer listed are not loaded at the next boot. */
export function kernelModules(names: readonly string[]): HostScript {
  return { script: modulesScript, variables: { EXTRA_MODULES: names.join('\n') } };
}

/** Sets additional kernel parameters. Parameters that are no longer listed are not set at the next boot. */
export function kernelParameters(values: Readonly<Record<string, string | number>>): HostScript {
  const lines = Object.entries(values).map(([name, value]) => `${name}=${value}`);
  return { script: parameterFile + parametersScript, variables: { EXTRA_PARAMETERS: lines.join('\n') } };
}
