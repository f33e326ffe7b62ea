/**
 * Replaces the official provider `command` on computers that only reach package registries. It supports local.Command
 * and remote.Command with the same properties, defaults and behaviour, and rejects unsupported features by name.
 * Source of the behaviour: pulumi/pulumi-command 1.2.1.
 */
import { version } from '@pulumi/command/package.json';
import { ConnectionPool } from '../../core/ssh/pool';
import { type ProviderDefinition } from '../protocol/definition';
import { type AnyResource } from '../protocol/resource';
import { CommandResource, NOT_OFFERED } from './command';
import { LocalShell } from './local';
import { RemoteShell } from './remote';
import { commandSchema } from './schema';

export function commandProvider(): ProviderDefinition {
  const pool = new ConnectionPool();
  const resources = [new CommandResource(new LocalShell()), new CommandResource(new RemoteShell(pool))];
  return {
    name: 'command',
    version,
    schema: () => commandSchema(version),
    resources: resources as unknown as AnyResource[],
    refusal: (token) => `${token}: ${NOT_OFFERED}`,
    close: () => pool.close(),
  };
}
