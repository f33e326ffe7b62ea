/** `swarm:index:Script`: runs a bash script on a machine whose login the plugin `command` can't use. */
import { shellCommand } from '../../../core/ssh/script';
import { type PropertyPath, UNKNOWN } from '../../../core/state/values';
import { type MachineEndpoint } from '../../../core/swarm/endpoints';
import { type Access } from '../../../operations/access/access';
import { type Limits, withDefaultLimits } from '../../../operations/access/limits';
import {
  type CheckResult,
  type Diff,
  type Existing,
  type Found,
  type OperationContext,
  type PreviewInputs,
  type Resource,
  type WithUnknowns,
} from '../../protocol/resource';
import { assertNotImported, connectionFailures, identityDiff, valueDiff } from '../../run/inputs';
import { runScript } from '../host/set-up';

export interface ScriptInputs extends MachineEndpoint {
  script: string;
  limits?: Partial<Limits>;
}

export interface ScriptOutputs {
  name: string;
  stdout: string;
}

/** The id of the resource is the name of the machine. */
export class ScriptResource implements Resource<ScriptInputs, ScriptOutputs> {
  readonly token = 'swarm:index:Script';

  constructor(private readonly access: Access) {}

  check({ connection }: PreviewInputs<ScriptInputs>): CheckResult {
    return { failures: connectionFailures(connection, 'connection') };
  }

  diff({ inputs }: Existing<ScriptInputs, ScriptOutputs>, news: PreviewInputs<ScriptInputs>): Diff {
    return {
      changes: {
        ...valueDiff('script', inputs.script, news.script),
        ...identityDiff(inputs.connection, news.connection),
      },
    };
  }

  preview({ name }: PreviewInputs<ScriptInputs>): WithUnknowns<ScriptOutputs> {
    return { name, stdout: UNKNOWN };
  }

  async create(inputs: ScriptInputs, context: OperationContext): Promise<{ id: string; outputs: ScriptOutputs }> {
    const { name, script, limits } = inputs;
    const ssh = await this.access.ssh(inputs, context);
    const { installSeconds } = withDefaultLimits(limits);
    // The machine gets the script unchanged, as from the plugin `command`.
    const call = { command: shellCommand('bash', installSeconds), stdin: script };
    const stdout = await runScript(ssh, call, installSeconds, context);
    return { id: name, outputs: { name, stdout } };
  }

  async update(_old: unknown, inputs: ScriptInputs, context: OperationContext): Promise<ScriptOutputs> {
    return (await this.create(inputs, context)).outputs;
  }

  /** The effects of a script can't be read back. */
  async read(old: Found<ScriptInputs, Partial<ScriptOutputs>>): Promise<Found<ScriptInputs, ScriptOutputs>> {
    assertNotImported(this.token, old.inputs);
    return Promise.resolve({ ...old, outputs: old.outputs as ScriptOutputs });
  }

  async delete(): Promise<void> {
    return Promise.resolve();
  }

  secretOutputs(secretInputs: ReadonlySet<PropertyPath>): ReadonlySet<PropertyPath> {
    return new Set(secretInputs.has('script') ? ['stdout'] : []);
  }

  /** Pulumi itself skips what depends on a script. */
  isRequiredByOthers(): boolean {
    return false;
  }
}
