import { groupBy, icon, make, parts, setAttribute, setIcon, setText, sync } from './dom.js';
import { hue, imageName, serviceError, shortName } from './format.js';

/** Up to this number, each replica has its own mark (pip) in the bar. Above it, the bar is scaled. */
const MAX_PIPS = 24;

/** Draws a card for each service, with its running tasks, image and ports. */
export function drawServices(state, list, selected, select) {
  const tasks = groupBy(state.tasks, (task) => task.serviceId);
  const items = state.services.map((service) => ({ service, tasks: tasks.get(service.id) ?? [], selected }));
  sync(
    list,
    items,
    ({ service }) => service.id,
    ({ service }) => createService(service, select),
    updateService,
  );
}

function createService(service, select) {
  const pick = make(
    'button',
    { type: 'button', class: 'pick', 'data-part': 'pick', title: service.name },
    shortName(service),
  );
  pick.addEventListener('click', () => select(service.name));
  const status = icon('running');
  status.dataset.part = 'icon';
  const element = make(
    'li',
    { class: 'service', 'data-hue': hue(service.name) },
    make(
      'div',
      { class: 'row' },
      make('h3', {}, pick, ' ', make('span', { class: 'quiet' }, service.stack ?? '')),
      make(
        'p',
        { class: 'count' },
        make('strong', { 'data-part': 'running' }),
        make('span', { 'data-part': 'desired' }),
      ),
    ),
    make('div', { class: 'pips', 'data-part': 'pips', 'aria-hidden': 'true' }),
    make(
      'div',
      { class: 'facts' },
      make('p', { class: 'status' }, status, make('span', { 'data-part': 'status' })),
      make('p', { class: 'quiet', 'data-part': 'about' }),
      make('ul', { class: 'ports', 'data-part': 'ports', 'aria-label': 'Published ports' }),
    ),
    make('p', { class: 'reason', 'data-part': 'reason' }),
  );
  parts(element);
  return element;
}

function updateService(element, { service, tasks, selected }) {
  const part = parts(element);
  const [phase, label] = statusOf(service);
  setAttribute(part.pick, 'aria-pressed', selected === service.name);
  setAttribute(element, 'data-phase', phase);
  element.classList.toggle('dim', selected !== '' && selected !== service.name);
  setText(part.running, String(service.running));
  setText(part.desired, `/${service.desired}`);
  setIcon(part.icon, phase);
  setText(part.status, label);
  const reason = serviceError(service);
  setText(part.reason, reason);
  part.reason.hidden = !reason;
  const mode = service.mode === 'replicated' ? '' : ` · ${service.mode.replace('-', ' ')}`;
  const schedule = service.schedule ? ` · ${service.schedule.expression} ${service.schedule.timeZone}` : '';
  setText(part.about, imageName(service.image) + mode + schedule);
  setAttribute(part.about, 'title', service.image.reference);
  drawPips(part.pips, service, tasks);
  sync(
    part.ports,
    service.ports,
    (port) => `${port.published}/${port.target}/${port.protocol}/${port.mode}`,
    createPort,
    () => {},
  );
}

/** The phase whose icon and color stand for each state of a scheduled job. */
const JOB_PHASES = {
  scheduled: 'pending',
  running: 'running',
  complete: 'complete',
  failed: 'failed',
  missed: 'failed',
  suspended: 'stopping',
};

/** The phase whose icon and color stand for each status in verdict.go. */
const STATUS_PHASES = {
  running: 'running',
  complete: 'complete',
  'scaled to 0': 'stopping',
  starting: 'starting',
  failing: 'failed',
  'waiting for a node': 'pending',
  'no node can run it': 'failed',
  stopped: 'failed',
  waiting: 'pending',
};

function statusOf({ schedule, update, status }) {
  if (schedule) return [JOB_PHASES[schedule.state], schedule.state];
  if (update === 'paused' || update === 'rollback paused') return ['failed', `update ${update}`];
  const phase = STATUS_PHASES[status];
  return update && phase !== 'failed' ? ['starting', update] : [phase, status];
}

function drawPips(element, service, tasks) {
  const missing = Math.max(0, service.desired - service.running);
  const coming = tasks.filter((task) => task.phase === 'starting').length;
  const failed = tasks.filter((task) => task.phase === 'failed').length;
  const failing = Math.min(missing, failed);
  const starting = Math.min(missing - failing, coming);
  const bars = [
    ['running', service.running],
    ['starting', starting],
    ['failed', failing],
    ['missing', missing - starting - failing],
  ];
  const total = service.running + missing;
  const scale = total > MAX_PIPS ? MAX_PIPS / total : 1;
  const pips = bars.flatMap(([phase, count]) => Array(Math.ceil(count * scale)).fill(phase));
  sync(
    element,
    pips.map((phase, index) => ({ phase, index: String(index) })),
    (pip) => pip.index,
    () => make('i'),
    (pip, { phase }) => setAttribute(pip, 'data-phase', phase),
  );
}

/** Creates the text for a published port. A TCP port in ingress mode is a link: it is reachable on every node. */
function createPort(port) {
  const suffix = port.protocol === 'tcp' ? '' : `/${port.protocol}`;
  const text = port.published
    ? `${port.published} → ${port.target}${suffix}`
    : `${port.target}${suffix}, not published yet`;
  if (port.mode !== 'ingress' || port.protocol !== 'tcp' || !port.published) {
    return make('li', {}, make('span', {}, port.mode === 'host' ? `${text} on its node` : text));
  }
  const scheme = port.target === 443 || port.target === 8443 ? 'https' : 'http';
  const url = `${scheme}://${location.hostname}:${port.published}/`;
  return make('li', {}, make('a', { href: url, target: '_blank', rel: 'noreferrer', title: `Open ${url}` }, text));
}
