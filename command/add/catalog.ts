/** The stacks that `add` copies into a project. None needs a registry: every node builds their images. */
import { secretSetLine } from '../../config/file/secret-names';
import { page, subcommandLine } from '../../core/command-line';

export const RECEIVERS = ['webhook', 'ntfy'] as const;

export interface AddRequest {
  environment: string;
  /** Name of the environment's first manager. */
  manager: string;
  alarms?: (typeof RECEIVERS)[number];
}

export interface ShippedStack {
  /** Files and folders of the package's `stacks`, by their path in the new stack's folder. */
  sources: Readonly<Record<string, string>>;
  /** Changes the text of its compose file. */
  adapt?: (compose: string) => string;
  /** Entries for `images` of the environment. */
  images: Readonly<Record<string, { context: string }>>;
  /** Its entry for `stacks`. */
  entry: Readonly<Record<string, unknown>>;
  /** Commands to run before `up`, and after it. */
  before: readonly string[];
  after: readonly string[];
  note?: string;
}

export const CATALOG = { visualizer, registry, wordpress };

function visualizer({ environment, alarms }: AddRequest): ShippedStack {
  const compose = 'stacks/visualizer/compose.yaml';
  const receivers = [...RECEIVERS, 'mail'].map((name) => `alarms/${name}.yaml`);
  return {
    sources: {
      'compose.yaml': 'visualizer/compose.yaml',
      visualizer: 'home/visualizer',
      ...Object.fromEntries(receivers.map((file) => [file, `home/${file}`])),
    },
    images: { visualizer: { context: 'stacks/visualizer/visualizer' } },
    entry: {
      compose: alarms ? [compose, `stacks/visualizer/alarms/${alarms}.yaml`] : compose,
      images: { VISUALIZER_IMAGE: 'visualizer' },
    },
    before: alarms ? [secretSetLine(environment, ['stacks', 'visualizer', 'secrets', `${alarms}-url`])] : [],
    after: [subcommandLine('tunnel', environment, 'visualizer_visualizer:8080')],
    note: alarms ? undefined : 'It shows alarms. To have them sent, see stacks/visualizer/visualizer/README.md.',
  };
}

function registry({ manager }: AddRequest): ShippedStack {
  return {
    sources: { 'compose.yaml': 'registry/compose.yaml' },
    images: {},
    entry: {
      compose: 'stacks/registry/compose.yaml',
      variables: { REGISTRY_PLACEMENT: `node.hostname == ${manager}` },
    },
    before: [],
    after: [],
    note:
      'warning: whoever reaches port 5000 of a node can pull and push images. Block it for other networks before `up`: ' +
      page('images.md'),
  };
}

function wordpress({ environment }: AddRequest): ShippedStack {
  return {
    sources: { '.': 'wordpress' },
    adapt: withLocalVolumes,
    images: {
      wordpress: { context: 'stacks/wordpress/wordpress' },
      'wordpress-db': { context: 'stacks/wordpress/db' },
    },
    entry: {
      compose: 'stacks/wordpress/compose.yaml',
      images: { WORDPRESS_IMAGE: 'wordpress', DB_IMAGE: 'wordpress-db' },
    },
    before: [`${secretSetLine(environment, ['stacks', 'wordpress', 'secrets', 'db-password'])} --generate`],
    after: [],
    note: 'It answers on port 8000 of every node. Whoever comes there first sets it up, so do that at once.',
  };
}

/** Replaces the volumes on NFS, which few have, by volumes on the nodes. */
function withLocalVolumes(compose: string): string {
  const services = compose.slice(compose.indexOf('\nservices:'), compose.lastIndexOf('\nvolumes:'));
  return `# WordPress with MariaDB. Each keeps its data in a volume on its node: ${page('volumes.md')}${services}
volumes:
  database: {}
  uploads: {}
`;
}
