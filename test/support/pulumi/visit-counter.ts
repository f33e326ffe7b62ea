/** A copy of examples/aws-typescript, with its own npm packages and the packed package. */
import { cpSync } from 'node:fs';
import * as path from 'node:path';
import { Installation } from '../installation';
import { projectRoot } from '../plugin';

export const DOMAIN = 'visits.home.arpa';

export class VisitCounterProject extends Installation {
  readonly pulumiVariables = {
    PULUMI_BACKEND_URL: `file://${this.folder}`,
    PULUMI_HOME: path.join(this.folder, 'home'),
    PULUMI_CONFIG_PASSPHRASE: 'of the test',
    PULUMI_DISABLE_AUTOMATIC_PLUGIN_ACQUISITION: 'true',
    PULUMI_SKIP_UPDATE_CHECK: 'true',
    // `npm test` checks the types.
    PULUMI_NODEJS_TRANSPILE_ONLY: 'true',
  };

  async create(): Promise<void> {
    cpSync(path.join(projectRoot, 'examples/aws-typescript'), this.folder, { recursive: true });
    await this.install((await this.pack()).file);
    await this.pulumi('stack init production');
  }

  /** Replaces index.ts by a program that gives the example's component other machines than those of AWS. */
  moveTo(settings: Record<'swarm' | 'https' | 'backup', object>): void {
    this.write(
      'index.ts',
      `import * as pulumi from '@pulumi/pulumi';
      import { VisitCounter } from './visit-counter';
      const counter = new VisitCounter('counter', {
        ...${JSON.stringify({ ...settings, domain: DOMAIN })},
        greeting: pulumi.output('Hello for $5'),
        databasePassword: pulumi.secret('password of the database'),
      });
      export const url = counter.url;
      export const rootCertificate = counter.environment.access.https?.rootCertificate;`,
    );
  }

  /** Runs plain Pulumi. @returns its standard output @throws Error if it fails */
  async pulumi(args: string): Promise<string> {
    const { status, text, stdout } = await this.run(
      'pulumi',
      [...args.split(' '), '--non-interactive'],
      this.pulumiVariables,
    );
    if (status !== 0) throw new Error(text);
    return stdout;
  }
}
