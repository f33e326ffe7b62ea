/**
 * The ready-made stacks that `add` copies into a project: the visualizer, a registry and WordPress. Each function
 * describes one of them, and subcommand.ts writes its files and settings. None needs a registry: a node builds their
 * images.
 */
import { secretSetLine } from '../../../config/file/secret-names';
import { commandLine, page } from '../../../core/command-line';
import type { StackPort } from './ports';

/** Where the visualizer can send its alarms: the values of `--alarms`. */
export const RECEIVERS = ['webhook', 'ntfy'] as const;

export interface AddRequest {
  environment: string;
  /** Name of the environment's first manager. */
  manager: string;
  alarms?: (typeof RECEIVERS)[number];
}

export interface ShippedStack {
  /** What to copy. A key is a path in the new stack's folder, and its value the source in the package's `stacks`. */
  sources: Readonly<Record<string, string>>;
  /** Changes the text of the compose file while it is copied. */
  adapt?: (compose: string) => string;
  /** Entries for `images` of the environment. */
  images: Readonly<Record<string, { context: string }>>;
  /** The stack's entry under `stacks` in the environment file. */
  entry: Readonly<Record<string, unknown>>;
  /** The port that the stack publishes, for which the environment may need a firewall rule. */
  published?: StackPort;
  /**
   * The files that keep strangers out of the stack. `add` overwrites no file, so it fails if the project already has
   * one of `files` without `word` in its text. `risk` says in that error what could happen.
   */
  protection?: { files: readonly string[]; word: string; risk: string };
  /** Commands to run before `up`, and after it. */
  before: readonly string[];
  after: readonly string[];
  /** Printed for the user when the stack has been added. */
  note: string;
}

export const CATALOG = { visualizer, registry, wordpress };

function visualizer({ environment, alarms }: AddRequest): ShippedStack {
  const compose = 'stacks/visualizer/compose.yaml';
  const receivers = [...RECEIVERS, 'mail'].map((name) => `alarms/${name}.yaml`);
  return {
    sources: {
      'compose.yaml': 'visualizer/compose.yaml',
      visualizer: 'visualizer/visualizer',
      ...Object.fromEntries(receivers.map((file) => [file, `visualizer/${file}`])),
    },
    images: { visualizer: { context: 'stacks/visualizer/visualizer' } },
    entry: {
      compose: alarms ? [compose, `stacks/visualizer/alarms/${alarms}.yaml`] : compose,
      images: { VISUALIZER_IMAGE: 'visualizer' },
    },
    before: alarms ? [secretSetLine(environment, ['stacks', 'visualizer', 'secrets', `${alarms}-url`])] : [],
    after: [commandLine('tunnel', environment, 'visualizer_visualizer:8080')],
    note:
      'The page has no login, so it publishes no port: `tunnel` opens it.' +
      (alarms ? '' : '\nIt shows alarms. To have them sent, see stacks/visualizer/visualizer/README.md.'),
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
    // The registry has no login, so only the nodes (`members`) may reach it.
    published: { port: 5000, audience: 'members' },
    before: [],
    after: [],
    note: `Every node pulls and pushes at 127.0.0.1:5000: ${page('images.md')}`,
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
      // `source` leaves this mount out: WordPress's plugins and themes come with the image.
      mounts: { 'wordpress:/var/www/html': 'source' },
    },
    published: { port: 8000, audience: 'everybody' },
    protection: {
      files: ['wordpress/Dockerfile', 'wordpress/entrypoint.sh', 'wordpress/php.ini'],
      word: 'installer-password',
      risk: 'anybody could set WordPress up',
    },
    before: [`${secretSetLine(environment, ['stacks', 'wordpress', 'secrets', 'db-password'])} --generate`],
    after: [commandLine('exec', environment, 'wordpress_wordpress -- cat /run/installer-password')],
    note:
      'The installer asks for a password, which the last command prints. Open the installer at the address that visitors will use,\n' +
      `as WordPress stores that address: http://<a node>:8000/, or a domain with HTTPS (${page('wordpress.md')}).`,
  };
}

/** Replaces the volumes on NFS by volumes on the nodes, as few users have an NFS server. */
function withLocalVolumes(compose: string): string {
  const services = compose.slice(compose.indexOf('\nservices:'), compose.lastIndexOf('\nvolumes:'));
  return `# WordPress with MariaDB. Each keeps its data in a volume on its node: ${page('volumes.md')}${services}
volumes:
  database: {}
  uploads: {}
`;
}
