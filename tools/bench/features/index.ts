/** The features that are compared with the plain way. Each is a part of the benchmark. */
import { measureBackup } from './backup';
import { type Feature } from './comparison';
import { measureDaily } from './daily';
import { measureDown } from './down';
import { measureMove } from './move';
import { measurePreview } from './preview';
import { measureTeam } from './team';

export const FEATURES: Readonly<Record<string, Feature>> = {
  preview: measurePreview,
  daily: measureDaily,
  team: measureTeam,
  down: measureDown,
  move: measureMove,
  backup: measureBackup,
};
