/** Defines the setting `volumes`: whether a service stays on the node that has its local volume. */
import { choice, map, setting } from './definition';

export const volumePolicy = choice(
  'VolumePolicy',
  '`pinned` keeps services on the node that has the volume. `disposable` lets them start on an empty one.',
  'pinned',
  'disposable',
);

export const volumes = setting(
  map(volumePolicy),
  'Policies of local volumes, by their names on the swarm, and of folders of nodes, by their paths; `default` ' +
    'is for all others. `pinned` keeps services on the node with the data; `disposable` lets them start empty ' +
    'elsewhere. Default: all are pinned.',
  { example: { shop_cache: 'disposable' } },
);
