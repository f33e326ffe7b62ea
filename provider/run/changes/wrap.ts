/** Lets a guard, such as the swarm's lock, run around the creation, update and deletion of any resource. */
import { type PropertyMap } from '../../../core/state/values';
import { type AnyResource, type OperationContext } from '../../protocol/resource';

const tokensOf = (...types: string[]): string[] => types.map((type) => `swarm:index:${type}`);

/** Resources that change no machine. */
const CHANGE_NOTHING = tokensOf('KeyPair', 'HostKey', 'Claim', 'Preflight', 'PromotedImage');

/** Resources whose deletion changes nothing on the machines. */
const DELETE_NOTHING = [...CHANGE_NOTHING, ...tokensOf('StaticAddress', 'Host', 'Script', 'Engine', 'NodeImage')];

/** A creation, an update or a deletion. */
export interface ResourceOperation {
  inputs: PropertyMap;
  context: OperationContext;
  isDeletion: boolean;
  changesMachines: boolean;
}

/** Gets a change before it is made. `work` makes the change, with the context that the wrapper gives it. */
type Wrapper = <T>(change: ResourceOperation, work: (context: OperationContext) => Promise<T>) => Promise<T>;

/**
 * Returns the resource with `wrapper` around its `create`, `update` and `delete`. Its other methods stay as they are.
 */
export function aroundChanges(resource: AnyResource, wrapper: Wrapper): AnyResource {
  const applying = { isDeletion: false, changesMachines: !CHANGE_NOTHING.includes(resource.token) };
  const deleting = { isDeletion: true, changesMachines: !DELETE_NOTHING.includes(resource.token) };
  return Object.assign(Object.create(resource) as AnyResource, {
    create: (inputs, context) =>
      wrapper({ ...applying, inputs, context }, (workContext) => resource.create(inputs, workContext)),
    update: (old, inputs, context) =>
      wrapper({ ...applying, inputs, context }, (workContext) => resource.update(old, inputs, workContext)),
    delete: (old, context) =>
      wrapper({ ...deleting, inputs: old.inputs, context }, (workContext) => resource.delete(old, workContext)),
  } satisfies Partial<AnyResource>);
}
