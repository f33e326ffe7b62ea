/** Reads one service of a compose file into its model, and reports its problems through the cursor. */
import { checkService } from '../check/service';
import type { FileReferenceModel, HealthcheckModel, ServiceModel } from '../model';
import { FILE_REFERENCE_KEYS, HEALTHCHECK_KEYS, LOGGING_KEYS, ULIMIT_KEYS } from '../support/parts';
import { SERVICE_KEYS } from '../support/service';
import { splitWords } from '../words';
import { byText, compact, type Cursor, present, sorted } from '../yaml/cursor';
import { readBuild } from './build';
import { readDependsOn } from './depends-on';
import { readDeploy } from './deploy';
import { readEnvironment } from './environment';
import { readMode } from './file-mode';
import { readHosts } from './hosts';
import { readMounts } from './mounts';
import { isOnHostNetwork, readNetworks } from './networks';
import { readPlatform } from './platform';
import { readPorts } from './ports';
import { readSecurity } from './security';
import { readTmpfs } from './tmpfs';

/** Docker's defaults for the file of a config or secret. */
export const FILE_DEFAULTS = { mode: 0o444, uid: '0', gid: '0' };

/**
 * Reads a service. Returns undefined if it is empty, which is reported.
 * @param isAwaited true if another service waits until this one has completed
 */
export function readService(service: Cursor, isAwaited: boolean): ServiceModel | undefined {
  if (!service.present) {
    service.report('must be a mapping with an image');
    return undefined;
  }
  service.support(SERVICE_KEYS);
  const platform = readPlatform(service.at('platform'));
  const model = compact<ServiceModel>({
    image: readImage(service),
    command: readCommand(service.at('command')),
    entrypoint: readCommand(service.at('entrypoint')),
    environment: readEnvironment(service.at('environment')),
    labels: service.at('labels').textMap(),
    deploy: readDeploy(service, isAwaited, platform),
    platform,
    ports: readPublished(service),
    networks: readNetworks(service),
    volumes: readMounts(service.at('volumes'), readTmpfs(service)),
    configs: readFiles(service.at('configs')),
    secrets: readFiles(service.at('secrets')),
    healthcheck: readHealthcheck(service.at('healthcheck')),
    logging: readLogging(service.at('logging')),
    ...readScalars(service),
    dns: service.at('dns').texts(),
    dns_search: service.at('dns_search').texts(),
    dns_opt: ifAny(service.at('dns_opt').texts()),
    group_add: ifAny(service.at('group_add').textSet()),
    security_opt: readSecurity(service.at('security_opt')),
    extra_hosts: readHosts(service.at('extra_hosts')),
    cap_add: service.at('cap_add').textSet(),
    cap_drop: service.at('cap_drop').textSet(),
    sysctls: service.at('sysctls').textMap(),
    ulimits: readUlimits(service.at('ulimits')),
    depends_on: readDependsOn(service.at('depends_on')),
  });
  checkService(service, model);
  return model;
}

/** Returns the image; empty if the service is built and has no `image`. */
function readImage(service: Cursor): string {
  const image = service.at('image').text() ?? '';
  const build = readBuild(service.at('build'));
  if (image === '' && !build) service.report('image is missing');
  return image;
}

function readPublished(service: Cursor): ServiceModel['ports'] {
  const ports = readPorts(service.at('ports'));
  if (ports.length === 0 || !isOnHostNetwork(service)) return ports;
  service.at('ports').warn('has no effect with network_mode: host, where the service listens on its node itself');
  return [];
}

/** Leaves an empty list out, so that the model equals those in stored states. */
function ifAny(list: string[]): string[] | undefined {
  return list.length > 0 ? list : undefined;
}

function readCommand(command: Cursor): string[] | undefined {
  if (!command.present) return undefined;
  if (Array.isArray(command.value)) return command.texts();
  return command.checked(splitWords(command.text() ?? ''), 'a quote is not closed');
}

function readScalars(service: Cursor): Partial<ServiceModel> {
  return {
    hostname: service.at('hostname').text(),
    user: service.at('user').text(),
    working_dir: service.at('working_dir').text(),
    stop_grace_period: service.at('stop_grace_period').duration(),
    stop_signal: service.at('stop_signal').text(),
    init: service.at('init').flag(),
    read_only: service.at('read_only').flag(),
    tty: service.at('tty').flag(),
    stdin_open: service.at('stdin_open').flag(),
    oom_score_adj: service.at('oom_score_adj').number({ least: -1000, most: 1000 }),
  };
}

function readFiles(files: Cursor): FileReferenceModel[] {
  return present(files.items().map(readFile)).sort(bySourceAndTarget);
}

/** The order of a service's configs and secrets in the model. */
export function bySourceAndTarget(one: FileReferenceModel, other: FileReferenceModel): number {
  return byText(one.source, other.source) || byText(one.target, other.target);
}

function readFile(file: Cursor): FileReferenceModel | undefined {
  if (typeof file.value !== 'object') {
    const source = file.text();
    return source === undefined ? undefined : { source, target: source, ...FILE_DEFAULTS };
  }
  file.support(FILE_REFERENCE_KEYS);
  const source = file.checked(file.at('source').text(), 'source is missing');
  if (source === undefined) return undefined;
  return {
    source,
    target: file.at('target').text() ?? source,
    uid: file.at('uid').text() ?? FILE_DEFAULTS.uid,
    gid: file.at('gid').text() ?? FILE_DEFAULTS.gid,
    mode: readMode(file.at('mode')) ?? FILE_DEFAULTS.mode,
  };
}

function readHealthcheck(check: Cursor): HealthcheckModel | undefined {
  if (!check.present) return undefined;
  check.support(HEALTHCHECK_KEYS);
  const test = readTest(check.at('test'));
  if (check.at('disable').flag() === true || test?.[0] === 'NONE') {
    if (test !== undefined && test[0] !== 'NONE') check.at('test').report('not allowed together with disable');
    return { disable: true };
  }
  return compact<HealthcheckModel>({
    test,
    interval: check.at('interval').duration(),
    timeout: check.at('timeout').duration(),
    retries: check.at('retries').number(),
    start_period: check.at('start_period').duration(),
    start_interval: check.at('start_interval').duration(),
  });
}

function readTest(test: Cursor): string[] | undefined {
  if (!test.present) return undefined;
  if (!Array.isArray(test.value)) return ['CMD-SHELL', test.text() ?? ''];
  const words = test.texts();
  if (words.length === 0) return undefined;
  const known = ['CMD', 'CMD-SHELL', 'NONE'].includes(words[0] ?? '');
  return test.checked(known ? words : undefined, 'must start with CMD, CMD-SHELL or NONE');
}

function readLogging(logging: Cursor): ServiceModel['logging'] {
  if (!logging.present) return undefined;
  logging.support(LOGGING_KEYS);
  return compact({ driver: logging.at('driver').text(), options: logging.at('options').textMap() });
}

function readUlimits(ulimits: Cursor): ServiceModel['ulimits'] {
  const entries = ulimits.entries().map(([name, limit]) => {
    if (typeof limit.value !== 'object') {
      const both = limit.number({ least: -1 }) ?? 0;
      return [name, { soft: both, hard: both }] as const;
    }
    limit.support(ULIMIT_KEYS);
    const [soft, hard] = [limit.at('soft').number({ least: -1 }), limit.at('hard').number({ least: -1 })];
    if (soft === undefined || hard === undefined) limit.report('must be a number, or a mapping with soft and hard');
    return [name, { soft: soft ?? 0, hard: hard ?? 0 }] as const;
  });
  return sorted(Object.fromEntries(entries));
}
