/**
 * Lists what the settings of `engine` would do to a Docker that somebody else has set up and uses. The callers refuse
 * these harms unless the user agrees. Each harm has its `effect`, and in `keep` how to avoid it.
 */
import { type Harm } from '../../../core/swarm/takeover/harm';
import { type DaemonConfiguration } from '../../../operations/access/daemon';
import { type MachineFacts } from './facts';
import { changedDaemonKeys, type PlannedEngine } from './plan';

/**
 * Lists the harms: a restart of Docker, and settings of daemon.json that would be lost. Values aren't shown, as a
 * proxy's address may contain a password.
 */
export function engineHarms(name: string, { plan, daemon }: PlannedEngine, facts: MachineFacts): Harm[] {
  const harm = (effect: string, keep: string): Harm => ({ entry: `node ${name}`, effect, keep: [keep] });
  const found = typeof facts.daemonFile === 'object' ? facts.daemonFile : {};
  const changed = changedDaemonKeys(daemon, facts.daemonFile);
  const dropped = changed.filter((key) => key in found && daemon?.[key] === undefined);
  const keepFile = 'leave out engine.daemon: then /etc/docker/daemon.json stays as it is';
  const harms = dropped.length > 0 ? [harm(`drop ${dropped.join(', ')} from daemon.json`, keepFile)] : [];
  if (!plan.disruptive) return harms;
  if (plan.install) {
    const keep = 'leave out engine.version and engine.source: then Docker stays as it is';
    return [...harms, harm('restart Docker, to install different Docker packages', keep)];
  }
  if (changed.length > 0) return [...harms, harm(`restart Docker, to change ${changed.join(', ')}`, keepFile)];
  return [harm('restart Docker, to finish an interrupted change', 'restart Docker yourself, when it suits you')];
}

/** Returns the labels that a daemon.json gives its engine; undefined if the file isn't declared. */
export function engineLabelsOf(daemon: DaemonConfiguration | undefined): Record<string, string> | undefined {
  const labels = daemon && ((daemon.labels ?? []) as string[]);
  return labels && Object.fromEntries(labels.map((label) => label.split(/=(.*)/s, 2) as [string, string]));
}
