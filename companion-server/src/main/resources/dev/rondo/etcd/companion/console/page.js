/* global ClusterHistory, LaneChart */
'use strict';

// Names come from clients and settings. They reach the document as text, never as markup.

const EVENT_WORDS = {elected: 'became the leader', deposed: 'no longer leads'};
const TOKEN_HINT = 'Put it after #token= in the address of this page.';
const CLOCK = new Intl.DateTimeFormat('en-GB', {
  hour: '2-digit', minute: '2-digit', second: '2-digit', fractionalSecondDigits: 3,
});

const byId = id => document.getElementById(id);
const number = value => Math.round(value).toLocaleString('en');
const count = (value, one, many) => `${number(value)} ${Math.round(value) === 1 ? one : many}`;
const describe = ({method, status, reason}) => `${method} ${status}${reason ? `: ${reason}` : ''}`;
const clientName = name => name || '(none)';

const charts = new WeakMap(); // the latest drawing of each canvas
let known = new ClusterHistory();
let shownEvents;
let shownFailures;
let pendingRender;

function element(tag, ...children) {
  const created = document.createElement(tag);
  created.append(...children);
  return created;
}

function entry(time, member, text) {
  return element('li', element('time', CLOCK.format(time)), element('b', member), ` ${text}`);
}

/** Leaves equal text alone, so that it can be selected. */
function setText(node, text) {
  if (node.textContent !== text) {
    node.textContent = text;
  }
}

function notify(text) {
  setText(byId('notice'), text);
}

async function press(member, button) {
  const token = new URLSearchParams(location.hash.slice(1)).get('token');
  if (!token) {
    notify(`Buttons need the token that you chose, or that the companion printed in the line "console". ${TOKEN_HINT}`);
    return;
  }
  try {
    const path = `/members/${encodeURIComponent(member)}/${button.value}${button.dataset.query || ''}`;
    const response = await fetch(path, {method: 'POST', headers: {Authorization: `Bearer ${encodeURI(token)}`}});
    const {error} = await response.json();
    notify(error ? `Refused: ${error}. ${response.status === 401 ? TOKEN_HINT : ''}` : '');
  } catch (failure) {
    notify(`The companion does not answer: ${failure.message}`);
  }
}

/** The tip stays until the pointer moves, although its cross moves on. */
function explainCross({target, clientX, clientY, pageX, pageY}, index) {
  const {left, top} = target.getBoundingClientRect();
  const failure = charts.get(target).nearest(known.failures(index), clientX - left, clientY - top);
  const tip = byId('tip');
  tip.hidden = !failure;
  if (failure) {
    const took = failure.millis.toLocaleString('en', {maximumFractionDigits: 1});
    tip.replaceChildren(
      element('b', describe(failure)),
      `\nat ${CLOCK.format(failure.end)}, after ${took} ms\nclient ${clientName(failure.client)}`);
    tip.style.left = `${Math.max(Math.min(pageX, document.documentElement.clientWidth - tip.offsetWidth - 8), 0)}px`;
    tip.style.top = `${pageY + (clientY > innerHeight / 2 ? -12 - tip.offsetHeight : 16)}px`;
  }
}

function addLane({name, endpoint}, index) {
  const lane = byId('lane').content.firstElementChild.cloneNode(true);
  Object.assign(lane.querySelector('h2'), {textContent: name, title: endpoint});
  lane.querySelector('.buttons').ariaLabel = `Faults of ${name}`;
  lane.querySelectorAll('button').forEach(button => button.addEventListener('click', () => press(name, button)));
  const canvas = lane.querySelector('canvas');
  canvas.addEventListener('pointermove', event => explainCross(event, index));
  canvas.addEventListener('pointerdown', event => explainCross(event, index));
  canvas.addEventListener('mouseleave', () => byId('tip').toggleAttribute('hidden', true)); // not when a finger lifts
  return byId('lanes').appendChild(lane);
}

function renderHeading(lane, member) {
  const faults = [
    !member.running && 'down',
    member.paused && 'paused',
    member.isolated && 'isolated',
    member.delayMillis > 0 && `delayed ${member.delayMillis} ms`,
    member.slowMillis > 0 && `slow by ${member.slowMillis} ms`,
  ].filter(Boolean);
  lane.classList.toggle('running', member.running);
  const state = lane.querySelector('.state');
  setText(state, (member.leader ? ['leader', ...faults] : faults).join(', ') || 'follower');
  state.classList.toggle('leader', member.leader);
  state.classList.toggle('faulty', faults.length > 0);
  setText(lane.querySelector('.counts'), [
    count(member.connections, 'connection', 'connections'),
    count(member.watches, 'watch', 'watches'),
    count(member.leases, 'lease', 'leases'),
  ].join(' · '));
  for (const button of lane.querySelectorAll('button')) {
    button.ariaDisabled = !member.actions.includes(button.value); // "disabled" would lose the focus
  }
}

function renderLane(member, index) {
  const lane = byId('lanes').children[index] || addLane(member, index);
  renderHeading(lane, member);
  const canvas = lane.querySelector('canvas');
  const [ok, failed, waiting] = ['ok', 'failed', 'waiting'].map(kind => known.marks(index, kind));
  const bands = known.bands.filter(band => band.member === member.name);
  canvas.ariaLabel = `Calls of ${member.name}: ${ok.length} dots, ${failed.length} crosses, ${waiting.length} lines`;
  charts.set(canvas, new LaneChart(canvas, known.latest));
  charts.get(canvas).draw(bands, ok, failed, waiting);
}

function renderClients(clients) {
  byId('clients').replaceChildren(...clients.map(({name, rate, failed, waiting, streams}) => {
    const cells = [clientName(name), ...[rate, failed, waiting, streams].map(number)];
    return element('tr', ...cells.map(text => element('td', text)));
  }));
  byId('no-clients').hidden = clients.length > 0;
  setText(byId('endpoints'), known.latest.members.map(member => member.endpoint).join(','));
}

function renderFailures() {
  const failures = known.latestFailures();
  if (shownFailures !== JSON.stringify(failures)) {
    shownFailures = JSON.stringify(failures);
    byId('failures').replaceChildren(...failures.map(failure => entry(failure.end, failure.member, describe(failure))));
    byId('no-failures').hidden = failures.length > 0;
  }
}

function renderTimeline() {
  if (shownEvents !== known.events) {
    shownEvents = known.events;
    byId('timeline').replaceChildren(...known.events.map(({time, member, type}) =>
      entry(time, member, EVENT_WORDS[type] || type),
    ).reverse());
  }
}

function renderHeader(clients) {
  const {members, title, time} = known.latest;
  const leader = members.find(member => member.leader);
  const rate = count(clients.reduce((sum, client) => sum + client.rate, 0), 'call', 'calls');
  document.body.classList.toggle('leaderless', !leader);
  document.title = leader ? 'Rondo companion' : 'No leader · Rondo companion';
  setText(byId('alarm'), leader ? '' : 'No leader');
  setText(byId('summary'), title
    ? `${title} failed at ${CLOCK.format(time)}`
    : `${leader ? `${leader.name} leads` : 'Writes wait or fail'} · ${rate} a second`);
}

function render() {
  if (!known.latest) {
    return;
  }
  const clients = known.clients();
  renderHeader(clients);
  renderClients(clients);
  renderFailures();
  renderTimeline();
  known.latest.members.forEach(renderLane);
}

/** A hidden page is not drawn, and has at most one drawing pending. */
function renderSoon() {
  cancelAnimationFrame(pendingRender);
  pendingRender = requestAnimationFrame(render);
}

function follow() {
  const source = new EventSource('/events');
  source.onopen = () => { // each stream starts anew, perhaps with another cluster
    known = new ClusterHistory();
    byId('lanes').replaceChildren();
    notify('');
  };
  source.onmessage = message => {
    known.add(JSON.parse(message.data));
    renderSoon();
  };
  source.onerror = () => notify(source.readyState === EventSource.CLOSED
    ? 'The companion refused this page. Close its other pages, and reload.'
    : 'The companion does not answer. Trying again…');
}

const savedFrame = JSON.parse(byId('saved').textContent);
if (savedFrame) {
  document.body.classList.add('saved');
  known.add(savedFrame);
  render();
} else {
  follow();
}
new ResizeObserver(renderSoon).observe(document.body);
matchMedia('(prefers-color-scheme: dark)').addEventListener('change', renderSoon);
