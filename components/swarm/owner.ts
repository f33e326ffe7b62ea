import * as pulumi from '@pulumi/pulumi';
import { ownerName } from '../../core/swarm/owner';

/** Returns the running program as the owner of swarms: `project/stack`. */
export function programAsOwner(): string {
  return ownerName({ project: pulumi.getProject(), environment: pulumi.getStack() });
}
