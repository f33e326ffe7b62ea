/**
 * The types of the examination of machines. Each machine runs the scripts of the checks in checks/, and its engine is
 * asked. The answers, with the managers' view of the node, are its `Evidence`. A `Check` turns evidence into a `Fault`.
 */
import type { ApiSwarmInfo } from '../../docker/types';
import type { Explanation } from '../../errors';
import type { Usage } from '../../hosts/usage';
import type { Cause } from '../cause';
import { type TaskContainer } from './task-containers';

/** The answers of one machine, as plain data. */
export interface MachineAnswers {
  /** Why no command could be run there. All other fields are then empty. */
  loginFailure?: Explanation;
  /** What the scripts of the checks have printed, as `key=value`. */
  lines: string[];
  /** The `question.about` of each check whose script hasn't ended in time. */
  unanswered: string[];
  /** The time that each question had. */
  limitSeconds: number;
  usage?: Usage;
  /** Absent if no dockerd runs. It isn't asked then, as systemd would start it for the request. */
  engine?: EngineAnswers;
}

export interface EngineAnswers {
  /** Why it hasn't listed its containers. All other fields are then empty. */
  failure?: string;
  /** Why it hasn't reported the version of containerd. */
  runtimeFailure?: string;
  /** The containers of the running tasks. */
  tasks: TaskContainer[];
  /** Addresses of the nodes that it knows by gossip, with its own. Absent if it has no ingress network. */
  peers?: string[];
  /** What the engine says of its membership. Only asked if the managers or gossip don't confirm that membership. */
  swarm?: Pick<ApiSwarmInfo, 'LocalNodeState' | 'Error'>;
}

/**
 * What the managers say of a node. `unreachable`: a manager that is Ready, but has no vote. `missing`: they don't list
 * the node. `unknown`: they have just elected a leader. `no leader`: they haven't answered.
 */
export type SwarmView = 'ready' | 'down' | 'unreachable' | 'missing' | 'unknown' | 'no leader';

export interface Evidence {
  name: string;
  /** Advertise address. */
  address: string;
  isManager: boolean;
  inSwarm: SwarmView;
  answers: MachineAnswers;
}

/** What a check may need besides its own machine. */
export interface Surroundings {
  /** For the commands in fixes. */
  environment: string;
  /** All machines of the examination. */
  machines: readonly Evidence[];
  /** By the name of the machine. */
  wrongClocks: ReadonlyMap<string, Cause>;
}

/** The steps of a repair that concern one node, from the mildest on. See ladder.ts. */
export type NodeStep = 'start' | 'restart' | 'rejoin';

export interface Fault extends Cause {
  /** The step that `repair` takes for it. Default: only the user can end it. */
  step?: NodeStep;
  /** True if the node won't become Ready however long a run waits. */
  isFinal?: true;
  /** True if the fault usually ends by itself within a minute, so that its step would restart tasks for nothing. */
  mayPass?: true;
  /** True if the node may work all the same, so that the fault comes last, and explains no other failure. */
  isMild?: true;
  /** True if the engine isn't a member of any swarm. */
  isOutside?: true;
}

export interface Check {
  /**
   * A script for `sh` that every machine runs in the first round. `about` says what it finds out, for the message
   * after a timeout: "it hasn't said within 5 s" + "how full its disks are".
   */
  question?: { about: string; script: string };
  /** Returns a script for `sh` for the second round, if the answers of the first give a reason to look closer. */
  followUp?: (machine: Evidence, surroundings: Surroundings) => string | undefined;
  judge: (machine: Evidence, surroundings: Surroundings) => Fault | undefined;
}

/** Returns the values that the scripts have printed for a key. */
export function valuesOf({ lines }: MachineAnswers, key: string): string[] {
  return lines.filter((line) => line.startsWith(`${key}=`)).map((line) => line.slice(key.length + 1));
}

export function hasWorkingEngine({ answers: { engine } }: Pick<Evidence, 'answers'>): boolean {
  return engine !== undefined && engine.failure === undefined;
}

/**
 * True if the node's machine still exists, so that its data isn't lost: the login has worked, or has failed only for
 * its credentials. False if the machine doesn't answer, or has another host key.
 */
export function isThere({ answers: { loginFailure } }: Evidence): boolean {
  return loginFailure === undefined || loginFailure.code === 'login' || loginFailure.code === 'credentials';
}
