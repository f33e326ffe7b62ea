/** Image registries: names, logins and certificates. */
import { X509Certificate } from 'node:crypto';
import { messageOf } from './errors';
import type { Problem } from './problem';
import type { Cause } from './swarm/cause';

/** Credentials for a registry. Password and token are secret. */
export interface RegistryLogin {
  username: string;
  password: string;
  /** A token that replaces the password, as `az acr login` gets; `docker login` stores it. Default: none. */
  identityToken?: string;
}

/** The settings of a registry. They are keyed by its host, `registry.lan` or `registry.lan:5000`. */
export interface DeclaredRegistry {
  /** A program may give both as values that are only known later. */
  username?: string | object;
  password?: string | object;
  /** The certificate of the authority (CA) that signed the registry's certificate, PEM. */
  certificateAuthority?: string;
}

export const DOCKER_HUB = 'docker.io';

/**
 * A dummy registry for the names of images that are built on a node and copied to the others. Swarm tries to pull an
 * image before it takes the node's copy, so a name without a registry would run whatever Docker Hub has under that
 * name. A pull from this registry always fails, as nothing can listen on port 0.
 */
export const NO_REGISTRY = 'localhost:0';

/** Returns true if the image is in no registry, but built on a node and copied to the others. */
export function isBuiltOnNodes(image: string): boolean {
  return registryOf(image) === NO_REGISTRY;
}

/** The key of Docker Hub in the client's config.json. Source: docker/cli, registry.IndexServer. */
const DOCKER_HUB_KEY = 'https://index.docker.io/v1/';

/**
 * Returns the registry of an image.
 * Source: distribution/reference, splitDockerDomain: the text before the first slash is a host only if it contains a
 * dot, a port or a capital, or is localhost.
 */
export function registryOf(image: string): string {
  const host = hasRegistry(image) ? image.slice(0, image.indexOf('/')) : DOCKER_HUB;
  return host === 'index.docker.io' ? DOCKER_HUB : host;
}

/** Returns true if the image's name starts with a registry. */
export function hasRegistry(image: string): boolean {
  const first = image.slice(0, Math.max(image.indexOf('/'), 0));
  return /[.:]/.test(first) || first === 'localhost' || first !== first.toLowerCase();
}

/** Returns only those entries of `registries`, by host, that the images come from. */
export function registriesOf<Value>(
  images: readonly string[],
  registries: Readonly<Record<string, Value>>,
): Record<string, Value> {
  const hosts = new Set(images.map(registryOf));
  return Object.fromEntries(Object.entries(registries).filter(([host]) => hosts.has(host)));
}

/** Returns the logins in the docker client's config.json; none if the text is empty or invalid. They are secret. */
export function loginsIn(configuration: string): Record<string, RegistryLogin> {
  const logins = Object.entries(configurationOf(configuration).auths ?? {}).flatMap(
    ([key, { auth = '', identitytoken }]) => {
      const [, username = '', password = ''] = /^([^:]+):([^]*)$/.exec(Buffer.from(auth, 'base64').toString()) ?? [];
      const host = key === DOCKER_HUB_KEY ? DOCKER_HUB : key.replace(/^https?:\/\//, '').replace(/\/.*$/, '');
      const login = { username, password, ...(identitytoken && { identityToken: identitytoken }) };
      return username === '' && !identitytoken ? [] : [[host, login] as const];
    },
  );
  return Object.fromEntries(logins);
}

const CLIENT_FILE = '"${DOCKER_CONFIG:-$HOME/.docker}/config.json"';

/** A command that prints the docker client's config.json, if the user has one. */
export const READ_CLIENT_CONFIGURATION = `if [ -r ${CLIENT_FILE} ]; then cat ${CLIENT_FILE}; fi`;

/** Returns the text of the docker client's config.json with more logins, which take precedence. The text is secret. */
export function withLogins(configuration: string, logins: Readonly<Record<string, RegistryLogin>>): string {
  const existing = configurationOf(configuration);
  const [auths, credHelpers] = [{ ...existing.auths }, { ...existing.credHelpers }];
  for (const [host, { username, password }] of Object.entries(logins)) {
    const key = host === DOCKER_HUB ? DOCKER_HUB_KEY : host;
    auths[key] = { auth: Buffer.from(`${username}:${password}`).toString('base64') };
    // An empty helper stands for the file itself, also if `credsStore` names another one for all registries.
    credHelpers[key] = '';
  }
  return JSON.stringify({ ...existing, auths, credHelpers });
}

/** Source: docker/cli, `config/types/authconfig.go`. */
interface Authentication {
  auth?: string;
  identitytoken?: string;
}

interface ClientConfiguration {
  auths?: Record<string, Authentication>;
  credHelpers?: Record<string, string>;
}

function configurationOf(text: string): ClientConfiguration {
  try {
    return (JSON.parse(text) as ClientConfiguration | null) ?? {};
  } catch {
    return {};
  }
}

/**
 * Encodes a login as the header X-Registry-Auth of the Engine API: base64url with padding. The engine ignores a header
 * without padding. The result is secret. Source: Engine API, "Authentication".
 */
export function authenticationHeader(
  host: string,
  { username, password, identityToken, registryToken }: Partial<RegistryLogin> & { registryToken?: string },
): string {
  const fields = {
    username,
    password,
    serveraddress: host,
    identitytoken: identityToken,
    registrytoken: registryToken,
  };
  const text = Buffer.from(JSON.stringify(fields)).toString('base64');
  return text.replaceAll('+', '-').replaceAll('/', '_');
}

/** Returns true if the text is a registry's host as it stands in image names. */
export function isRegistryHost(text: string): boolean {
  // The second test refuses a bare name such as `registry`: the image `registry/x` would come from Docker Hub.
  return /^([a-z0-9]([a-z0-9.-]*[a-z0-9])?|\[[0-9a-f:]+\])(:\d{1,5})?$/.test(text) && registryOf(`${text}/x`) === text;
}

/**
 * Returns every problem of an environment's registries.
 * @param insecure registries that the engines may use without a valid certificate
 */
export function checkRegistries(
  registries: Readonly<Record<string, DeclaredRegistry>>,
  insecure: readonly string[],
  path: string,
): Problem[] {
  return Object.entries(registries).flatMap(([host, { username, password, certificateAuthority }]) => {
    const problems: Problem[] = [];
    const problem = (key: string, message: string): void => {
      problems.push({ path: `${path}.${host}${key}`, message });
    };
    if (!isRegistryHost(host)) problem('', HOST_WANTED);
    if (username === undefined && password !== undefined) problem('.username', 'missing, but there is a password');
    if (password === undefined && username !== undefined) problem('.password', 'missing, but there is a username');
    if (typeof username === 'string' && username.includes(':')) problem('.username', 'must not contain a colon');
    if (username === undefined && password === undefined && certificateAuthority === undefined) {
      problem('', 'has neither a login nor a certificateAuthority; add one, or remove the registry');
    }
    if (certificateAuthority !== undefined) {
      const refusal = certificateRefusal(certificateAuthority);
      if (refusal !== undefined) problem('.certificateAuthority', refusal);
      if (insecure.includes(host)) {
        problem('.certificateAuthority', 'has no effect, because insecure-registries lists this host; remove it there');
      }
    }
    return problems;
  });
}

const HOST_WANTED =
  'must be the registry’s host as in image names, such as registry.lan:5000, without https:// and without a path';

function certificateRefusal(pem: string): string | undefined {
  try {
    const certificate = new X509Certificate(pem);
    return certificate.ca
      ? undefined
      : 'is not the certificate of an authority (CA:TRUE); set the certificate that signed this one';
  } catch (error) {
    return `is not a PEM certificate (-----BEGIN CERTIFICATE-----): ${messageOf(error)}`;
  }
}

/**
 * The errors of a pull, with either image store. Sources: moby, daemon/containerd/image_pull.go and registry_errors.go,
 * daemon/internal/distribution.
 */
const PULL_ERROR = new RegExp(
  [
    'No such image',
    '(Get|Head) "https?://',
    'failed to (resolve reference|authorize|copy|register layer|extract layer)',
    'error (pulling|from registry)|pull access denied|no basic auth|^(unauthorized|denied|toomanyrequests)',
    'manifest (for|unknown)|no matching manifest|repository \\S+ not found|unexpected (HTTP )?status|GetImageBlob',
  ].join('|'),
);

/**
 * True if the error of a task without a container is about its image. Up to 29.6, Docker only says `No such image`;
 * later versions give the error of the pull, which needn't name the image.
 */
export function isPullFailure(error: string): boolean {
  return PULL_ERROR.test(error);
}

/**
 * Explains why the engine can't get an image from its registry.
 * @param message the engine's error
 * @param hasLogin true if the engine sent a login
 */
export function explainPullFailure(image: string, message: string, hasLogin: boolean): Cause {
  if (isBuiltOnNodes(image)) {
    return {
      cause: `a node doesn't have ${image}`,
      fix: 'run `up` with --refresh, which brings it to all nodes of the environment',
    };
  }
  const host = registryOf(image);
  const cause = `cannot pull ${image} from ${host}: ${message}`;
  const known = FIXES.find(({ pattern }) => pattern.test(message));
  return {
    cause,
    fix: known?.fix(host, image, hasLogin) ?? `check that ${host} is running and reachable from the nodes`,
  };
}

/** Fixes for the engine's errors of a pull. The first pattern that matches wins. */
const FIXES: { pattern: RegExp; fix: (host: string, image: string, hasLogin: boolean) => string }[] = [
  {
    pattern: /too ?many ?requests|rate limit/i,
    fix: (host, _image, hasLogin) =>
      `${host} limits the number of pulls: try again later` +
      (hasLogin ? '' : `, or set username and password under registries.${host}`) +
      (host === DOCKER_HUB ? ', or set registry-mirrors in engine.daemon' : ''),
  },
  {
    pattern: /no space left on device/i,
    fix: () => 'free some space on the node',
  },
  {
    pattern: /no matching manifest/i,
    fix: (_host, image) =>
      `push ${image} for the platform of this node too, or keep the service off it by a constraint`,
  },
  {
    // containerd says this of every refusal, also where the registry has asked for a login.
    pattern: /repository does not exist or may require(?!.*no basic auth)/i,
    fix: (host, _image, hasLogin) =>
      `correct its name in the compose file, or ${hasLogin ? 'check' : 'set'} username and password under registries.${host}`,
  },
  {
    pattern: /unauthorized|authentication required|no basic auth|denied|incorrect username/i,
    fix: (host, _image, hasLogin) =>
      hasLogin
        ? `check username and password under registries.${host}, and that this user may pull the image`
        : `set username and password under registries.${host}`,
  },
  {
    pattern: /certificate has expired or is not yet valid/i,
    fix: (host) => `correct the clocks of the nodes, or renew the certificate of ${host}`,
  },
  {
    pattern: /unknown authority/i,
    fix: (host) =>
      `if its certificate is signed by a public authority, install ca-certificates on the nodes and restart Docker there; ` +
      `otherwise set registries.${host}.certificateAuthority; if it is set, upgrade to Docker 29.5 or later, ` +
      'as containerd’s image store ignored it for logins by token',
  },
  {
    pattern: /x509|certificate/i,
    fix: (host) => `give ${host} a certificate that is valid for this name`,
  },
  {
    pattern: /HTTP response to HTTPS client/i,
    fix: (host) => `give the registry a certificate, or add ${host} to insecure-registries in engine.daemon`,
  },
  {
    pattern: /manifest unknown|not found|name unknown|No such image/i,
    fix: (host, image) => `push ${image} to ${host}, or correct its name in the compose file`,
  },
];
