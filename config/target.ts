/**
 * The output `target` of an environment with `guests: true`. That environment, the owner, exports it, and guests read
 * it to deploy to the owner's swarm. It has no secret, as each guest brings its own login.
 */
import type * as pulumi from '@pulumi/pulumi';
import type { Limits } from '../components/resources';
import { commandLine, PACKAGE } from '../core/command-line';
import { withFix } from '../core/errors';
import type { PortRules } from '../core/hosts/published-ports';
import type { HttpsAccess } from '../core/https/sites';
import { isRecord } from '../core/records';
import type { Connection } from '../core/ssh/connection';
import { type ParsedEnvironment } from './environment';
import type { TargetSettings } from './swarm-settings';

/** @internal The version of the output's format. It rises with a change that an older package would misread. */
export const TARGET_FORMAT = 1;

/** Names the owner in messages if the guest hasn't named it, as with a `StackReference` in a program. */
const SOME_OWNER = 'the other Pulumi stack';

/** @internal */
type Address = Pick<Connection, 'host' | 'port' | 'user' | 'hostKey'>;

/** @internal */
export interface TargetMachine {
  name: string;
  role: 'manager' | 'worker';
  /** Advertise address. */
  address: string;
  nodeId: string;
  /** True if it takes new tasks. */
  isActive: boolean;
  architecture: string;
  kernelVersion: string;
  ssh: Address & Pick<Connection, 'client' | 'sudo' | 'instanceId'> & { jumpHost?: Address };
  /** Where its published ports answer. */
  endpoint: { address: string; openPorts?: number[]; portOffset?: number };
}

/** What a guest needs to know of a swarm. Only this package reads it. */
export interface Target {
  format: number;
  /** Project and environment, such as `infra/staging`. */
  owner: string;
  clusterId: string;
  /** @internal */
  machines: TargetMachine[];
  /** @internal */
  settings: Omit<pulumi.Unwrap<TargetSettings>, 'name'>;
  /** @internal */
  limits?: pulumi.Unwrap<Limits>;
  /** @internal Who reaches published ports. Default: anybody. */
  portRules?: PortRules;
  /** @internal The ports that guests may publish. */
  guestPortRules: PortRules;
  /** @internal */
  https?: Omit<HttpsAccess, 'usesLetsEncrypt'>;
}

/** @internal Returns the settings of an environment that its applications depend on. */
export function targetSettingsOf({
  swarm,
  https,
  backup,
  startFirst,
}: ParsedEnvironment): Omit<TargetSettings, 'name'> {
  const settings = { ...swarm, hasBackups: backup !== undefined, startFirst };
  if (!https) return settings;
  const { image, issuer, http, count, directory, hasAuthority, clientPort } = https;
  return { ...settings, proxies: { image, issuer, http, count, directory, hasAuthority, clientPort } };
}

/**
 * @internal
 * Returns why a value can't be used as a target; undefined if it can.
 * @param owner as the guest names it, if it does
 */
export function targetProblem(value: unknown, owner = SOME_OWNER): string | undefined {
  if (!isRecord(value) || typeof value.format !== 'number') {
    const environment = /[^/]+\/([^/]+)$/.exec(owner)?.[1];
    const up = environment === undefined ? commandLine('up') : commandLine('up', environment);
    return withFix(
      `${owner} exports no target for guests`,
      `in the owner's project, set \`guests: true\`, and run: ${up}`,
      'a program has to export it: export const { target } = environment.outputs',
    );
  }
  if (value.format > TARGET_FORMAT)
    return withFix(`${owner} has a later version of ${PACKAGE}`, `install the same version of ${PACKAGE} here`);
  const hasManager = (value as unknown as Target).machines.some(({ role }) => role === 'manager');
  return hasManager ? undefined : unfinishedOwner(owner);
}

/** @internal Returns the problem of a target that is unknown, or has no swarm. */
export function unfinishedOwner(owner = SOME_OWNER): string {
  return withFix(
    `the last run of ${owner} has failed before its outputs were known`,
    'run `up` there until it succeeds',
  );
}
