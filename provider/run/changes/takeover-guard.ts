/** Keeps a deletion from removing what another resource has taken over (../managed-objects.ts). */
import { commandLine } from '../../../core/command-line';
import { Failure } from '../../../core/errors';
import { TAKEN_OVER } from '../../../core/progress';
import { environmentOf } from '../../../core/state/urn';
import { type AnyResource } from '../../protocol/resource';
import { objectOf, swarmObject } from '../managed-objects';
import { type RunParts } from '../run';

/** Wraps a resource. This comes before the other wrappers, as a deletion that removes nothing needs no machine. */
export function withTakeoverGuard(
  resource: AnyResource,
  { objects, checked }: RunParts<'objects' | 'checked'>,
): AnyResource {
  if (!resource.objectOf) return resource;
  let isRefreshed = false;
  return Object.assign(Object.create(resource) as AnyResource, {
    check: (inputs, context) => {
      objects.noteCheck(context.urn);
      return resource.check(inputs, context);
    },
    diff: (old, news, context) => {
      objects.declare(context.urn, objectOf(resource, news, old.outputs));
      return resource.diff(old, news, context);
    },
    create: async (inputs, context) => {
      // A creation that fails may have taken the object over too.
      objects.declare(context.urn, objectOf(resource, inputs));
      const created = await resource.create(inputs, context);
      objects.declare(context.urn, objectOf(resource, inputs, created.outputs));
      return created;
    },
    read: (old, context) => {
      isRefreshed = true;
      return resource.read(old, context);
    },
    delete: async (old, context) => {
      const object = objectOf(resource, old.inputs, old.outputs);
      // With a successor, the deletion completes a replacement, as when it ends a port filter's old rules. So it has to
      // run.
      if (object === undefined || resource.hasSuccessor?.(old.inputs)) return resource.delete(old, context);
      const fate = await objects.release(resource, context.urn, object);
      // The program has returned to an older resource, whose state lacks what this one has changed. Only a refresh
      // finds that.
      if (fate === 'taken back' && !isRefreshed) throw staleStateError(context.urn);
      if (fate !== 'removed') {
        context.info(TAKEN_OVER);
        return;
      }
      // The process for the old resources of a moved environment sees no program, and would act as in a destroy.
      const { clusterId } = old.outputs;
      if (typeof clusterId === 'string' && objects.declared.has(swarmObject(clusterId))) checked.markAsUpdate();
      await resource.delete(old, context);
    },
  } satisfies Partial<AnyResource>);
}

function staleStateError(urn: string): Error {
  return new Failure({
    cause: 'an unfinished move or rename was taken back, and what it has changed on the machines is still there',
    fix: `compare the machines with the program: ${commandLine('up', environmentOf(urn), '--refresh')}`,
  });
}
