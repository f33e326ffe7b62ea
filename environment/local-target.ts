/**
 * Links an Application to an Environment of the same program. The Environment attaches a LocalTarget to its `target`,
 * under a symbol. An Application that finds it there uses that environment's settings and resources directly. An
 * Application that finds none is a guest.
 */
import type { ApplicationSettings, ParsedEnvironment } from '../config';
import { readApplication } from '../config/application';
import type { ApplicationEntry } from '../config/schema/application';
import type { ValidSettings } from '../config/source';
import { targetSettingsOf } from '../config/target';
import type { Problem } from '../core/problem';
import { policyOf } from '../core/swarm/data/volumes/local';
import type { DeclaredSwarm } from './deploy-application';

const LOCAL = Symbol('the environment of this target');

/** An environment as the applications of its own program see it. */
export class LocalTarget {
  constructor(
    private readonly environment: ParsedEnvironment,
    readonly swarm: DeclaredSwarm,
  ) {}

  /** Returns undefined for a target that doesn't come from an Environment of this program. */
  static of(target: unknown): LocalTarget | undefined {
    return (target as { [LOCAL]?: LocalTarget } | undefined)?.[LOCAL];
  }

  /** The property is enumerable, so a copy of the target has it too. */
  attachTo(target: object): void {
    Object.defineProperty(target, LOCAL, { value: this, enumerable: true });
  }

  /**
   * Checks an application against the environment, and reserves the host names of its sites there.
   * @returns its settings, with the environment's logins for registries and policies of volumes as defaults
   * @throws EnvironmentError
   */
  admit(valid: ValidSettings<ApplicationEntry>): ApplicationSettings {
    const { environment } = this;
    const { name } = valid.source;
    const holder = `the application ${name}`;
    const application = readApplication(valid, {
      target: { ...targetSettingsOf(environment), name: `the environment ${environment.name}` },
      uniqueName: name,
      nodes: environment.nodes,
      // Called later, if some host names are outputs. The names that are known already are reserved below.
      reserve: (hostNames) => environment.hostNames.reserve(holder, hostNames),
      check: (_found, hostNames) => ({
        problems: [
          ...environment.hostNames.problems(holder, hostNames),
          ...(valid.written.temporary ? [NOT_A_GUEST] : []),
        ],
        warnings: [],
      }),
    });
    valid.source.refuse(this.unprotectedVolumes(application));
    environment.hostNames.reserve(holder, application.https?.names ?? []);
    const volumes = { ...environment.volumes, ...application.volumes };
    return {
      ...application,
      registries: { ...environment.registries, ...application.registries },
      volumes: Object.keys(volumes).length > 0 ? volumes : undefined,
    };
  }

  /**
   * Returns a problem for each volume that pins services in the application, but `disposable` in the environment. Only
   * the environment's policy decides whether a node may be removed with a volume, so that data would be unprotected.
   */
  private unprotectedVolumes({ volumes = {} }: ApplicationSettings): Problem[] {
    const { name, volumes: policies } = this.environment;
    return Object.keys(volumes)
      .filter((volume) => volumes[volume] !== 'disposable' && policyOf(volume, policies) === 'disposable')
      .map((volume) => ({
        path: 'volumes',
        message: `the environment ${name} would remove a node with this data; add \`${volume}: pinned\` to its volumes`,
      }));
  }
}

const NOT_A_GUEST: Problem = {
  path: 'temporary',
  message: 'is only for a guest, which has a Pulumi stack of its own; remove it',
};
