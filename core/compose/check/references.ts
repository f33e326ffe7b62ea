import type { Profiles } from '../load/profiles';
import type { ServiceModel, StackModel } from '../model';
import { checkDependencies } from '../read/depends-on';
import type { Cursor } from '../yaml/cursor';

/** Reports networks, volumes, configs, secrets and dependencies that services use but the stack doesn't declare. */
export function checkReferences(root: Cursor, model: StackModel, { off }: Profiles): void {
  checkDependencies(root.at('services'), model, off);
  for (const [name, service] of Object.entries(model.services)) {
    const at = root.at('services').at(name);
    checkDeclared(at.at('networks'), Object.keys(service.networks), model.networks, 'networks');
    checkDeclared(at.at('volumes'), volumesOf(service), model.volumes, 'volumes');
    checkDeclared(
      at.at('configs'),
      service.configs.map(({ source }) => source),
      model.configs,
      'configs',
    );
    checkDeclared(
      at.at('secrets'),
      service.secrets.map(({ source }) => source),
      model.secrets,
      'secrets',
    );
  }
}

function volumesOf(service: ServiceModel): string[] {
  return service.volumes.flatMap(({ type, source }) => (type === 'volume' && source !== undefined ? [source] : []));
}

function checkDeclared(at: Cursor, used: readonly string[], declared: Record<string, unknown>, section: string): void {
  if (at.source.dependsOnUnknown([section])) return;
  for (const name of used) {
    if (!Object.hasOwn(declared, name)) at.report(`${name} is not declared under ${section}`);
  }
}
