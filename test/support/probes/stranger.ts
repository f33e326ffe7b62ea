/** A computer in a lab's network that is no node, and tries a few ports of the lab's machines. */
import { execFile } from 'node:child_process';
import { promisify } from 'node:util';
import { eventually } from '../story/eventually';
import { type LabMachines } from '../story/machines';

const run = promisify(execFile);

/** SSH, the web, the swarm's own ports, and what the stacks of the tests publish. */
const TCP = [22, 80, 443, 2377, 3306, 5000, 6379, 7946, 8080, 8081, 8082, 30_000];
const UDP = [7001, 7002];

/** A unique local prefix (RFC 4193). The lab's network has no IPv6 by itself. */
const PREFIX = 'fd41::';

/** Prints each of the arguments, `protocol host port`, that accepts a connection or answers a datagram in time. */
const ASK = `
const [milliseconds, ...questions] = process.argv.slice(1);
for (const question of questions) {
  const [protocol, host, port] = question.split(' ');
  const socket = protocol === 'tcp' ? net.connect(port, host) : dgram.createSocket(net.isIPv6(host) ? 'udp6' : 'udp4');
  if (protocol === 'udp') setInterval(() => socket.send('hello', port, host), 300);
  socket.on('error', () => {}).once(protocol === 'tcp' ? 'connect' : 'message', () => console.log(question));
}
setTimeout(() => process.exit(), milliseconds);`;

/** Prints each TCP port of a host that accepts a connection. A closed port refuses at once, and a filtered one takes the whole time. */
const ASK_ALL = `
const [milliseconds, host] = process.argv.slice(1);
let next = 1;
const ask = () => {
  if (next > 65535) return;
  const port = next++;
  const socket = net.connect({ port, host, timeout: Number(milliseconds) }, () => { console.log(port); socket.destroy(); });
  socket.on('error', () => {}).on('timeout', () => socket.destroy()).on('close', ask);
};
for (let count = 0; count < 50; count++) ask();`;

/** Prints what becomes of a connection to each of the TCP ports of a host, as JSON. */
const KNOCK = `
const [milliseconds, host, ...ports] = process.argv.slice(1);
const results = Object.fromEntries(ports.map((port) => [port, 'dropped']));
for (const port of ports)
  net.connect(port, host, () => (results[port] = 'open')).on('error', () => (results[port] = 'refused'));
setTimeout(() => { console.log(JSON.stringify(results)); process.exit(); }, milliseconds);`;

export class Stranger {
  /** @param seconds that an answer may take */
  constructor(
    private readonly machines: LabMachines,
    private readonly seconds = 3,
  ) {}

  /** Returns the ports of a machine that answer, such as `22/tcp`. */
  async scan(number: number, family: 4 | 6 = 4): Promise<string[]> {
    return family === 4
      ? this.scanHost(this.machines.get(number).address)
      : this.scanByIPv6(number, `${PREFIX}${10 + number}`, `${PREFIX}1`);
  }

  /** Like {@link scan}, after giving the machine and the stranger these IPv6 addresses, which last until a reboot. */
  async scanByIPv6(number: number, address: string, own: string): Promise<string[]> {
    await this.run('sysctl', '-qw', 'net.ipv6.conf.lab.disable_ipv6=0');
    await this.run('ip', 'address', 'replace', `${own}/64`, 'dev', 'lab', 'nodad');
    await this.run('ip', 'route', 'replace', address, 'dev', 'lab', 'src', own);
    const device = `$(ip -o address show to ${this.machines.get(number).address} | cut -d' ' -f2)`;
    await this.machines.run(
      number,
      `ip address replace ${address}/64 dev ${device} nodad; ip route replace ${own} dev ${device} src ${address}`,
    );
    return this.scanHost(address);
  }

  private async scanHost(host: string): Promise<string[]> {
    const questions = [...TCP.map((port) => `tcp ${host} ${port}`), ...UDP.map((port) => `udp ${host} ${port}`)];
    const answers = (await this.run(process.execPath, '-e', ASK, String(this.seconds * 1000), ...questions)).split(
      '\n',
    );
    return questions.filter((one) => answers.includes(one)).map((one) => one.replace(/^(\w+) \S+ (\d+)$/, '$2/$1'));
  }

  /** Tries every TCP port of a machine over IPv4. @returns those that answer */
  async scanAll(number: number): Promise<number[]> {
    const { address } = this.machines.get(number);
    const answers = await this.run(process.execPath, '-e', ASK_ALL, String(this.seconds * 1000), address);
    return answers
      .split('\n')
      .filter(Boolean)
      .map(Number)
      .sort((one, other) => one - other);
  }

  /** Returns `open`, `refused` or `dropped` for each of these TCP ports of a machine. */
  async knock(number: number, ports: readonly string[]): Promise<object> {
    const { address } = this.machines.get(number);
    const printed = await this.run(process.execPath, '-e', KNOCK, String(this.seconds * 1000), address, ...ports);
    return JSON.parse(printed) as object;
  }

  /** Expects that a node serves the TCP ports of ../compose/ports.yaml to itself, and only these to the stranger. */
  async expectOnly(number: number, open: readonly number[]): Promise<void> {
    const ask = 'for port in 6379 8081 8082; do timeout 3 bash -c "</dev/tcp/127.0.0.1/$port" || echo $port; done 2>&-';
    await eventually(async () => {
      expect(await this.machines.run(number, ask)).toEqual([]);
    });
    const wanted = open.map((port) => `${port}/tcp`);
    await eventually(async () => {
      expect(new Set(await this.scan(number))).toEqual(new Set(wanted));
    }, 60);
    // Not all versions of Docker, and neither ufw nor firewalld, let the open ports answer over IPv6.
    expect(wanted).toEqual(expect.arrayContaining(await this.scan(number, 6)));
  }

  /** Returns the ports that answer over IPv4 at any time during `work`. */
  async scanDuring(number: number, work: () => Promise<unknown>): Promise<string[]> {
    const found = new Set<string>();
    const scans: Promise<unknown>[] = [];
    const timer = setInterval(() => {
      scans.push(this.scan(number).then((ports) => ports.map((port) => found.add(port))));
    }, 2000);
    await work().finally(() => {
      clearInterval(timer);
    });
    await Promise.all(scans);
    return [...found].sort((one, other) => parseInt(one) - parseInt(other));
  }

  /** Runs a command in the lab's network. @returns its standard output */
  async run(...command: string[]): Promise<string> {
    return (await run('ip', ['netns', 'exec', `lab-${this.machines.name}`, ...command])).stdout;
  }
}
