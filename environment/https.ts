/**
 * Completes the generated stack `https` with the values that depend on resources: the key pair of the internal
 * certificate authority, if there is one, and for the outputs the addresses of the proxies.
 */
import * as pulumi from '@pulumi/pulumi';
import type { Machine } from '../components/machines';
import { keepingKey, resourceName, type ComponentOptions } from '../components/options';
import { KeyPair } from '../components/resources';
import type { StackDeclaration } from '../components/stacks';
import type { ParsedEnvironment } from '../config';
import { FILES, HTTPS_STACK } from '../core/https/sites';
import type { EnvironmentAccess } from './access';

/** @returns the environment's stacks, with the authority among the proxies' secrets; and the output `access.https` */
export function serveHttps(
  { name, https, stacks }: Pick<ParsedEnvironment, 'name' | 'https' | 'stacks'>,
  machines: readonly Machine[],
  options: ComponentOptions,
): { stacks: StackDeclaration[]; access?: EnvironmentAccess['https'] } {
  if (!https) return { stacks };
  const { nodes, hasAuthority, usesLetsEncrypt, clientPort } = https;
  const endpoints = machines.filter((machine) => nodes.includes(machine.name)).map(({ endpoint }) => endpoint);
  // Drops empty and repeated addresses: a stopped instance has none, and all behind a load balancer have the same.
  const addresses = pulumi.all(https.addresses ?? endpoints).apply((all) => [...new Set(all.filter(Boolean))]);
  const access = {
    addresses,
    ...(clientPort !== undefined && { port: clientPort }),
    ...(usesLetsEncrypt && { usesLetsEncrypt }),
  };
  if (!hasAuthority) return { stacks, access };

  const comment = `Internal authority of ${name}`;
  const root = new KeyPair(
    resourceName('https-authority', options),
    { comment, use: 'authority' },
    keepingKey(options),
  );
  const authority = { [FILES.rootCertificate]: root.publicKey, [FILES.rootKey]: root.privateKey };
  return {
    stacks: stacks.map((stack) =>
      stack.name === HTTPS_STACK ? { ...stack, secrets: { ...stack.secrets, ...authority } } : stack,
    ),
    access: { ...access, rootCertificate: root.publicKey },
  };
}
