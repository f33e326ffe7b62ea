/** The checks of a machine. A new check is a file in this folder, and a row here. */
import type { Check } from '../evidence';
import { clock } from './clock';
import { connections } from './connections';
import { conntrack } from './conntrack';
import { docker } from './docker';
import { forwarding } from './forwarding';
import { login } from './login';
import { membership } from './membership';
import { processes } from './processes';
import { runtime } from './runtime';
import { space } from './space';
import { unanswered } from './unanswered';
import { writes } from './writes';

/** A cause comes before its effects, as the first fault decides the fix: Docker fails on a disk that is read-only. */
export const CHECKS: readonly Check[] = [
  login,
  writes,
  space,
  docker,
  runtime,
  clock,
  connections,
  membership,
  processes,
  forwarding,
  conntrack,
  unanswered,
];
