/** Finds data that is lost, or that a service would lose with its task. */
import { type Agreements } from '../../../core/agreements';
import { commandLine } from '../../../core/command-line';
import { type ApiService } from '../../../core/docker/types';
import { describeMissing, optOutHint, placeText } from '../../../core/swarm/data/describe';
import { homesOf, type Inventory, unnamedData, unnamedOf, workloadOf } from '../../../core/swarm/data/inventory';
import { oncePerSource } from '../../../core/swarm/data/judge';
import { missingData } from '../../../core/swarm/data/missing';
import { describeWriters, findWriters } from '../../../core/swarm/data/other-writers';
import { type DataRecord } from '../../../core/swarm/data/record';
import { lostRecords, type RecordCopies } from '../../../core/swarm/data/record-copies';
import {
  describeChangingHostname,
  describeSecondWriter,
  describeUnmountedRows,
  imageWithFixedDigest,
} from '../../../core/swarm/data/risks';
import { isUp } from '../../../core/swarm/data/unnamed';
import { policyOf } from '../../../core/swarm/data/volumes/local';
import { isOfTask } from '../../../core/swarm/data/volumes/options';
import { compareNames, takesTasks } from '../../../core/swarm/nodes';
import { nodesRunning } from '../../../core/swarm/releases/starts';
import { hostnameOf } from '../../../core/swarm/services/hostnames';
import { isAnyJob } from '../../../core/swarm/services/mode';
import type { SwarmSnapshot } from '../../../core/swarm/snapshot';
import type { Investigation } from '../../access/on-node';
import { takeInventory } from '../../data/inventory';
import { NodeReader } from '../../data/reader';
import { blankRecord, readRecords } from '../../data/record';
import { type Finding } from '../findings';

export async function readDataFindings(
  { stacks, recordCopies }: { stacks: readonly { name: string }[]; recordCopies: RecordCopies },
  snapshot: SwarmSnapshot,
  { agreements, onManager, machineOf, signal }: Investigation,
): Promise<Finding[]> {
  const records = await readRecords(onManager, signal);
  const lost = lostRecords(snapshot, records, recordCopies);
  const recordOf = (stack: string): DataRecord =>
    records.get(stack) ?? lost.find((copy) => copy.stack === stack) ?? blankRecord(stack, snapshot);
  const reader = new NodeReader(machineOf, signal);
  const names = stacks.map(({ name }) => name).sort(compareNames);
  const inventories = await Promise.all(names.map((stack) => takeInventory(recordOf(stack), snapshot, reader)));
  return [
    ...inventories.flatMap((inventory) => dataFindings(agreements, inventory)),
    ...lost.map(({ stack }) => missingRecord(stack, agreements.environment)),
  ];
}

function missingRecord(stack: string, environment: string): Finding {
  return {
    severity: 'warning',
    code: 'record-missing',
    subject: `stack ${stack}`,
    cause: 'the swarm has lost the record of its data, as after `docker config rm`; the state has a copy',
    fix: `write it again: ${commandLine('up', environment)}`,
  };
}

/** A finding to which {@link dataFindings} still adds the name of its service. */
type ServiceFinding = Omit<Finding, 'services'>;

export function dataFindings(agreements: Agreements, inventory: Inventory): Finding[] {
  const sorted = inventory.services.toSorted((one, other) => compareNames(one.Spec.Name, other.Spec.Name));
  return sorted.flatMap((service) => {
    const restart = commandLine('restart', agreements.environment, service.Spec.Name);
    const lost = lostData(service, inventory, agreements, restart);
    const findings = [
      ...(lost.length > 0 ? lost : dataAtRisk(service, inventory, restart)),
      ...secondWriters(service, inventory),
      ...riskySettings(service, inventory),
      ...movingTag(service, inventory),
    ];
    return findings.map((finding): Finding => ({ ...finding, services: [service.Spec.Name] }));
  });
}

/**
 * Reports the recorded data that the disks no longer have. That is only a warning if the service is a job or has 0
 * replicas, and the volume is simply missing, not replaced by another one or emptied.
 */
function lostData(
  service: ApiService,
  inventory: Inventory,
  agreements: Agreements,
  restart: string,
): ServiceFinding[] {
  const { environment } = agreements;
  const { Spec } = service;
  const losses = oncePerSource(missingData(Spec.Name, inventory));
  const sources = losses.map(({ entry }) => entry.source);
  return losses.map((missing) => {
    const { cause, fix } = describeMissing(missing, inventory, environment);
    const hasTasks = Spec.Mode.Replicated?.Replicas !== 0 && !isAnyJob(Spec);
    // The command to start empty is `restart` if the service can run. Otherwise it is `up --refresh`, which finds a
    // service that was scaled to 0, or a node that was drained, by hand.
    const up = commandLine('up', environment, '--refresh');
    const start = homesOf(service, inventory).every(takesTasks) ? restart : `${up} (with its node active)`;
    const agreement = agreements.commandWith('SWARM_ALLOW_EMPTY_VOLUMES', hasTasks ? start : up, sources);
    return {
      severity: hasTasks || missing.reason !== 'missing' ? 'problem' : 'warning',
      code: 'data-missing',
      subject: Spec.Name,
      cause: `is without its data: ${cause}`,
      fix: `${fix}${optOutHint(missing.entry, inventory.record.stack)}; to start empty: ${agreement}`,
    };
  });
}

/**
 * Reports the data that a service has in unnamed volumes. It is a problem if the running task has another unnamed
 * volume than the one with the data, and a warning otherwise.
 */
function dataAtRisk(service: ApiService, inventory: Inventory, restart: string): ServiceFinding[] {
  const mounted = inventory.nodes
    .flatMap((node) => unnamedOf(service, node, inventory))
    .filter(({ container }) => isUp(container));
  return unnamedData(service, inventory).map((entry) => {
    const { service: name, path, source, nodes } = entry;
    const place = `${placeText(entry)} on ${nodes.map((node) => node.name).join(', ')}`;
    // `source` is empty if the volume's name is unknown, as when its node doesn't answer.
    const runsWithoutIt = source !== '' && mounted.length > 0 && !mounted.some((volume) => volume.source === source);
    if (runsWithoutIt) {
      const cause = `has started again without its data at ${path}, which is still in ${place}`;
      return {
        severity: 'problem',
        code: 'data-missing',
        subject: name,
        cause,
        fix: `take it back to that data; the newer files are kept: ${restart}`,
      };
    }
    const cause = `its data at ${path} is in ${place}; no backup has it, and after a crash or reboot the service starts empty`;
    return {
      severity: 'warning',
      code: 'data-unnamed',
      subject: name,
      cause,
      fix: `move the data to a lasting volume: ${restart}`,
    };
  });
}

/**
 * Reports the containers outside the swarm that write to a running service's files. No command starts a service beside
 * one, but it may start later, as after a reboot. A second copy of a task is a problem; any other container may be meant.
 */
function secondWriters(service: ApiService, inventory: Inventory): ServiceFinding[] {
  const start = { spec: service.Spec, nodes: nodesRunning(service, inventory) };
  const writers = findWriters(start, inventory, inventory.disks).filter(({ place, container, isStray }) => {
    const isShared = policyOf(place.source, inventory.record.policies) === 'shared';
    return isStray || (!isOfTask(container) && !isShared);
  });
  if (writers.length === 0) return [];
  const severity = writers.some(({ isStray }) => isStray) ? 'problem' : 'warning';
  return [{ severity, code: 'data-at-risk', ...describeWriters(writers, 'runs on') }];
}

function riskySettings({ Spec }: ApiService, inventory: Inventory): ServiceFinding[] {
  const workload = workloadOf(Spec, inventory);
  const risks = [
    describeSecondWriter(workload, inventory.record.policies),
    describeUnmountedRows(workload, inventory),
    describeChangingHostname(Spec.Name, hostnameOf(Spec), inventory),
  ];
  return risks
    .filter((risk) => risk !== undefined)
    .map(({ cause, fix }) => ({ severity: 'warning', code: 'data-at-risk', cause, fix }));
}

/** Reports a service with data whose image has only a tag, which swarm pulls again at each start of a task. */
function movingTag({ Spec }: ApiService, inventory: Inventory): ServiceFinding[] {
  const image = imageWithFixedDigest(workloadOf(Spec, inventory));
  if (image === undefined) return [];
  const cause = 'has data, but its image has no digest, so a crash or reboot may upgrade it';
  return [
    {
      severity: 'advice',
      code: 'data-at-risk',
      subject: Spec.Name,
      cause,
      fix: `release any change of the service, or write \`image: ${image}\``,
    },
  ];
}
