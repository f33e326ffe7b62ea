// The process of browser.ts. It runs in the network namespace of a lab, as the lab's port forwards would accept every
// connection, and hide the client's address.
const http = require('node:http');
const net = require('node:net');
const { Duplex } = require('node:stream');
const { setTimeout: sleep } = require('node:timers/promises');
const tls = require('node:tls');

/** Time after which the next address is tried. */
const CONNECT_MS = 1000;
const ANSWER_MS = 30_000;

function connect(host, port, timeout) {
  return new Promise((resolve, reject) => {
    const socket = net.connect({ host, port, timeout }, () => resolve(socket.setTimeout(0)));
    socket.on('timeout', () => socket.destroy(new Error('timeout'))).on('error', reject);
  });
}

/** Tries the next address only if no TCP connection is made, and never sends a request twice. */
async function ask({ url, addresses, roots, method, body, headers, delayMs = 0, connectMs = CONNECT_MS }, ending) {
  const { protocol, hostname } = new URL(url);
  const isPlain = protocol === 'http:';
  for (const [detours, address] of addresses.entries()) {
    const begin = Date.now();
    const socket = await connect(address, isPlain ? 80 : 443, connectMs).catch(() => undefined);
    if (!socket) continue;
    const waitedMs = Date.now() - begin;
    await sleep(delayMs);
    if (socket.destroyed) return { error: `${address}: closed before the request`, detours };
    const servername = net.isIP(hostname) ? undefined : hostname;
    const stream = isPlain ? socket : tls.connect({ socket, host: hostname, servername, ca: roots });
    // http refuses a socket with unread bytes, and takes the server's quick part of the handshake for such.
    const wrapped = Duplex.from({ readable: stream, writable: stream }).on('error', () => undefined);
    let serial;
    stream.once('secureConnect', () => (serial = stream.getPeerCertificate().serialNumber));
    const options = { method, headers: { host: hostname, ...headers }, createConnection: () => wrapped };
    const plainUrl = url.replace(/^https/, 'http');
    const answer = await (ending ? keepOpen(plainUrl, options, ending) : send(plainUrl, options, body)).catch(
      (error) => ({
        error: `${address}: ${error.code ?? error.message}`,
      }),
    );
    socket.destroy();
    return { ...answer, serial, detours, waitedMs };
  }
  return { error: 'no address takes connections', detours: addresses.length };
}

function send(url, options, body) {
  return new Promise((resolve, reject) => {
    const request = http.request(url, { ...options, signal: AbortSignal.timeout(ANSWER_MS) }, (response) => {
      const { statusCode: status, headers } = response;
      let text = '';
      response.on('data', (chunk) => (text += chunk)).on('error', reject);
      response.on('end', () => resolve({ status, headers, text }));
    });
    request.on('upgrade', ({ statusCode: status }, socket) => {
      socket.on('error', reject).once('data', (chunk) => resolve({ status, text: String(chunk) }));
      socket.write('there and back\n');
    });
    request.on('error', reject).end(body);
  });
}

/** Resolves with the first data that arrives after `ending` has aborted. A WebSocket's server echoes. */
function keepOpen(url, options, ending) {
  return new Promise((resolve, reject) => {
    const follow = (status, stream) => {
      stream.on('data', () => ending.aborted && resolve({ status }));
      stream.on('error', reject).on('close', () => reject(new Error('closed')));
    };
    const request = http.request(url, options, (response) => follow(response.statusCode, response));
    request.on('upgrade', ({ statusCode }, socket) => {
      follow(statusCode, socket);
      const timer = setInterval(() => socket.write('ping\n'), 500);
      socket.on('close', () => clearInterval(timer));
    });
    ending.addEventListener('abort', () => setTimeout(() => reject(new Error('stalled')), ANSWER_MS));
    request.on('error', reject).end();
  });
}

/** The lasting requests by id. A message without a request ends one. */
const lasting = new Map();

process.on('message', async ({ id, request }) => {
  if (!request) return lasting.get(id).abort();
  if (request.isLasting) lasting.set(id, new AbortController());
  return process.send({ id, answer: await ask(request, lasting.get(id)?.signal) });
});
