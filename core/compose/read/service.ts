import { checkService } from '../check/service';
import type { FileReferenceModel, HealthcheckModel, ServiceModel } from '../model';
import {
  FILE_REFERENCE_KEYS,
  HEALTHCHECK_KEYS,
  LOGGING_KEYS,
  SERVICE_NETWORK_KEYS,
  ULIMIT_KEYS,
} from '../support/parts';
import { SERVICE_KEYS } from '../support/service';
import { splitWords } from '../words';
import { byText, compact, type Cursor, present, sorted } from '../yaml/cursor';
import { readBuild } from './build';
import { readDependsOn } from './depends-on';
import { readDeploy } from './deploy';
import { readEnvironment } from './environment';
import { readHosts } from './hosts';
import { readMounts } from './mounts';
import { readPorts } from './ports';

/** Docker's defaults for the file of a config or secret. */
const FILE_DEFAULTS = { mode: 0o444, uid: '0', gid: '0' };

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
  const model = compact<ServiceModel>({
    image: readImage(service),
    command: readCommand(service.at('command')),
    entrypoint: readCommand(service.at('entrypoint')),
    environment: readEnvironment(service.at('environment')),
    labels: service.at('labels').textMap(),
    deploy: readDeploy(service, isAwaited),
    ports: readPorts(service.at('ports')),
    networks: readNetworks(service.at('networks')),
    volumes: readMounts(service),
    configs: readFiles(service.at('configs')),
    secrets: readFiles(service.at('secrets')),
    healthcheck: readHealthcheck(service.at('healthcheck')),
    logging: readLogging(service.at('logging')),
    ...readScalars(service),
    dns: service.at('dns').texts(),
    dns_search: service.at('dns_search').texts(),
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

/** Returns the networks of a service. The default is the stack's default network, as in the Compose specification. */
function readNetworks(networks: Cursor): ServiceModel['networks'] {
  if (!networks.present) return { default: { aliases: [] } };
  if (Array.isArray(networks.value)) {
    const names = networks.textSet();
    return names.length === 0
      ? { default: { aliases: [] } }
      : Object.fromEntries(names.map((name) => [name, { aliases: [] }]));
  }
  const entries = networks.entries().map(([name, network]) => {
    network.support(SERVICE_NETWORK_KEYS);
    const options = network.at('driver_opts').textMap();
    const hasOptions = Object.keys(options).length > 0;
    return [name, { aliases: network.at('aliases').textSet(), ...(hasOptions && { driver_opts: options }) }] as const;
  });
  return entries.length === 0 ? { default: { aliases: [] } } : sorted(Object.fromEntries(entries));
}

function readFiles(files: Cursor): FileReferenceModel[] {
  const references = present(files.items().map(readFile));
  return references.sort((one, other) => byText(one.source, other.source) || byText(one.target, other.target));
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

/**
 * Common file modes. A decimal number such as 288 is accepted if it is one of them: docker stack config prints 0440 so.
 */
const USUAL_MODES = [0o400, 0o440, 0o444, 0o500, 0o550, 0o555, 0o600, 0o640, 0o644, 0o660, 0o664, 0o666, 0o755, 0o777];

/** Reads a file mode: a number as YAML parses it (0440 is octal), or text with octal digits. */
function readMode(mode: Cursor): number | undefined {
  if (typeof mode.value !== 'string') {
    const number = mode.number({ most: 0o7777 });
    const text = mode.text() ?? '';
    if (number !== undefined && /^[1-7][0-7]{2}$/.test(text) && !USUAL_MODES.includes(number))
      mode.warn(`${text} is a decimal number, so the mode is 0${number.toString(8)}; write 0${text}`);
    return number;
  }
  const octal = /^(?:0o?)?([0-7]{1,4})$/.exec(mode.value)?.[1];
  const value = octal === undefined ? undefined : Number.parseInt(octal, 8);
  return mode.checked(value, `${mode.quoted} is not a file mode such as 0440`);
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
