/**
 * Simulates a HashiCorp Vault server that protects the key for the secrets in a test's state. With a passphrase, each
 * Pulumi process would need more than 1 s of processor time to derive the key (PBKDF2, a million rounds): a third of an
 * `up` without changes. Secrets are still encrypted; only their key isn't, as it needs no protection in tests.
 */
import { once } from 'node:events';
import { type AddressInfo } from 'node:net';
import { createHttpServer } from '../http-server';

/** Value for `pulumi stack init --secrets-provider`. */
export const SECRETS_PROVIDER = 'hashivault://tests';

let address: Promise<string> | undefined;

/** Starts the server for the lifetime of this process. @returns the environment variables with which Pulumi finds it */
export async function keeperVariables(): Promise<Record<string, string>> {
  address ??= serve();
  return { VAULT_SERVER_URL: await address, VAULT_SERVER_TOKEN: 'of a test' };
}

/** Answers like Vault's transit engine to `PUT /v1/transit/encrypt/tests` and `decrypt`. */
async function serve(): Promise<string> {
  const server = createHttpServer((request, body, response) => {
    const { plaintext = '', ciphertext = '' } = JSON.parse(body.toString()) as {
      plaintext?: string;
      ciphertext?: string;
    };
    const isEncryption = request.url?.includes('/encrypt/') ?? false;
    const data = isEncryption ? { ciphertext: PREFIX + plaintext } : { plaintext: ciphertext.slice(PREFIX.length) };
    response.setHeader('Content-Type', 'application/json').end(JSON.stringify({ data }));
  });
  server.listen(0, '127.0.0.1').unref();
  await once(server, 'listening');
  return `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
}

const PREFIX = 'vault:v1:';
