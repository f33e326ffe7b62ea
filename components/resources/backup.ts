import * as pulumi from '@pulumi/pulumi';
import type { BackupArgs } from './arguments';
import { managersWithSecrets, withSecrets } from './connection';

/** Backups of one machine on a schedule. Deleting this resource ends the schedule, and keeps all backups. */
export class Backup extends pulumi.CustomResource {
  declare readonly name: pulumi.Output<string>;

  constructor(name: string, args: BackupArgs, options?: pulumi.CustomResourceOptions) {
    const secret = <T>(value: T): pulumi.Output<T> | undefined =>
      value === undefined ? undefined : (pulumi.secret(value) as pulumi.Output<T>);
    const inputs = {
      ...args,
      connection: withSecrets(args.connection),
      managers: args.managers && managersWithSecrets(args.managers, args.connection),
      repository: secret(args.repository),
      password: secret(args.password),
      credentials: secret(args.credentials),
      privateKey: secret(args.privateKey),
      onFailure: secret(args.onFailure),
      onSuccess: secret(args.onSuccess),
    };
    super('swarm:index:Backup', name, inputs, options);
  }
}
