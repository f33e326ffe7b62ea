/** The SSH server of a simulated machine. */
import { once } from 'node:events';
import { type Server as HttpServer } from 'node:http';
import { type AddressInfo, connect, createServer, type Server as TcpServer, type Socket } from 'node:net';
import { createInterface } from 'node:readline';
import { type Duplex } from 'node:stream';
import { TLSSocket } from 'node:tls';
import { type AuthContext, type Connection as Client, type ParsedKey, Server, type ServerChannel } from 'ssh2';
import { messageOf } from '../../../../core/errors';
import { LISTENER_COMMAND } from '../../../../operations/images/transfer/listener';
import { HTTPS_PORT } from '../../../../core/https/sites';
import { type KeyPair } from '../../../unit/ssh/server';
import { recordedCertificate } from '../../https/recorded-certificates';
import { type Faults } from '../faults';
import { listen } from '../docker/images';
import { type SimulatedMachine } from './machine';
import { isDialStdio, isReach, reachAnswer, scriptOf, unwrapped } from './shell';

export class MachineSshServer {
  /** Number of TCP connections so far. */
  accepted = 0;
  private readonly listener: TcpServer = createServer((socket) => {
    this.accept(socket);
  });
  private readonly protocol: Server;

  constructor(
    private readonly machine: SimulatedMachine,
    private readonly engine: HttpServer,
    private readonly faults: Faults,
    readonly hostKey: KeyPair,
    private readonly allowed: ParsedKey,
  ) {
    this.protocol = new Server({ hostKeys: [hostKey.private] }, (client) => {
      this.serve(client);
    });
  }

  /** @param host a loopback address @param port default: a free one @returns the port */
  async start(host: string, port = 0): Promise<number> {
    this.listener.listen(port, host);
    await once(this.listener, 'listening');
    return (this.listener.address() as AddressInfo).port;
  }

  async stop(): Promise<void> {
    this.machine.dropConnections();
    this.listener.close();
    await once(this.listener, 'close');
  }

  /** Takes a connection, also one that another listener has accepted. */
  accept(socket: Socket): void {
    this.accepted++;
    const { connections, power } = this.machine;
    connections.add(socket.setNoDelay());
    socket.once('close', () => connections.delete(socket)).on('error', () => undefined);
    if (power === 'off') socket.destroy();
    else if (power === 'on') this.protocol.injectSocket(socket);
  }

  private serve(client: Client): void {
    client.on('error', () => undefined);
    client.on('authentication', (context) => {
      this.authenticate(context);
    });
    client.on('session', (accept) => {
      accept().on('exec', (acceptExec, _reject, { command }) => {
        this.run(acceptExec(), command);
      });
    });
    client.on('openssh.streamlocal', (accept, reject) => {
      if (this.machine.isOnline) this.connectToEngine(accept());
      else reject();
    });
    // As a jump host. Simulated machines listen at loopback addresses, so nothing else is forwarded.
    client.on('tcpip', (accept, reject, { destIP, destPort }) => {
      if (/^127(\.\d+){3}$/.test(destIP)) forward(accept(), destIP, destPort);
      else if (destIP === this.machine.address && this.hasProxyAt(destPort)) serveCertificate(accept());
      else reject();
    });
  }

  private hasProxyAt(port: number): boolean {
    const ports = this.machine.tasks.flatMap(({ service }) => service.Spec.EndpointSpec?.Ports ?? []);
    return port === HTTPS_PORT && ports.some(({ PublishedPort }) => PublishedPort === port);
  }

  private authenticate(context: AuthContext): void {
    const matches = context.method === 'publickey' && context.key.data.equals(this.allowed.getPublicSSH());
    const proven = matches && (!context.signature || this.verifies(context.blob, context.signature));
    if (proven) context.accept();
    else context.reject(['publickey']);
  }

  private verifies(blob: Buffer | undefined, signature: Buffer): boolean {
    // ssh2 returns true, false or an error.
    return (this.allowed.verify(blob ?? '', signature) as unknown) === true;
  }

  private connectToEngine(channel: Duplex): void {
    const { engineConnections } = this.machine;
    engineConnections.add(channel.on('error', () => undefined));
    channel.once('close', () => engineConnections.delete(channel));
    this.engine.emit('connection', channel);
  }

  private run(channel: ServerChannel, commandLine: string): void {
    const { command, marker } = unwrapped(commandLine);
    // The client may disconnect before the answer.
    for (const stream of [channel, channel.stderr]) stream.on('error', () => undefined);
    if (marker) channel.write(marker);
    if (isDialStdio(command) && !this.machine.isOnline) {
      channel.stderr.write('failed to open the raw stream connection: dial unix: connect: no such file or directory\n');
      channel.exit(1);
      channel.end();
      return;
    }
    if (isDialStdio(command)) {
      channel.once('close', () => {
        channel.exit(0);
      });
      this.connectToEngine(channel);
      return;
    }
    if (command === `exec ${LISTENER_COMMAND}`) {
      listen(this.machine, channel);
      return;
    }
    if (isReach(command)) {
      const asked: string[] = [];
      createInterface(channel).on('line', (line) => {
        channel.write(reachAnswer(this.machine, asked, line));
      });
      channel.once('end', () => {
        channel.exit(0);
        channel.end();
      });
      return;
    }
    const chunks: Buffer[] = [];
    channel.on('data', (chunk: Buffer) => chunks.push(chunk));
    channel.once('end', () => {
      void this.answer(channel, command, Buffer.concat(chunks));
    });
  }

  private async answer(channel: ServerChannel, command: string, input: Buffer): Promise<void> {
    const status = await this.simulate(channel, command, input).catch((error: unknown) => {
      channel.stderr.write(`${messageOf(error)}\n`);
      return 1;
    });
    channel.exit(status);
    channel.end();
  }

  /** @returns the exit status @throws Refusal if an injected fault makes the command fail */
  private async simulate(channel: ServerChannel, command: string, input: Buffer): Promise<number> {
    const stdin = input.toString();
    const script = this.machine.scripts.find(({ matches }) => matches(command, stdin)) ?? scriptOf(command, stdin);
    if (!script) {
      channel.stderr.write(`a simulated machine does not know this command: ${command.slice(0, 200)}\n`);
      return 127;
    }
    await this.faults.before(this.machine, `exec ${script.name}`);
    channel.write(script.run(this.machine, stdin, command, input));
    await this.faults.after(this.machine, `exec ${script.name}`);
    return 0;
  }
}

function serveCertificate(channel: Duplex): void {
  const { certificate: cert, privateKey: key } = recordedCertificate('own');
  new TLSSocket(channel, { isServer: true, cert, key }).on('error', () => channel.destroy());
}

function forward(channel: Duplex, host: string, port: number): void {
  const socket = connect({ host, port, noDelay: true });
  socket.on('error', () => channel.destroy());
  channel.on('error', () => undefined).once('close', () => socket.destroy());
  channel.pipe(socket).pipe(channel);
}
