/**
 * For `init --from`: finds out how this computer can log in to each node of a running swarm. The user names one
 * manager, which `toManager` logs in to. Once the caller has read the list of nodes there, `toNodes` tries routes to
 * each node: by its host name, by its address, and through the manager as a jump host. The routes that work go into the
 * new environment file.
 */
import { lookup } from 'node:dns/promises';
import type { EnvironmentFile, NodeEntry } from '../../../../config/schema';
import { Connections, DEFAULT_KEY_FILE, type SshTarget } from '../../../../config/ssh';
import type { ApiNode } from '../../../../core/docker/types';
import { messageOf, StepError, usageError } from '../../../../core/errors';
import { canonicalAddress, isPublicAddress } from '../../../../core/ip-addresses';
import type { Connection } from '../../../../core/ssh/connection';
import { asksForPassword } from '../../../../core/ssh/errors/sudo-refusals';
import { readSettings } from '../../../../core/ssh/openssh/settings';
import { Slots } from '../../../../core/ssh/slots';
import { checkAddress, checkNodeName } from '../../../../core/swarm/membership/rules';
import { addressOf, hostnameOf } from '../../../../core/swarm/nodes';
import type { Access, AccessContext } from '../../../../operations/access/access';
import { firstLogin, type Visited } from '../../../../operations/access/first-login';
import { configuredUsers, hasOpenSsh } from '../../local-ssh';
import { askHidden } from '../../secret/value';

/**
 * The SSH address of a machine. Its fields are named as in an entry of `nodes`. Without `user`, the section `ssh` or
 * ~/.ssh/config decides.
 */
export interface SshAddress {
  host: string;
  port?: number;
  user?: string;
}

/** A route to a machine, and the host key that the machine has presented on that route. */
export interface SshRoute extends SshAddress {
  /** Only set if it differs from `sudo` in the section `ssh`. */
  sudo?: boolean;
  hostKey?: string;
  jumpHost?: SshRoute;
}

/** The section `ssh` of an environment file. */
export type SharedLogin = Pick<EnvironmentFile['ssh'], 'client' | 'user' | 'sudo' | 'privateKeyFile'>;

/** A login that has worked. */
export interface Reached {
  route: SshRoute;
  machine: Visited;
}

/** Parses `[user@]host[:port]`, with brackets around an IPv6 address that has a port. @throws Failure (`usage`) */
export function parseSshAddress(text: string): SshAddress {
  // Matches `web1`, `ann@web1:2222`, `ssh://web1`, `[2001:db8::1]:2222`, and without a port also `2001:db8::1`.
  const form =
    /^(?:ssh:\/\/)?(?:([^\s@:-][^\s:]*)@)?(?:(?:\[([\da-f:.]+)\]|(\w[\w.-]*))(?::(\d+))?|([\da-f]*:[\da-f.]*:[\da-f:.]*))$/i;
  const [, user, bracketed, named, port, bare] = form.exec(text) ?? [];
  const host = bracketed ?? named ?? bare;
  const isBadPort = port !== undefined && (Number(port) < 1 || Number(port) > 65_535);
  // The error doesn't quote the text, which may have a password before the @.
  if (host === undefined || isBadPort)
    throw usageError('that is not the address of a machine', 'write it as [user@]host[:port]');
  return { host, ...(port !== undefined && { port: Number(port) }), ...(user !== undefined && { user }) };
}

/** Each route gets one short attempt: a node that is off shouldn't take long, and another route may work. */
const ONE_TRY = { dialErrorLimit: 1, perDialTimeout: 15 };

/** Logins at the same time. By default, sshd begins to drop connections when ten haven't logged in yet. */
const AT_ONCE = 8;

export class MachineLogins {
  /** The section `ssh` for the new environment file, which applies to all nodes. */
  readonly shared: SharedLogin;
  private sudoPassword: string | undefined;
  /**
   * The user that ~/.ssh/config has for the named manager; undefined if it has none, or the command line names a user.
   */
  private readonly managerUser: string | undefined;

  constructor(
    private readonly manager: SshAddress,
    { user = manager.user, key }: { user?: string; key?: string },
    private readonly access: Access,
    private readonly context: AccessContext,
  ) {
    const isOpenSsh = hasOpenSsh();
    if (isOpenSsh && user === undefined) this.managerUser = configuredUsers([manager.host])?.[0];
    const login = user ?? this.managerUser ?? 'root';
    this.shared = {
      client: isOpenSsh ? 'openssh' : undefined,
      user: this.managerUser === undefined ? login : undefined,
      sudo: login === 'root' ? undefined : true,
      privateKeyFile: key ?? (isOpenSsh ? undefined : DEFAULT_KEY_FILE),
    };
  }

  /** True if sudo has asked for a password. */
  get needsSudoPassword(): boolean {
    return this.sudoPassword !== undefined;
  }

  /** Logs in to the manager that the user has named. Asks on the terminal if sudo needs a password. */
  async toManager(): Promise<Reached> {
    const { host, port } = this.manager;
    const route = { host, port };
    try {
      return await this.logIn(host, route);
    } catch (error) {
      if (!(error instanceof StepError)) throw error;
      if (!asksForPassword(error.message)) throw withFixForInit(error);
      if (!process.stdin.isTTY) {
        const fix =
          'run this on a terminal, to type the password; or allow sudo without a password (NOPASSWD in /etc/sudoers.d)';
        throw new StepError({ ...error.parts, cause: 'sudo needs a password', fix });
      }
      [this.sudoPassword] = await askHidden([`Password for sudo on ${host}: `]);
      return this.logIn(host, route);
    }
  }

  /**
   * Logs in to the nodes. A machine only counts if its engine has the node's id.
   * @param given the SSH addresses that the user has named
   * @returns by node id, the login or why there is none. Nodes that are down aren't tried, and have no entry.
   * @throws Error if the machine at one of the given addresses is no node of the swarm
   */
  async toNodes(
    nodes: readonly ApiNode[],
    manager: Reached,
    given: readonly SshAddress[],
  ): Promise<Map<string, Reached | { failure: string }>> {
    const slots = new Slots(AT_ONCE);
    const limited = async <Result>(work: () => Promise<Result>): Promise<Result> => {
      const release = await slots.acquire(this.context.signal);
      return work().finally(release);
    };
    const named = await Promise.all(
      given.map((address) => limited(() => this.logIn(address.host, this.withUser(address)))),
    );
    const stranger = named.find(({ machine }) => !nodes.some(({ ID }) => ID === machine.info.Swarm.NodeID));
    if (stranger) {
      const problem = `${stranger.route.host} is not a node of the swarm of ${manager.route.host}`;
      throw usageError(problem, 'leave that machine out, and add it to the environment file after the first `up`');
    }
    const logins = new Map<string, Reached | { failure: string }>(
      [...named, manager].map((reached) => [reached.machine.info.Swarm.NodeID, reached]),
    );
    const managerNode = nodes.find(({ ID }) => ID === manager.machine.info.Swarm.NodeID);
    const isOnSwarmNetwork =
      managerNode !== undefined && (await this.leadsTo(manager.route.host, addressOf(managerNode)));
    const areNamesUsable =
      managerNode !== undefined && hostnameOf(managerNode).toLowerCase() === manager.route.host.toLowerCase();
    const remainingNodes = nodes.filter(({ ID, Status }) => !logins.has(ID) && Status.State !== 'down');
    const search = async (node: ApiNode): Promise<void> => {
      logins.set(
        node.ID,
        await this.tryRoutes(node, await this.routesTo(node, manager.route, { isOnSwarmNetwork, areNamesUsable })),
      );
    };
    await Promise.all(remainingNodes.map((node) => limited(() => search(node))));
    return logins;
  }

  /**
   * Lists the routes that may lead to a node, in the order in which to try them: its host name, its address, and its
   * address through the manager.
   * @param isOnSwarmNetwork true if this computer has reached the manager directly, at its address in the swarm. Only
   * then is a private address tried directly: from another network, it would belong to some other machine.
   * @param areNamesUsable true if the user has named the manager by its host name in the swarm
   */
  private async routesTo(
    node: ApiNode,
    manager: SshRoute,
    { isOnSwarmNetwork, areNamesUsable }: { isOnSwarmNetwork: boolean; areNamesUsable: boolean },
  ): Promise<SshRoute[]> {
    const [name, address] = [hostnameOf(node), addressOf(node)];
    const { port } = manager;
    const routes: SshRoute[] = [];
    const isValidName = checkNodeName(name, '').length === 0;
    const isValidAddress = checkAddress(address, '').length === 0;
    if (isValidName) {
      if (await this.isConfigured(name)) routes.push({ host: name });
      else if (areNamesUsable) routes.push({ host: name, port });
    }
    if (isValidAddress) {
      if (await this.isConfigured(address)) routes.push({ host: address });
      else if (isOnSwarmNetwork || isPublicAddress(address)) routes.push({ host: address, port });
      // The default port comes first, as the manager's port may only be that of a router in front of it.
      for (const nodePort of new Set([undefined, port]))
        routes.push({ host: address, port: nodePort, jumpHost: manager });
    }
    return routes.map((route) => this.withUser(route));
  }

  /** Returns the login by the first route that leads to this node, or else why each route has failed. */
  private async tryRoutes(node: ApiNode, routes: readonly SshRoute[]): Promise<Reached | { failure: string }> {
    const failures: string[] = [];
    for (const route of routes) {
      const way = `at ${route.host}${route.jumpHost ? ` through ${route.jumpHost.host}` : ''}`;
      try {
        const reached = await this.logIn(route.host, route);
        if (reached.machine.info.Swarm.NodeID === node.ID) return reached;
        failures.push(`${way}: another machine answers, or its Docker is locked`);
      } catch (error) {
        failures.push(`${way}: ${error instanceof StepError ? error.parts.cause : messageOf(error)}`);
        // Trying another route would bypass the check of the host key.
        if (error instanceof StepError && error.code === 'host-key') break;
      }
    }
    return { failure: [...new Set(failures)].join('; ') || 'the swarm knows no address of the node' };
  }

  /** Logs in by this route, with the same settings that `up` will use. */
  private async logIn(name: string, route: SshRoute): Promise<Reached> {
    const isPreview = false;
    const connections = new Connections({ ...this.shared, sudoPassword: this.sudoPassword }, isPreview);
    const entry: NodeEntry = { name, role: 'worker', labels: {}, ...route, sudoPassword: this.sudoPassword };
    const { jumpHost, ...target } = connections.forExisting(entry, 'node');
    const [problem] = connections.problems;
    if (problem) throw usageError(problem.message, 'name your key with --key');
    const connection = { ...connectionOf(target), proxy: jumpHost && connectionOf(jumpHost) };
    const machine = await firstLogin(this.access, { name, connection }, this.context);
    return { route: { ...route, hostKey: machine.hostKey }, machine };
  }

  /**
   * Adds `user` and `sudo` to a route. If the manager's user comes from ~/.ssh/config, a machine without a user there
   * or in the route gets that user too. Any user but root needs sudo, which is only set where it differs from the
   * section `ssh`.
   */
  private withUser(route: SshRoute): SshRoute {
    const { managerUser, shared } = this;
    const configuredUser = managerUser === undefined ? undefined : configuredUsers([route.host])?.[0];
    const defaultUser = configuredUser === undefined ? managerUser : undefined;
    const user = route.user ?? defaultUser;
    const loginUser = user ?? configuredUser ?? shared.user;
    const needsSudo = loginUser !== 'root';
    const isAsShared = needsSudo === (shared.sudo ?? false);
    return { ...route, user, sudo: isAsShared ? undefined : needsSudo };
  }

  /** True if ~/.ssh/config says how to get to a host. */
  private async isConfigured(host: string): Promise<boolean> {
    const settings = await this.settingsOf(host);
    if (!settings) return false;
    const hasProxy = settings.names.has('proxyjump') || settings.names.has('proxycommand');
    return hasProxy || settings.hostName.toLowerCase() !== host.toLowerCase();
  }

  /** True if `host` resolves to `address` on this computer, and ~/.ssh/config names no proxy for it. */
  private async leadsTo(host: string, address: string): Promise<boolean> {
    const settings = await this.settingsOf(host);
    if (settings?.names.has('proxyjump') === true || settings?.names.has('proxycommand') === true) return false;
    const resolved = await lookup(settings?.hostName ?? host, { all: true }).catch(() => []);
    return resolved.some((one) => canonicalAddress(one.address) === address);
  }

  private async settingsOf(host: string): Promise<Awaited<ReturnType<typeof readSettings>> | undefined> {
    if (this.shared.client !== 'openssh') return undefined;
    return readSettings({ host }, this.context.signal).catch(() => undefined);
  }
}

function connectionOf({ connection, knownHostKeys: [known] }: SshTarget): Connection {
  // The cast is safe: the type allows Pulumi's outputs, but only a Pulumi program has those.
  return { hostKey: known, ...ONE_TRY, ...connection } as Connection;
}

/** Replaces the fix of a connection error, as the usual fixes name an environment file that doesn't exist yet. */
function withFixForInit(error: StepError): StepError {
  if (error.code === 'host-key' && error.parts.fix?.includes('hostKey')) {
    const fix =
      'if the machine was reinstalled, remove its old key with `ssh-keygen -R`; otherwise this may be an attack';
    return new StepError({ ...error.parts, fix });
  }
  if (error.code !== 'login') return error;
  return new StepError({ ...error.parts, fix: 'name the login with --user and --key, or in ~/.ssh/config' });
}
