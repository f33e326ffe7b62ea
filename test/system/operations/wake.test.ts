import { execFileSync } from 'node:child_process';
import * as fs from 'node:fs';
import { tmpdir } from 'node:os';
import * as path from 'node:path';
import { declaredMacAddresses } from '../../../config/file/mac-addresses';
import { wake } from '../../../operations/power/wake';
import { needs } from '../../support/needs';

needs('namespaces', 'ip');

const folder = fs.mkdtempSync(path.join(tmpdir(), 'wake-'));
const place = { home: folder, project: folder };
afterAll(() => {
  fs.rmSync(folder, { recursive: true });
});

/** Writes a program that records its calls. @returns a function that reads them */
function recording(name: string): () => string {
  const file = path.join(folder, name);
  fs.mkdirSync(path.dirname(file), { recursive: true });
  fs.writeFileSync(file, '#!/bin/sh\necho "$@" $VM_GROUP >>"$0.calls"\n', { mode: 0o755 });
  return () => fs.readFileSync(`${file}.calls`, 'utf8');
}

it('waking starts only the environment’s own group on VirtualBox', async () => {
  const calls = recording('components/machines/virtualbox/vm');
  await wake([{ inputs: { environment: { VM_GROUP: 'home' } } }], place, []);
  expect(calls()).toBe('start home\n');
});

it('waking broadcasts to the network card that the file names, in a network namespace', () => {
  const file = path.join(folder, 'Pulumi.home.yaml');
  fs.writeFileSync(
    file,
    'config:\n  swarm:environment:\n    nodes:\n      - name: a\n        macAddress: 00:1e:06:33:0a:ff\n',
  );
  const program = `
    const card = require('node:dgram').createSocket('udp4');
    card.on('message', (packet) => { console.log(packet.toString('hex')); card.close(); });
    card.bind(9, () => require('./operations/power/wake.ts').wake([], {}, [process.argv[1]]));`;
  const network = 'ip link set lo up && ip route add default dev lo && exec "$@"';
  const node = [process.execPath, '--import', 'tsx', '--eval', program, declaredMacAddresses(file).get('a') ?? ''];
  const heard = execFileSync('unshare', ['--net', 'sh', '-c', network, 'sh', ...node], { timeout: 60_000 });
  expect(String(heard)).toBe(`${'f'.repeat(12)}${'001e06330aff'.repeat(16)}\n`);
});
