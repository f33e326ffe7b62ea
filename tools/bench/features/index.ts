/** The features that are compared with the plain way. Each is a part of the benchmark. */
import { measureBackup } from './backup';
import { type Feature } from './comparison';
import { measureMove } from './move';

export const FEATURES: Readonly<Record<string, Feature>> = {
  move: measureMove,
  backup: measureBackup,
};
