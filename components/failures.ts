/** Handles failures in runs that continue after them (`--continue-on-error`, which `make up` uses). */
import { execFileSync } from 'node:child_process';
import * as pulumi from '@pulumi/pulumi';
import type { RegisterResourceRequest } from '@pulumi/pulumi/proto/resource_pb';
import { watchRegistrations } from './registrations';
import { swarmProvider } from './shared-login';

/** `Result.SUCCESS` of Pulumi's resource.proto, copied to avoid loading the module for one number. */
const SUCCESS = 0;
/** Interval between checks for a hanging run, in ms. */
const CHECK_INTERVAL_MS = 5000;
/** Time without any answer until a run counts as hanging, in ms, if a machine waits for a node that failed to leave. */
const MACHINE_LIMIT_MS = 30_000;
/** Time without any answer until a run counts as hanging, in ms, if other providers than ours may be busy. */
const OTHER_PROVIDERS_LIMIT_MS = 15 * 60_000;
/** Time without any answer until a run counts as hanging, in ms, if no deletion is known to have failed. */
const LONGEST_WAIT_MS = 2 * 60 * 60_000;

/** Names of resources whose failure doesn't prevent deletions. */
const ignoredFailures = new Set<string>();

/** Lets Pulumi delete undeclared resources even if the resource `name` failed. */
export function allowDeletionsDespiteFailureOf(name: string): void {
  ignoredFailures.add(name);
}

/**
 * Prevents Pulumi from deleting anything in a run with failures. With --continue-on-error, Pulumi would still delete
 * all undeclared resources at the end: nodes whose replacements were never created, and resources on which skipped ones
 * depend, after which it can't read its state. If the program ends with an error, Pulumi skips the deletions.
 *
 * Pulumi skips resources that depend on a failed one, except that it still deletes those to be replaced. To prevent
 * that, all changes of these resources are ignored.
 */
export function preventDeletionsAfterFailures(): void {
  /** URNs of failed and skipped resources. */
  const failed = new Set<string>();
  const declared = new Set<string>();
  let isEndingWithError = false;
  watchRegistrations((request) => {
    const needed = [request.getParent(), ...request.getDependenciesList()];
    if (needed.some((urn) => failed.has(urn))) request.setIgnorechangesList(['*']);
    return (response) => {
      const urn = response?.getUrn() ?? '';
      declared.add(urn);
      const result: number = response?.getResult() ?? SUCCESS;
      if (!response || result === SUCCESS) return;
      failed.add(urn);
      if (isEndingWithError || ignoredFailures.has(request.getName())) return;
      isEndingWithError = true;
      process.exitCode = ERROR_IS_LOGGED;
      process.once('beforeExit', () => {
        if (wouldDelete(declared)) explainMissingDeletions(urn);
        else process.exitCode = 0;
      });
    };
  });
}

/** Exit code for "failed, and the error is already reported". Source: @pulumi/pulumi, cmd/run. */
const ERROR_IS_LOGGED = 32;

/** Returns true if the state has undeclared or replaced resources, or can't be read. */
function wouldDelete(declared: ReadonlySet<string>): boolean {
  const stack = `${pulumi.getOrganization()}/${pulumi.getProject()}/${pulumi.getStack()}`;
  try {
    const text = execFileSync('pulumi', ['stack', 'export', '--stack', stack], {
      encoding: 'utf8',
      maxBuffer: 2 ** 30,
      stdio: ['ignore', 'pipe', 'ignore'],
    });
    const state = JSON.parse(text) as State;
    const owned = state.deployment.resources.filter(({ type }) => !type.startsWith('pulumi:'));
    return owned.some((resource) => resource.delete === true || !declared.has(resource.urn));
  } catch {
    return true;
  }
}

interface State {
  deployment: { resources: { urn: string; type: string; delete?: boolean }[] };
}

/** Logs the error on the failed resource, as Pulumi would print an exception of the program before everything else. */
function explainMissingDeletions(urn: string): void {
  const { message } = failure(
    'some resources failed, so nothing was deleted',
    'correct what failed, then run it again; if a failed resource needs something that is still to be deleted, such as ' +
      'a port, delete that first, in a separate run',
  );
  // Pulumi's logger only reads the URN.
  const resource: Pick<pulumi.Resource, 'urn'> = { urn: pulumi.output(urn) };
  void pulumi.log.error(message, resource as pulumi.Resource);
}

/**
 * Ends a run that would hang: with --continue-on-error, the engine never answers RegisterResource if the delete of a
 * delete-before-replace fails. Our provider reports failed deletions; for other providers, only a timeout can tell.
 */
export function endHangingRun(): void {
  /** Registrations that wait for an answer. */
  const open = new Set<RegisterResourceRequest>();
  let lastAnswer = Date.now();
  let wasHanging = false;
  const check = async (): Promise<void> => {
    const waited = Date.now() - lastAnswer;
    const others = [...open].filter((request) => !request.getType().startsWith('swarm:'));
    if (open.size === 0 || waited < (others.length === 0 ? CHECK_INTERVAL_MS : MACHINE_LIMIT_MS)) {
      wasHanging = false;
      return;
    }
    const { isIdle, failed } = (await pulumi.runtime.invoke(
      'swarm:index:standstill',
      {},
      { provider: swarmProvider() },
    )) as ProviderActivity;
    // A machine has the name of its node, and can't be replaced while that node refuses to leave.
    const mayBeBusy = others.some((request) => !failed.includes(request.getName()));
    const limitAfterFailure = mayBeBusy ? OTHER_PROVIDERS_LIMIT_MS : CHECK_INTERVAL_MS;
    const isHanging = isIdle && waited >= (failed.length > 0 ? limitAfterFailure : LONGEST_WAIT_MS);
    if (isHanging && wasHanging) endRun();
    wasHanging = isHanging;
  };
  setInterval(() => void check(), CHECK_INTERVAL_MS).unref();
  watchRegistrations((request) => {
    open.add(request);
    return () => {
      open.delete(request);
      lastAnswer = Date.now();
    };
  });
}

/** Answer of the provider; see provider/protocol/hang-detector.ts. */
interface ProviderActivity {
  isIdle: boolean;
  failed: string[];
}

function endRun(): void {
  // Leaves time to deliver the message. The pending registrations would keep the process alive otherwise.
  setTimeout(() => process.exit(), 1000);
  throw failure(
    'a deletion failed that other resources wait for, so this run was stopped',
    'correct what failed, then run it again; it continues from there',
  );
}

/** Creates an error without a stack trace, which Pulumi prints for errors after the program's last line. */
function failure(message: string, fix: string): pulumi.RunError {
  const text = `${message}\n  fix: ${fix}`;
  return Object.assign(new pulumi.RunError(text), { stack: text });
}
