import * as pulumi from '@pulumi/pulumi';
import { type ComposeSpecificationArgs, Environment, type EnvironmentArgs } from 'pulumi-swarm';

export interface VisitCounterArgs {
  /** Where it runs. */
  swarm: Omit<EnvironmentArgs, 'stacks' | 'https' | 'backup'>;
  domain: string;
  https: Omit<NonNullable<EnvironmentArgs['https']>, 'sites'>;
  greeting: pulumi.Input<string>;
  databasePassword: pulumi.Input<string>;
  backup: NonNullable<EnvironmentArgs['backup']>;
}

/** A page that counts the visits of the last 30 days in PostgreSQL, on a swarm of its own. */
export class VisitCounter extends pulumi.ComponentResource {
  readonly environment: Environment;
  readonly url: pulumi.Output<string>;

  constructor(name: string, args: VisitCounterArgs, opts?: pulumi.ComponentResourceOptions) {
    super('example:index:VisitCounter', name, {}, opts);

    const app = { build: './app', init: true, secrets: ['password'], depends_on: ['db'] };
    const compose: ComposeSpecificationArgs = {
      services: {
        web: { ...app, environment: { GREETING: args.greeting }, deploy: { replicas: 2 } },
        prune: {
          ...app,
          command: ['sql', 'DELETE FROM visits WHERE day < current_date - 30'],
          deploy: { mode: 'replicated-job' },
        },
        db: {
          image: 'postgres:17',
          environment: { POSTGRES_PASSWORD_FILE: '/run/secrets/password' },
          secrets: ['password'],
          configs: [{ source: 'schema', target: '/docker-entrypoint-initdb.d/schema.sql' }],
          volumes: ['data:/var/lib/postgresql/data'],
          healthcheck: { test: 'pg_isready --host 127.0.0.1 --username postgres', interval: '5s', start_period: '2m' },
        },
      },
      configs: { schema: { content: 'CREATE TABLE visits (day date DEFAULT current_date);' } },
      secrets: { password: {} },
      volumes: { data: {} },
    };

    this.environment = new Environment(
      name,
      {
        ...args.swarm,
        startFirst: true,
        stacks: {
          visits: {
            compose,
            secrets: { password: args.databasePassword },
            services: { prune: { schedule: '@daily' } },
          },
        },
        https: { ...args.https, sites: { [args.domain]: 'visits_web:8080' } },
        backup: args.backup,
      },
      { parent: this },
    );

    this.url = this.environment.endpoints.apply(({ visits }) => visits.web[0]);
    this.registerOutputs({ url: this.url });
  }
}
