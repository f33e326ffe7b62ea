/** Translates the events of a running Pulumi. No other file of the command knows their format. */
import { stripVTControlCharacters } from 'node:util';
import type { EngineEvent, StepEventMetadata } from '@pulumi/pulumi/automation';
import { decodeFacts, type FailureFacts } from '../../../core/failure-facts';
import { decodeProgress, type PartProgress } from '../../../core/progress';
import { type Message, messagesIn } from './messages';
import { type PreviewStep } from './steps';

export type RunEvent =
  /** `planned`: the step is part of a preview. */
  | { type: 'planned' | 'begin'; step: PreviewStep }
  /** `skipped`: the change waits for a machine that can't be reached. */
  | { type: 'end'; step: PreviewStep; outcome: 'done' | 'skipped' | 'failed' }
  /** Holds until the next status of the resource. `urn` is empty for the status of the whole run. */
  | { type: 'status'; urn: string; text: string }
  | { type: 'progress'; urn: string; progress: Required<PartProgress> }
  | { type: 'message'; message: Message }
  /** Pulumi has got a signal, and starts no further step. */
  | { type: 'cancelling' };

/** The SDK's types lack these fields. Source: pulumi/pulumi, sdk/go/common/apitype/events.go. */
interface MoreEvents {
  progressEvent?: { message: string; done: boolean };
  policyRemediationEvent?: { resourceUrn?: string; policyName: string };
}

/** Returns a function that translates the events of one run, in their order. */
export function eventReader(): (event: EngineEvent) => RunEvent[] {
  /** By URN, for the error that follows. */
  const announced = new Map<string, FailureFacts>();
  return (event) => {
    const { severity, urn = '', message = '' } = event.diagnosticEvent ?? {};
    // The SDK's type lacks this severity.
    const facts = (severity as string) === 'debug' ? decodeFacts(stripVTControlCharacters(message).trim()) : undefined;
    if (facts) announced.set(urn, facts);
    const events = eventsIn(event);
    for (const one of events) {
      if (one.type === 'message' && one.message.severity === 'error')
        one.message.facts = announced.get(one.message.urn);
    }
    return events;
  };
}

function eventsIn(event: EngineEvent & MoreEvents): RunEvent[] {
  const { resourcePreEvent: begun, resOutputsEvent: ended, resOpFailedEvent: failed } = event;
  const { diagnosticEvent: diagnostic, stdoutEvent: printed, progressEvent: download } = event;
  if (begun) return [{ type: begun.planning ? 'planned' : 'begin', step: stepOf(begun.metadata) }];
  if (failed) return [{ type: 'end', step: stepOf(failed.metadata), outcome: 'failed' }];
  if (ended && !ended.planning) {
    const step = stepOf(ended.metadata);
    const { isPending, isUnchecked } = step.type.startsWith('swarm:') ? (step.newState?.outputs ?? {}) : {};
    return [{ type: 'end', step, outcome: isPending === true || isUnchecked === true ? 'skipped' : 'done' }];
  }
  if (diagnostic?.ephemeral && !['warning', 'error'].includes(diagnostic.severity)) {
    const { urn = '', message } = diagnostic;
    const progress = decodeProgress(message);
    return [progress ? { type: 'progress', urn, progress } : { type: 'status', urn, text: message.trim() }];
  }
  if (download) return [{ type: 'status', urn: '', text: download.done ? '' : download.message }];
  if (printed?.message.includes('received; cancelling')) return [{ type: 'cancelling' }];
  return messagesOf(event).map((message) => ({ type: 'message', message }));
}

function messagesOf(event: EngineEvent & MoreEvents): Message[] {
  const { diagnosticEvent, stdoutEvent, policyEvent: violation, policyRemediationEvent: remedy } = event;
  if (diagnosticEvent) return messagesIn(diagnosticEvent);
  if (stdoutEvent) return messagesIn({ severity: 'info', message: stdoutEvent.message });
  if (remedy)
    return messagesIn({
      urn: remedy.resourceUrn,
      severity: 'warning',
      message: `changed by the policy ${remedy.policyName}`,
    });
  if (!violation) return [];
  const { resourceUrn: urn, policyName, message, enforcementLevel } = violation;
  const severity = enforcementLevel === 'mandatory' ? 'error' : 'warning';
  return messagesIn({ urn, severity, message: `policy ${policyName}: ${message}` });
}

function stepOf({ op, urn, type, old, new: next, diffs }: StepEventMetadata): PreviewStep & { type: string } {
  // Pulumi writes null for a state that the step doesn't have.
  return { op, urn, type, oldState: old ?? undefined, newState: next ?? undefined, diffReasons: diffs };
}
