/** Alarms about what swarm doesn't know, from two real machines to a webhook. */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import * as path from 'node:path';
import { Environment, succeed } from '../../support/environment';
import { existingEnvironment, LabMachines } from '../../support/existing';
import { fetchText } from '../../support/lab';
import { lasting } from '../../support/reliability';
import { labImage } from '../../support/labs/stack-trial';

const MESSAGES = '/root/messages';
const PORT = 9000;
/** Appends what is sent to it to a file, and answers with status 204. */
const RECEIVER = `
  use IO::Socket::INET;
  my $server = IO::Socket::INET->new(LocalPort => ${PORT}, Listen => 5, ReuseAddr => 1) or die;
  while (my $client = $server->accept) {
    my $length = 0;
    while (<$client>) { $length = $1 if /^content-length: (\\d+)/i; last if /^\\r?$/ }
    read $client, my $body, $length;
    open my $file, ">>", "${MESSAGES}";
    print $file "$body\\n";
    close $file;
    print $client "HTTP/1.1 204 No Content\\r\\nConnection: close\\r\\n\\r\\n";
  }`;

describe('a swarm whose nodes report on themselves', () => {
  const machines = LabMachines.withDocker('alarms', '10.72.0', '22 8080');
  const folder = mkdtempSync(path.join(tmpdir(), 'alarms-'));
  let config: object;
  let environment: Environment;

  /** With an alarm, the status is 503. */
  const alarms = async (): Promise<string> => (await fetch(`http://${machines.get(2).forward}:8080/alarms`)).text();
  const messages = async (): Promise<string> =>
    (await machines.run(1, `touch ${MESSAGES} && cat ${MESSAGES}`)).join('\n');
  const until = (text: RegExp, source: () => Promise<string>): Promise<string[]> =>
    lasting(async () => {
      const found = await source();
      return text.test(found) ? [] : [found];
    });

  beforeAll(async () => {
    await machines.start();
    await machines.boot(1, 2);
    await machines.run(1, `systemd-run --quiet perl -e '${RECEIVER}'`);
    const alarmFiles = ['nodes', 'webhook'].map((name) => `stacks/visualizer/alarms/${name}.yaml`);
    const home = {
      compose: ['stacks/home', ...alarmFiles],
      variables: {
        HTTPD_IMAGE: labImage('httpd:1'),
        VISUALIZER_IMAGE: labImage('visualizer:1'),
        VISUALIZER_ALARM_GRACE: '5s',
      },
      secrets: { 'webhook-url': `http://${machines.get(1).address}:${PORT}/` },
    };
    const nodes = [machines.node(1, 'manager'), machines.node(2, 'worker')];
    const backup = { repository: '/srv/backups', password: 'for this test', folders: { '/srv/photos': {} } };
    config = existingEnvironment(nodes, { backup, stacks: { home } });
    environment = await Environment.create('e2e-alarms', config);
    succeed(await environment.up());
  });

  afterAll(async () => {
    await machines.end();
    environment.forget();
    rmSync(folder, { recursive: true });
  });

  it('has metrics of each node for Prometheus, and no alarm', async () => {
    const metrics = (): Promise<string> => fetchText(`http://${machines.get(1).forward}:8080/metrics`);
    // A node's first report may be older than the set-up of its backups.
    const backups = /backup_timestamp_seconds\{node="node1"[^]*backup_timestamp_seconds\{node="node2"/;
    expect(await until(backups, metrics)).toEqual([]);
    const text = await metrics();
    for (const node of ['node1', 'node2']) {
      expect(text).toMatch(new RegExp(`^swarm_node_disk_size_bytes{node="${node}",path="/"} [1-9]`, 'm'));
      expect(text).toMatch(new RegExp(`^swarm_node_certificate_end_timestamp_seconds{node="${node}"} [1-9]`, 'm'));
      expect(text).toContain(`swarm_node_backup_timestamp_seconds{node="${node}"} 0`);
    }
    expect(await alarms()).toBe('ok\n');
  });

  it('raises alarms for a full disk and a failed backup, and reports when the disk has room again', async () => {
    const filler = '$(($(df --output=avail --block-size=1 / | tail -n 1) * 19 / 20)) /filler';
    await machines.run(2, `fallocate --length ${filler}; systemctl start swarm-backup || true`);
    expect(await until(/node node2: the disk at \/ is nearly full: /, alarms)).toEqual([]);
    expect(await until(/node node2: the backup of \S+ \S+ UTC failed/, alarms)).toEqual([]);
    expect(await until(/"kind":"disk","name":"node2"/, messages)).toEqual([]);
    expect(await until(/"kind":"backup","name":"node2"/, messages)).toEqual([]);

    await machines.run(2, 'rm /filler && mkdir /srv/photos && systemctl start swarm-backup');
    expect(await until(/^ok$/m, alarms)).toEqual([]);
    expect(await until(/resolved: node node2: the disk at /, messages)).toEqual([]);
    expect(await messages()).not.toMatch(/node node1/);
  });

  it('raises an alarm for a site’s certificate on each proxy, also on its own node behind a firewall', async () => {
    const date = (days: number): string => `$(date -u -d '${days} days' +%Y%m%d%H%M%SZ)`;
    const pem = await machines.run(
      1,
      `openssl req -x509 -newkey rsa:2048 -noenc -keyout - -subj /CN=home.test -addext subjectAltName=DNS:home.test \
        -not_before ${date(-87)} -not_after ${date(3)} 2>/dev/null`,
    );
    const [privateKey, certificate = ''] = `${pem.join('\n')}\n`.split(/(?=-----BEGIN CERTIFICATE)/);
    const certificateFile = path.join(folder, 'home.pem');
    writeFileSync(certificateFile, certificate);
    const sites = { 'home.test': { service: 'home_httpd:80', certificateFile, privateKey } };
    const https = { http: false, nodes: ['node1', 'node2'], image: labImage('caddy:1'), sites };
    environment.configure({ ...config, https, hosts: { firewall: { policy: 'drop', publishedPorts: 'open' } } });
    succeed(await environment.up());
    const onBoth = /node node1: the certificate of home\.test ends at .*\nnode node2: the certificate of home\.test/;
    expect(await until(onBoth, alarms)).toEqual([]);
  });
});
