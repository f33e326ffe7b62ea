/**
 * Corrects the list of changes that the retry of a failed deployment shows. After a failure, Pulumi keeps the earlier
 * inputs, although some services may run their new version. Their changes must not be announced again.
 */
import { uses } from '../../../../core/compose/diff/describe';
import type { StackInputs } from './properties';

/**
 * Returns the old inputs, with the changes that are in force already. A service that the retry doesn't touch runs its
 * new version, so it gets its new settings, and so do the configs, secrets and volumes that it uses.
 * @param touched names of the services whose tasks the retry starts, replaces or removes
 */
export function appliedInputs(old: StackInputs, news: StackInputs, touched: ReadonlySet<string>): StackInputs {
  if (!old.model || !news.model) return old;
  const upToDate = Object.entries(news.model.services).filter(([name]) => !touched.has(`${news.name}_${name}`));
  const usedByUpToDate = <Value>(section: string, all: Readonly<Record<string, Value>> = {}): Record<string, Value> =>
    Object.fromEntries(
      Object.entries(all).filter(([key]) => upToDate.some(([, service]) => uses(service, section, key))),
    );
  return {
    ...old,
    configs: { ...old.configs, ...usedByUpToDate('configs', news.configs) },
    secrets: { ...old.secrets, ...usedByUpToDate('secrets', news.secrets) },
    model: {
      ...old.model,
      services: { ...old.model.services, ...Object.fromEntries(upToDate) },
      configs: { ...old.model.configs, ...usedByUpToDate('configs', news.model.configs) },
      secrets: { ...old.model.secrets, ...usedByUpToDate('secrets', news.model.secrets) },
      volumes: { ...old.model.volumes, ...usedByUpToDate('volumes', news.model.volumes) },
    },
  };
}
