/**
 * The checks with which `status`, `repair` and the provider examine each machine. Each check turns the machine's
 * answers into at most one fault. A new check is a file in this folder, and a row here.
 */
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

/**
 * The order matters: a machine's first fault decides the fix, so a cause comes before its effects. For example,
 * `writes` comes before `docker`, as Docker fails on a read-only disk.
 */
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
