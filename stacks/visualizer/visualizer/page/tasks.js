import { icon, make, parts, setAttribute, setIcon, setText, sync } from './dom.js';
import { explainError, imageName, taskLabel } from './format.js';

const still = matchMedia('(prefers-reduced-motion: reduce)');

/** If a node has at least this many tasks of a service, running ones only show their slot. */
const CROWD = 7;

/** Draws a box for each task of a service on a node. Opening it shows details. */
export function updateTasks(list, tasks, context) {
  list.classList.toggle('crowd', tasks.length >= CROWD);
  sync(
    list,
    tasks,
    (task) => task.id,
    createTask,
    (element, task) => updateTask(element, task, context),
  );
}

/**
 * Returns the tasks to draw: those of the state, and the ended tasks that the user is reading. The state only has the last
 * failure of a slot, which changes every few seconds in a crash loop.
 */
export function withTasksInUse(tasks, list) {
  const boxes = list.querySelectorAll('.task:has(details[open]), .task:focus-within');
  const replaced = [...boxes]
    .map((box) => box.task)
    .filter(({ id, phase }) => ['failed', 'complete'].includes(phase) && !tasks.some((task) => task.id === id));
  return [...tasks, ...replaced].sort((one, other) => one.slot - other.slot);
}

function createTask() {
  const state = icon('running');
  state.dataset.part = 'icon';
  const element = make(
    'li',
    { class: 'task' },
    make(
      'details',
      {},
      make(
        'summary',
        { 'data-part': 'summary' },
        state,
        make('span', { class: 'slot', 'data-part': 'slot' }),
        make('span', { class: 'word', 'data-part': 'word' }),
        make(
          'span',
          { class: 'quiet tail' },
          make('span', { 'data-part': 'tag' }),
          make('time', { 'data-part': 'age' }),
        ),
        make('span', { class: 'error', 'data-part': 'error' }),
      ),
      make('dl', { 'data-part': 'details' }),
    ),
  );
  parts(element).summary.parentElement.addEventListener('toggle', () => element.drawDetails());
  return element;
}

function updateTask(element, task, { service, nodeDown }) {
  const part = parts(element);
  const outdated = service && service.image.reference !== task.image.reference;
  element.task = task;
  const before = element.dataset.phase;
  setAttribute(element, 'data-phase', task.phase);
  if (before && before !== task.phase) flash(element);
  setIcon(part.icon, task.phase);
  setText(part.slot, task.slot ? String(task.slot) : '');
  // No number: swarm only keeps the last few tasks, so it would go up and down.
  setText(part.word, task.endings > 1 ? `${taskLabel(task)} again` : taskLabel(task));
  setText(part.tag, task.image.tag ? `:${task.image.tag}` : '');
  setAttribute(part.age, 'datetime', task.since);
  setAttribute(element, 'data-outdated', outdated && '');
  const error = explainError(task.error);
  setText(part.error, error);
  part.error.hidden = !error;
  setAttribute(part.summary, 'title', error || null);
  // Only draw the details of open boxes: a large swarm has thousands of tasks.
  element.drawDetails = () => drawDetails(part.details, task, { outdated, service, nodeDown });
  if (part.summary.parentElement.open) element.drawDetails();
}

function drawDetails(list, task, { outdated, service, nodeDown }) {
  const details = [
    ['State', `${task.state}, desired ${task.desired}${nodeDown ? ', node down' : ''}`],
    ['Since', new Date(task.since).toLocaleString()],
    ['Error', explainError(task.error)],
    ['Message', task.message],
    ['Image', task.image.reference + (outdated ? `; the service now has ${imageName(service.image)}` : '')],
    ['Container', task.containerId],
    ['Task', task.id],
  ];
  sync(
    list,
    details.filter(([, value]) => value),
    ([name]) => name,
    ([name]) => make('div', {}, make('dt', {}, name), make('dd')),
    (row, [, value]) => setText(row.lastElementChild, value),
  );
}

function flash(element) {
  if (still.matches) return;
  element.animate([{ outlineColor: 'currentColor', outlineWidth: '3px' }, { outlineColor: 'transparent' }], {
    duration: 1500,
    easing: 'ease-out',
  });
}
