/** After a failed deployment, Pulumi keeps the earlier inputs, although some services may run their new version. */
import { uses } from '../../../../core/compose/diff/describe';
import type { StackInputs } from './properties';

/**
 * Returns the old inputs, with the changes that are in force already.
 * @param touched names of the services whose tasks the retry starts, replaces or removes
 */
export function appliedInputs(old: StackInputs, news: StackInputs, touched: ReadonlySet<string>): StackInputs {
  if (!old.model || !news.model) return old;
  const current = Object.entries(news.model.services).filter(([name]) => !touched.has(`${news.name}_${name}`));
  const usedByCurrent = <Value>(section: string, all: Readonly<Record<string, Value>> = {}): Record<string, Value> =>
    Object.fromEntries(
      Object.entries(all).filter(([key]) => current.some(([, service]) => uses(service, section, key))),
    );
  return {
    ...old,
    configs: { ...old.configs, ...usedByCurrent('configs', news.configs) },
    secrets: { ...old.secrets, ...usedByCurrent('secrets', news.secrets) },
    model: {
      ...old.model,
      services: { ...old.model.services, ...Object.fromEntries(current) },
      configs: { ...old.model.configs, ...usedByCurrent('configs', news.model.configs) },
      secrets: { ...old.model.secrets, ...usedByCurrent('secrets', news.model.secrets) },
      volumes: { ...old.model.volumes, ...usedByCurrent('volumes', news.model.volumes) },
    },
  };
}
