/** The scripts that try published ports and sites, against servers in a network namespace of their own. */
import { type ChildProcess, execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { scriptCall } from '../../../core/ssh/script';
import reachability from '../../../operations/health/network/reachability.sh';
import routes from '../../../operations/health/network/routes.sh';
import serversScript from '../../../operations/services/servers.sh';
import speaksTls from '../../../operations/services/speaks-tls.sh';
import missingPaths from '../../../operations/release/missing-paths.sh';
import { parseListeners, portsOf } from '../../../operations/tunnel/container-port';
import { needs } from '../../support/needs';

needs('namespaces', 'ip', 'ss', 'nsenter', 'perl');

/** Port 1 never accepts, like dockerd. The others are named in the tests. */
const SERVERS = `
use IO::Socket::INET;
$| = 1;
my %servers = map { $_ => IO::Socket::INET->new(LocalPort => $_, Listen => 50) } 1 .. 6;
my %answers = (
  2 => sub { print { $_[0] } "HTTP/1.1 500 Error\\r\\n" if readline $_[0] },
  3 => sub { close $_[0] },
  4 => sub { },
  5 => sub { print { $_[0] } "HTTP/1.1 200 OK\\r\\n" if readline($_[0]) =~ m{^GET /api } },
  6 => sub { sleep 3; print { $_[0] } "HTTP/1.1 200 OK\\r\\n" },
);
$SIG{PIPE} = 'IGNORE';
for my $port (keys %answers) {
  next if fork;
  my @open;
  while (my $client = $servers{$port}->accept) { push @open, $client; $answers{$port}->($client) }
}
print "ready\\n";
<STDIN>;
kill TERM => -$$;`;

let servers: ChildProcess;

beforeAll(async () => {
  const command = `ip link set lo name docker_gwbridge && ip link set docker_gwbridge up && exec perl -e "$0"`;
  servers = spawn('unshare', ['--net', 'sh', '-c', command, SERVERS], {
    detached: true,
    stdio: ['pipe', 'pipe', 'inherit'],
  });
  await once(servers.stdout ?? servers, 'data');
});

afterAll(async () => {
  servers.stdin?.end();
  await once(servers, 'exit');
});

function run(text: string, variables: Record<string, string>, parameters: string[]): string[] {
  const { command, stdin: input } = scriptCall({ shell: 'bash', text, variables, parameters });
  const output = execFileSync('nsenter', [`--target=${servers.pid}`, '--net', 'sh', '-c', command], {
    input,
    encoding: 'utf8',
  });
  return [...new Set(output.trim().split('\n'))].sort();
}

it('a socket that never accepts is told from a server that says nothing, and from a closed port', () => {
  const lines = run(reachability, { WAIT_SECONDS: '5' }, ['own/1', 'own/4', 'own/9']);
  expect(lines.filter((line) => !line.endsWith('silent'))).toEqual([
    'own/1 held',
    'own/1 ok',
    'own/4 ok',
    'own/9 refused',
  ]);
});

it('a task’s own network shows its listeners, and the status of each site', () => {
  const results = { 1: 'hangs', 2: '500', 3: 'ok', 4: 'hangs', 5: '200', 9: 'refused' };
  const targetOf = (port: string) => `${servers.pid}/192.0.2.1,127.0.0.1/${port}/shop.example/api`;
  const lines = run(speaksTls + serversScript, { ANSWER_SECONDS: '2' }, [
    String(servers.pid),
    '0',
    ...Object.keys(results).map(targetOf),
  ]);
  expect(lines.filter((line) => !line.startsWith(`${servers.pid} sockets`))).toEqual([
    `${servers.pid} has a socket`,
    ...Object.entries(results).map(([port, result]) => `${targetOf(port)} answer ${result}`),
  ]);
  expect(portsOf(parseListeners(lines.join('\n').replaceAll(/^\d+ sockets/gm, '')))).toEqual([1, 2, 3, 4, 5, 6]);
}, 30_000);

it('only a path that doesn’t exist is missing, whatever its name', () => {
  expect(run(missingPaths, {}, ['/', '/dev/null', '/no such $(folder)'])).toEqual(['/no such $(folder)']);
});

it('any answer of a site counts, also a slow one, and only silence doesn’t', () => {
  const results = {
    1: 'hangs', // never accepts
    2: 'ok', // answers 500
    3: 'ok', // closes the connection
    4: 'hangs', // accepts and says nothing
    5: 'ok', // only answers GET at its path
    6: 'ok', // takes 3 s for each request
    9: 'refused',
  };
  const variables = { PROXY_PID: String(servers.pid), RESOLV_CONF: '/dev/null', ANSWER_SECONDS: '7' };
  const targets = Object.keys(results).map((port) => `127.0.0.1:${port}/shop.example/api`);
  expect(run(speaksTls + routes, variables, targets)).toEqual(
    Object.entries(results).map(([port, result]) => `127.0.0.1:${port} ${result}`),
  );
}, 30_000);

it('a server that speaks TLS is told from one that only answers 400', async () => {
  const program = `require('https').createServer().listen(8443);
    require('http').createServer((_, response) => response.writeHead(400).end()).listen(8080, () => console.log());`;
  const child = spawn('nsenter', [`--target=${servers.pid}`, '--net', process.execPath, '-e', program]);
  try {
    await once(child.stdout, 'data');
    const variables = { PROXY_PID: String(servers.pid), RESOLV_CONF: '/dev/null', ANSWER_SECONDS: '7' };
    const answers = (script: string, prefix: string): unknown[] =>
      run(speaksTls + script, variables, [`${prefix}8080/shop.example/`, `${prefix}8443/shop.example/`]).map((line) =>
        line.split(' ').at(-1),
      );
    expect(answers(routes, '127.0.0.1:')).toEqual(['ok', 'tls']);
    expect(answers(serversScript, `${servers.pid}/127.0.0.1/`)).toEqual(['400', 'tls']);
  } finally {
    child.kill();
  }
}, 30_000);
