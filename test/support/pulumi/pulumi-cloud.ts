/**
 * As much of Pulumi Cloud's API as the real `pulumi` needs to create, update and remove stacks, with a stand-in for Vault.
 * As in the service, each stack has a key of its own, which a new stack of the same name lacks (pulumi/pulumi#13512).
 * Sources: pulumi/pulumi, pkg/backend/httpstate/client and sdk/go/common/apitype.
 *
 * Usage: `unshare --net node --import tsx pulumi-cloud.ts`. Prints the variables for Pulumi as a line of JSON, and ends
 * with its standard input. An access token is a list of organizations, the default one first: `bob,acme`.
 * A further argument names a JSON file with what Pulumi ESC answers when a stack opens its environments.
 */
import { execFileSync } from 'node:child_process';
import { randomUUID } from 'node:crypto';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { createServer, type IncomingMessage } from 'node:http';
import { type AddressInfo } from 'node:net';
import { buffer } from 'node:stream/consumers';
import { gunzipSync } from 'node:zlib';
import { keeperVariables } from './secrets-keeper';

interface Stack {
  orgName: string;
  projectName: string;
  stackName: string;
  key: string;
  deployment: { resources?: unknown[] };
}

interface Body {
  stackName?: string;
  state?: Pick<Stack, 'deployment'>;
  deployment?: Stack['deployment'];
  plaintext?: string;
  ciphertext?: string;
  ciphertexts?: string[];
}

class Refusal extends Error {
  constructor(
    readonly code: number,
    message: string,
  ) {
    super(message);
  }
}

/** By `organization/project/stack`. */
const stacks = new Map<string, Stack>();

function answer(method: string, url: URL, organizations: readonly string[], body: Body): object {
  const [own] = organizations;
  if (url.pathname === '/api/user') return { githubLogin: own };
  if (url.pathname === '/api/user/organizations/default') return { gitHubLogin: own };
  if (url.pathname === '/api/capabilities') return { capabilities: [] };
  if (url.pathname === '/api/user/stacks') {
    const visible = [...stacks.values()].filter(({ orgName }) => organizations.includes(orgName));
    return { stacks: visible.filter(({ projectName }) => projectName === url.searchParams.get('project')) };
  }
  const [orgName = '', projectName = '', stackName = body.stackName ?? '', ...rest] = url.pathname.split('/').slice(3);
  const name = `${orgName}/${projectName}/${stackName}`;
  if (method === 'POST' && body.stackName !== undefined) {
    const deployment = body.state?.deployment ?? {};
    stacks.set(name, { orgName, projectName, stackName, key: randomUUID(), deployment });
    return {};
  }
  const stack = stacks.get(name);
  if (!stack || !organizations.includes(orgName)) throw new Refusal(404, 'not found');
  if (method !== 'DELETE') return answerFor(stack, rest, body, organizations);
  if (stack.deployment.resources?.length && url.searchParams.get('force') !== 'true') {
    throw new Refusal(400, 'Bad Request: Stack still contains resources.');
  }
  stacks.delete(name);
  return {};
}

function answerFor(stack: Stack, [action, id]: string[], body: Body, organizations: readonly string[]): object {
  const decrypt = (ciphertext = ''): string => {
    const [key, plaintext = ''] = atob(ciphertext).split(' ');
    if (key !== stack.key) throw new Refusal(400, 'Message authentication failed: invalid ciphertext');
    return plaintext;
  };
  // Imports and checkpoints.
  if (body.deployment) stack.deployment = body.deployment;
  switch (action) {
    case undefined:
      return stack;
    case 'export':
      return { version: 3, deployment: stack.deployment };
    case 'encrypt':
      return { ciphertext: btoa(`${stack.key} ${body.plaintext ?? ''}`) };
    case 'decrypt':
      return id === undefined ? { plaintext: decrypt(body.ciphertext) } : {};
    case 'batch-decrypt':
      return { plaintexts: Object.fromEntries((body.ciphertexts ?? []).map((one) => [one, decrypt(one)])) };
    case 'updates':
      throw new Refusal(404, 'not found');
    default:
      // One answer fits all steps of an update.
      return { updateID: 'update', token: organizations.join(), status: 'succeeded' };
  }
}

async function answerTo(request: IncomingMessage): Promise<object> {
  const { method = '', url = '', headers } = request;
  const bytes = await buffer(request);
  if (url.startsWith('/api/esc/')) {
    return method === 'POST' ? { id: 'opened' } : (JSON.parse(readFileSync(process.argv[2] ?? '', 'utf8')) as object);
  }
  const text = (headers['content-encoding'] === 'gzip' ? gunzipSync(bytes) : bytes).toString();
  const organizations = (headers.authorization ?? '').replace(/^\S+ /, '').split(',');
  return answer(method, new URL(url, 'http://localhost'), organizations, JSON.parse(text || '{}') as Body);
}

async function main(): Promise<void> {
  execFileSync('ip', ['link', 'set', 'lo', 'up']);
  const server = createServer((request, response) => {
    answerTo(request).then(
      (result) => response.end(JSON.stringify(result)),
      (error: unknown) => {
        const code = error instanceof Refusal ? error.code : 400;
        response.writeHead(code).end(JSON.stringify({ code, message: String(error) }));
      },
    );
  });
  await once(server.listen(0, '127.0.0.1').unref(), 'listening');
  const backend = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  console.log(JSON.stringify({ ...(await keeperVariables()), PULUMI_BACKEND_URL: backend }));
  process.stdin.resume();
}

void main();
