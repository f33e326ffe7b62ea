/**
 * Translates the engine events of a running Pulumi into the few `RunEvent`s that the command's screens follow. No other
 * file of the command knows Pulumi's format.
 */
import { stripVTControlCharacters } from 'node:util';
import type { EngineEvent, StepEventMetadata } from '@pulumi/pulumi/automation';
import { decodeFacts, type FailureFacts } from '../../../core/failure-facts';
import { decodeProgress, type SubstepProgress } from '../../../core/progress';
import { type Message, messagesIn } from './messages';
import { type PreviewStep } from './steps';

export type RunEvent =
  /** `planned`: the step is part of a preview. */
  | { type: 'planned' | 'begin'; step: PreviewStep }
  /** `skipped`: the change waits for a machine that can't be reached. */
  | { type: 'end'; step: PreviewStep; outcome: 'done' | 'skipped' | 'failed' }
  /** What a resource is doing, valid until its next status. `urn` is empty for the status of the whole run. */
  | { type: 'status'; urn: string; text: string }
  | { type: 'progress'; urn: string; progress: Required<SubstepProgress> }
  | { type: 'message'; message: Message }
  /** Pulumi has got a signal, and starts no further step. */
  | { type: 'cancelling' };

/** The SDK's types lack these fields. Source: pulumi/pulumi, sdk/go/common/apitype/events.go. */
interface MoreEvents {
  progressEvent?: { message: string; done: boolean };
  policyRemediationEvent?: { resourceUrn?: string; policyName: string };
}

/**
 * Returns a function that translates the events of one run, and has to get them in their order. Pulumi passes an error
 * on as text only, so our provider sends the error's fields first, in a debug message. The function remembers these
 * facts, and attaches them to the error of the same resource.
 */
export function eventReader(): (event: EngineEvent) => RunEvent[] {
  const factsByUrn = new Map<string, FailureFacts>();
  return (event) => {
    const { severity, urn = '', message = '' } = event.diagnosticEvent ?? {};
    // The SDK's type lacks the severity `debug`.
    const facts = (severity as string) === 'debug' ? decodeFacts(stripVTControlCharacters(message).trim()) : undefined;
    if (facts) factsByUrn.set(urn, facts);
    const events = eventsIn(event);
    for (const translated of events) {
      if (translated.type === 'message' && translated.message.severity === 'error')
        translated.message.facts = factsByUrn.get(translated.message.urn);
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
    // With these outputs, our provider reports a step as successful that it has skipped on an unreachable machine.
    const { isPending, isUnchecked } = step.type.startsWith('swarm:') ? (step.newState?.outputs ?? {}) : {};
    const isSkipped = isPending === true || isUnchecked === true;
    return [{ type: 'end', step, outcome: isSkipped ? 'skipped' : 'done' }];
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
