/** Runs the operations of a Stack resource on a simulated swarm, in the order of Pulumi runs. */
import { Agreements } from '../../../core/agreements';
import { type ServiceSpec } from '../../../core/docker/types';
import { environmentOf } from '../../../core/state/urn';
import { type PropertyMap } from '../../../core/state/values';
import { importSource } from '../../../environment/import-source';
import { readSwarmState } from '../../../operations/access/services';
import { declaredServices } from '../../../operations/health/declared';
import { readHistory } from '../../../operations/release/history';
import { withOldFormats } from '../../../provider/old-formats';
import { IncompleteError, type AnyResource, type Existing } from '../../../provider/protocol/resource';
import { StackResource } from '../../../provider/resources/stack/resource';
import type { StackInputs, StackOutputs } from '../../../provider/resources/stack/state/properties';
import { Importer } from '../../../provider/run/importer';
import { healthOf } from '../provider/health';
import { type Scene } from './scene';

export class StackRun {
  /** Messages about changes. */
  readonly lines: string[] = [];
  private state: Existing<PropertyMap, PropertyMap> | undefined;
  /** True after a partly failed operation, which Pulumi repeats even without differences. */
  private isIncomplete = false;

  /** @param name of the stack @param urn of the resource */
  constructor(
    private readonly scene: Scene,
    private readonly name = 'app',
    private readonly urn = 'urn',
  ) {}

  /** Simulates `pulumi up`. @returns paths of the differences */
  async up(compose: string, more: PropertyMap = {}): Promise<string[]> {
    const inputs = this.check(compose, more);
    const old = this.state;
    if (!old) {
      this.state = { inputs, ...(await this.resource.create(inputs, this.scene.context)) };
      return ['all'];
    }
    const changes = this.preview(compose, more);
    if (changes.length === 0 && !this.isIncomplete) {
      this.state = { ...old, inputs };
      return changes;
    }
    try {
      this.state = { ...old, inputs, outputs: await this.resource.update(old, inputs, this.scene.context) };
      this.isIncomplete = false;
    } catch (error) {
      this.isIncomplete = error instanceof IncompleteError;
      if (error instanceof IncompleteError) this.state = { ...old, inputs, outputs: error.outputs as PropertyMap };
      throw error;
    }
    return changes;
  }

  /** Returns the paths that an update would change. */
  preview(compose: string, more: PropertyMap = {}): string[] {
    const context = {
      urn: this.urn,
      agreements: new Agreements(environmentOf(this.urn), process.env),
      warn: (line: string) => this.lines.push(line),
    };
    if (!this.state) throw new Error('it is not deployed');
    const news = this.check(compose, more);
    this.lines.push(...(this.resource.describe?.(news, this.state, new Set()) ?? []));
    return Object.keys(this.resource.diff(this.state, news, context).changes);
  }

  /** Runs the checks that only a preview makes. */
  async checkInPreview(compose: string, more: PropertyMap = {}): Promise<void> {
    await this.resource.warnInPreview?.(this.check(compose, more), this.state, this.scene.context);
  }

  /** The stack as the state has it. */
  get stored(): Existing<StackInputs, StackOutputs> {
    if (!this.state) throw new Error('it is not deployed');
    return this.state as unknown as Existing<StackInputs, StackOutputs>;
  }

  /** Returns the settings that `status` reports as changed by hand, by service. */
  async changedByHand(): Promise<Record<string, string[]>> {
    const { access, context } = this.scene;
    const { inputs, outputs } = this.stored;
    const stack = { name: this.name, model: inputs.model, hasFailed: false, readDeployed: () => outputs.deployed };
    const [swarm, history] = await access.onManager((manager) =>
      Promise.all([readSwarmState(manager, context), readHistory(manager, this.name, context)]),
    );
    const { services } = healthOf(swarm, { services: declaredServices(stack, history, [history], swarm.networkNames) });
    return Object.fromEntries(services.flatMap(({ name, changed }) => (changed ? [[name, changed]] : [])));
  }

  /** Changes the outputs in the state, as if an earlier version had written them. */
  rewriteOutputs(change: (outputs: PropertyMap) => PropertyMap): void {
    if (!this.state) throw new Error('it is not deployed');
    this.state = { ...this.state, outputs: change(this.state.outputs) };
  }

  /** Changes the inputs in the state, as if an earlier version had derived them. */
  rewriteInputs(change: (inputs: PropertyMap) => PropertyMap): void {
    if (!this.state) throw new Error('it is not deployed');
    this.state = { ...this.state, inputs: change(this.state.inputs) };
  }

  async down(): Promise<void> {
    if (!this.state) throw new Error('it is not deployed');
    await this.resource.delete(this.state, { ...this.scene.context, urn: this.urn });
    this.state = undefined;
  }

  async refresh(): Promise<void> {
    if (!this.state) throw new Error('it is not deployed');
    const found = await this.resource.read(this.state, this.scene.context);
    this.state = found && { ...this.state, outputs: found.outputs };
    // After a refresh, Pulumi considers the resource complete.
    this.isIncomplete = false;
  }

  private check(compose: string, more: PropertyMap): PropertyMap {
    const declared = { clusterId: this.clusterId, name: this.name, compose, file: '', ...this.scene.swarm, ...more };
    const context = { urn: this.urn, secretPaths: new Set<string>() };
    const { failures, derived } = this.resource.check(declared, context);
    if (failures.length > 0) throw new Error(failures.map(({ reason }) => reason).join('; '));
    return { ...declared, ...derived };
  }

  private get resource(): AnyResource {
    const stack = new StackResource(this.scene.run, new Importer(() => Promise.resolve(importSource)));
    return withOldFormats(stack as unknown as AnyResource, this.scene.run);
  }

  private get clusterId(): string {
    return this.scene.simulation.swarm.id;
  }
}

/** Changes a service manually, like `docker service update`. */
export function changeByHand(scene: Scene, name: string, change: (spec: ServiceSpec) => void): void {
  const { swarm } = scene.simulation;
  const spec = structuredClone(scene.service(name).Spec);
  change(spec);
  swarm.workload.update(scene.service(name).ID, spec, swarm.nextVersion());
}
