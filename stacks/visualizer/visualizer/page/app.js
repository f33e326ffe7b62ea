import { setAttribute, setText } from './dom.js';
import { drawLegend, drawProblem, drawSummary, titleOf } from './header.js';
import { drawNodes } from './nodes.js';
import { drawServices } from './services.js';
import { duration } from './format.js';

/** After three missed heartbeats, which the server sends every 10 s, the connection is considered broken. */
const TIMEOUT = 30_000;
const RETRY = 3_000;

let snapshot = { problem: null, state: null };
let selected = serviceInAddress();
let connectedSince = null;
let lostSince = Date.now();
let lastMessageAt = Date.now();
let clockOffset = 0;
let pageVersion = null;
let stream = null;

/** Returns the server's time: the times in the state come from its clock. */
const now = () => Date.now() + clockOffset;

function serviceInAddress() {
  return new URLSearchParams(location.hash.slice(1)).get('service') ?? '';
}

function connect() {
  stream?.close();
  stream = new EventSource('events');
  lastMessageAt = Date.now();
  stream.addEventListener('hello', (event) => received(JSON.parse(event.data)));
  stream.addEventListener('beat', (event) => received(JSON.parse(event.data)));
  stream.addEventListener('state', (event) => {
    snapshot = JSON.parse(event.data);
    received();
    draw();
  });
  stream.addEventListener('error', () => lost());
}

function received(clock) {
  lastMessageAt = Date.now();
  if (clock) {
    clockOffset = clock.now - Date.now();
    // Reload after an update of the visualizer, as nobody may do that on a wall display.
    if (pageVersion !== null && pageVersion !== clock.version) location.reload();
    pageVersion = clock.version;
  }
  if (connectedSince === null) {
    connectedSince = Date.now();
    lostSince = null;
    drawStatus();
  }
}

function lost() {
  connectedSince = null;
  lostSince ??= lastMessageAt;
  drawStatus();
}

function select(name) {
  selected = selected === name ? '' : name;
  history.replaceState(null, '', selected ? `#${new URLSearchParams({ service: selected })}` : location.pathname);
  draw();
  // The page has become shorter or longer.
  const cards = [...document.querySelectorAll('.service')];
  cards.find((card) => card.querySelector('.pick').title === name)?.scrollIntoView({ block: 'nearest' });
}

function draw() {
  const { state } = snapshot;
  for (const part of document.querySelectorAll('main, footer')) part.hidden = !state;
  if (state) {
    if (selected && !state.services.some((service) => service.name === selected)) selected = '';
    drawSummary(state.summary, document.getElementById('summary'));
    drawServices(state, document.getElementById('services'), selected, select);
    drawNodes(state, document.getElementById('nodes'), selected, select);
    drawAges();
  }
  drawStatus();
}

function status() {
  if (!snapshot.state && !snapshot.problem) return ['connecting', 'wait'];
  if (lostSince !== null) return ['reconnecting', 'bad'];
  return snapshot.staleSince || !snapshot.state ? ['not live', 'bad'] : ['live', 'good'];
}

function drawStatus() {
  const { problem, staleSince, state } = snapshot;
  const live = document.getElementById('live');
  const [text, tone] = status();
  setText(live, text);
  setAttribute(live, 'data-tone', tone);
  const unreachable = lostSince !== null && Date.now() - lostSince > RETRY;
  const shown = unreachable
    ? {
        title: 'The visualizer does not answer',
        detail: `The last message arrived at ${new Date(lostSince).toLocaleTimeString()}.`,
        fix: 'It may be moving to another manager. This page reconnects automatically.',
      }
    : problem;
  const staleAt = unreachable ? lostSince + clockOffset : staleSince ? Date.parse(staleSince) : null;
  drawProblem(document.getElementById('problem'), shown, state && staleAt, now());
  document.title = titleOf(shown, state);
  document.body.classList.toggle('stale', Boolean(state && staleAt));
}

function drawAges() {
  for (const time of document.querySelectorAll('time[datetime]')) {
    setText(time, duration(now() - Date.parse(time.dateTime)));
  }
}

function tick() {
  drawAges();
  if (Date.now() - lastMessageAt > TIMEOUT) {
    lost();
    connect();
  } else if (stream.readyState === EventSource.CLOSED && Date.now() - lastMessageAt > RETRY) {
    connect();
  } else if (lostSince !== null || snapshot.problem) {
    drawStatus();
  }
}

document.addEventListener('keydown', (event) => {
  if (event.key === 'Escape' && selected) select(selected);
});
window.addEventListener('hashchange', () => {
  selected = serviceInAddress();
  draw();
});
drawLegend(document.getElementById('legend'));
connect();
setInterval(tick, 1000);
