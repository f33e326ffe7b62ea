/**
 * Collects the networks, volumes, configs and secrets that the services of a running stack use, for the compose file
 * that is written from these services when an existing swarm is taken over.
 */
import { chosenOptions } from '../../docker/network-options';
import type { ApiMount, ApiNetwork, ApiSwarmFile } from '../../docker/types';
import { withoutEncryption } from '../../swarm/encryption';
import { stackOf } from '../../swarm/specs';
import { ownLabels, withoutHash } from '../objects';
import { keyFor, Names, withoutStack } from './names';
import { pruned } from './text';
import type { Variables } from './variables';

/** What a swarm has besides its services. */
export interface SwarmObjects {
  networks: readonly ApiNetwork[];
  configs: readonly ApiSwarmFile[];
  /** Returns true for a subnet that swarm may have assigned itself. */
  isAssigned: (subnet: string) => boolean;
}

type Section = 'networks' | 'volumes' | 'configs' | 'secrets';
type Entry = Record<string, unknown>;

/** Each method declares an object on its first use, and returns the object's key in the compose file. */
export class Declarations {
  /** The contents of configs, by their paths from the compose file. */
  readonly files = new Map<string, Buffer>();
  /** Names of the stack's own networks that are declared external, as no compose file could make them. */
  readonly undescribedNetworks = new Set<string>();
  private readonly entries: Record<Section, [string, Entry | null][]> = {
    networks: [],
    volumes: [],
    configs: [],
    secrets: [],
  };
  private readonly names = { networks: new Names(), volumes: new Names(), configs: new Names(), secrets: new Names() };
  private readonly keys = new Map<string, string>();

  constructor(
    private readonly stack: string,
    private readonly swarm: SwarmObjects,
    private readonly variables: Variables,
  ) {}

  /**
   * Declares a network. It is external if it belongs to another stack or none, or if a compose file can't describe it.
   * @param target the id or name of a network
   */
  network(target: string): string {
    const network = this.swarm.networks.find(({ Id, Name }) => Id === target || Name === target);
    if (!network || stackOf(network) !== this.stack) return this.external('networks', network?.Name ?? target);
    if (!isDescribable(network)) {
      this.undescribedNetworks.add(network.Name);
      return this.external('networks', network.Name);
    }
    const { Name, Options, Labels, Attachable, Internal, IPAM } = withoutEncryption(network);
    const subnets = (IPAM?.Config ?? []).flatMap(({ Subnet }) => Subnet ?? []);
    return this.declare('networks', Name, Name, (key) => ({
      name: this.explicitName(key, Name),
      driver_opts: chosenOptions(Options),
      attachable: Attachable || undefined,
      internal: Internal === true || undefined,
      labels: this.variables.inRecord(key, ownLabels(Labels)),
      // `ipam` is left out if the network has no subnets, or only those that swarm may have chosen.
      ipam: subnets.every(this.swarm.isAssigned) ? undefined : { config: subnets.map((subnet) => ({ subnet })) },
    }));
  }

  /** Declares a volume. Swarm stores a volume's settings in each mount, so mounts that differ get separate keys. */
  volume(name: string, { Labels, DriverConfig }: ApiMount['VolumeOptions'] = {}): string {
    if (stackOf({ Labels }) !== this.stack) return this.external('volumes', name);
    return this.declare('volumes', name, [name, Labels, DriverConfig], (key) => ({
      name: this.explicitName(key, name),
      driver: DriverConfig?.Name === '' ? undefined : DriverConfig?.Name,
      driver_opts: this.variables.inRecord(key, DriverConfig?.Options),
      labels: this.variables.inRecord(key, ownLabels(Labels)),
    }));
  }

  /**
   * Declares a config, with a file for its content; as external if the content isn't known. The hash at the end of a
   * name is dropped, as a deployment appends it again, unless another config has the name without the hash.
   */
  config(name: string): string {
    const { Data, Labels, Templating } = this.swarm.configs.find(({ Spec }) => Spec.Name === name)?.Spec ?? {};
    if (Data === undefined) return this.external('configs', name);
    const base = withoutHash(name);
    const isBaseFree = this.swarm.configs.every(({ Spec }) => Spec.Name === name || Spec.Name !== base);
    const declared = isBaseFree ? base : name;
    return this.declare('configs', declared, name, (key) => {
      this.files.set(`configs/${key}`, Buffer.from(Data, 'base64'));
      return {
        name: this.explicitName(key, declared),
        file: `./configs/${key}`,
        template_driver: Templating?.Name,
        labels: ownLabels(Labels),
      };
    });
  }

  /** Declares a secret as external, as the Engine API doesn't return the content of secrets. */
  secret(name: string): string {
    return this.external('secrets', name);
  }

  /** The sections of the compose file that have entries. */
  get sections(): Partial<Record<Section, Entry>> {
    // Compose declares the default network itself.
    const networks = this.entries.networks.filter(([key, entry]) => key !== 'default' || entry !== null);
    const sections = Object.entries({ ...this.entries, networks }).filter(([, entries]) => entries.length > 0);
    return Object.fromEntries(sections.map(([section, entries]) => [section, Object.fromEntries(entries)]));
  }

  private external(section: Section, name: string): string {
    return this.declare(section, name, ['external', name], (key) => ({
      external: true,
      name: key === name ? undefined : name,
    }));
  }

  /**
   * Returns the key of an object, and adds its entry on the first use.
   * @param identity the same for all uses that can share an entry
   */
  private declare(section: Section, name: string, identity: unknown, entryFor: (key: string) => Entry): string {
    const id = JSON.stringify([section, identity]);
    const known = this.keys.get(id);
    if (known !== undefined) return known;
    const key = this.names[section].take(keyFor(withoutStack(this.stack, name)));
    const entry = pruned(entryFor(key));
    this.entries[section].push([key, Object.keys(entry).length > 0 ? entry : null]);
    this.keys.set(id, key);
    return key;
  }

  /** Returns the value for `name:`, or undefined if the name is the default, `<stack>_<key>`. */
  private explicitName(key: string, name: string): string | undefined {
    return name === `${this.stack}_${key}` ? undefined : name;
  }
}

/** True if a compose file can express all settings of the network. */
function isDescribable({ Driver, EnableIPv6, IPAM }: ApiNetwork): boolean {
  const hasRange = (IPAM?.Config ?? []).some(({ IPRange = '' }) => IPRange !== '');
  return Driver === 'overlay' && EnableIPv6 !== true && !hasRange && ['', 'default'].includes(IPAM?.Driver ?? '');
}
