/**
 * Keeps `up` from repeating the same advice (the mildest findings of the health check) in every run. A file in
 * `.state/` has the headlines of the last run's advice. `status` always shows all of it.
 */
import { mkdirSync, writeFileSync } from 'node:fs';
import { headline } from '../../../core/errors';
import { readText } from '../../../core/read-text';
import { type Finding } from '../../../operations/health/findings';
import { removeRecord } from '../../project/project';
import { type NamedEnvironment } from '../../target';

/** Returns the advice that the last `up` didn't have, and records all of it. */
export function takeNewAdvice({ project, environment }: NamedEnvironment, findings: readonly Finding[]): Finding[] {
  const file = project.statePath('advice', environment);
  const read = readText(file);
  const given = 'text' in read ? read.text.split('\n') : [];
  const advice = findings.filter(({ severity }) => severity === 'advice');
  if (advice.length === 0) removeRecord(file);
  else {
    mkdirSync(project.statePath('advice'), { recursive: true });
    writeFileSync(file, advice.map((finding) => `${headline(finding)}\n`).join(''));
  }
  return advice.filter((finding) => !given.includes(headline(finding)));
}
