/** Defines the setting `volumes`: whether a service stays on the node that has its local volume. */
import { choice, map, setting } from './definition';

export const volumePolicy = choice(
  'VolumePolicy',
  '`pinned` keeps services on the node that has the volume. `disposable` lets them start on an empty one. ' +
    '`shared` pins them too, and lets them start while somebody else’s container writes there.',
  'pinned',
  'disposable',
  'shared',
);

export const volumes = setting(
  map(volumePolicy),
  'Policies of local volumes, by their names on the swarm, and of folders of nodes, by their paths; `default` ' +
    'is for all others. `pinned` keeps services on the node with the data; `disposable` lets them start empty ' +
    'elsewhere; `shared` pins them, and lets them start while somebody else’s container writes there. Default: all are pinned.',
  { example: { shop_cache: 'disposable' } },
);
