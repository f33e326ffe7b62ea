/** Tells from a machine's own list of containers which tasks it has. */
import type { ApiListedContainer } from '../../docker/types';
import { SERVICE_LABEL } from '../data/unnamed';

export interface TaskContainer {
  id: string;
  service: string;
  /** Absent for a global service. */
  replica?: number;
}

/** Swarm names a container by its service, its replica or node, and its task: `shop_web.2.k2j4h…`. */
export function taskContainerOf({ Id: id, Labels, Names: [name = ''] }: ApiListedContainer): TaskContainer {
  const replica = /\.(\d{1,9})\.\w+$/.exec(name)?.[1];
  return { id, service: Labels?.[SERVICE_LABEL] ?? '', ...(replica !== undefined && { replica: Number(replica) }) };
}

/** Returns `shop_web.2`. */
export function taskName({ service, replica }: TaskContainer): string {
  return replica === undefined ? service : `${service}.${replica}`;
}
