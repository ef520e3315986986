/* global ClusterHistory, LaneChart */
'use strict';

// Names come from clients and settings. They reach the document as text, never as markup.

const EVENT_WORDS = {elected: 'became the leader', deposed: 'no longer leads'};
const TOKEN_HINT = 'Put it after #token= in the address of this page.';
const NO_ANSWER = 'The companion does not answer. This page keeps trying. If you have started the companion again,'
  + ' open the address that it printed, because the port and the token may have changed.';
const TOO_MANY_PAGES = 'The companion has too many viewers. Close another tab of this console, and reload.';
const SILENCE_MILLIS = 5000; // a running companion sends a frame at least once a second
const CLOCK = new Intl.DateTimeFormat('en-GB', {
  hour: '2-digit', minute: '2-digit', second: '2-digit', fractionalSecondDigits: 3,
});

const byId = id => document.getElementById(id);
const number = value => Math.round(value).toLocaleString('en');
const count = (value, one, many) => `${number(value)} ${Math.round(value) === 1 ? one : many}`;
const describe = ({method, status, reason}) => `${method} ${status}${reason ? `: ${reason}` : ''}`;
const clientName = name => name || '(none)';
const token = () => new URLSearchParams(location.hash.slice(1)).get('token');
const actionsOf = name => known.latest.members.filter(member => member.name === name).map(m => m.actions).join();

const charts = new WeakMap(); // the latest drawing of each canvas
let known = new ClusterHistory();
let shownEvents;
let shownFailures;
let pendingRender;
let isDisconnected = false;
let silence; // the timer that notices a frozen companion, whose connection stays open
let isNoticeTrue;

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

/** Shows a text until the user closes it, or until isTrue returns false at a later drawing. */
function notify(text, isTrue = () => true) {
  isNoticeTrue = isTrue;
  setText(byId('notice').firstElementChild, text);
  byId('notice').classList.toggle('shown', text !== '');
}

async function press(member, button) {
  const used = token();
  if (isDisconnected) {
    return; // a frozen companion would apply the fault whenever it continues
  }
  if (!used) {
    notify(`The buttons need the console's token. ${TOKEN_HINT}`, () => !token());
    return;
  }
  try {
    const path = `/members/${encodeURIComponent(member)}/${button.value}${button.dataset.query || ''}`;
    const response = await fetch(path, {method: 'POST', headers: {Authorization: `Bearer ${encodeURI(used)}`}});
    const {error} = await response.json();
    const actions = actionsOf(member);
    if (response.status === 401) {
      notify(`Refused: ${error}. ${TOKEN_HINT}`, () => token() === used);
    } else {
      notify(error ? `Refused: ${error}.` : '', () => actionsOf(member) === actions);
    }
  } catch (failure) {
    if (!isDisconnected) {
      notify(`No answer to ${button.textContent}: ${failure.message}`);
    }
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

function addLane(index) {
  const lane = byId('lane').content.firstElementChild.cloneNode(true);
  for (const button of lane.querySelectorAll('button')) {
    button.addEventListener('click', () => press(lane.querySelector('h2').textContent, button));
  }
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
  const isLive = !isDisconnected;
  setText(lane.querySelector('h2'), member.name);
  lane.querySelector('h2').title = member.endpoint;
  lane.querySelector('.buttons').ariaLabel = `Faults of ${member.name}`;
  lane.classList.toggle('running', member.running);
  const state = lane.querySelector('.state');
  setText(state, isLive ? (member.leader ? ['leader', ...faults] : faults).join(', ') || 'follower' : 'unknown');
  state.title = state.textContent; // a narrow screen cuts off a long state
  state.classList.toggle('leader', isLive && member.leader);
  state.classList.toggle('faulty', isLive && faults.length > 0);
  setText(lane.querySelector('.counts'), [
    count(member.connections, 'connection', 'connections'),
    count(member.watches, 'watch', 'watches'),
    count(member.leases, 'lease', 'leases'),
  ].join(' · '));
  for (const button of lane.querySelectorAll('button')) { // "disabled" would lose the focus
    button.ariaDisabled = !(isLive && token() && member.actions.includes(button.value));
  }
}

function renderLane(member, index) {
  const lane = byId('lanes').children[index] || addLane(index);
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
  setText(byId('window'), isDisconnected ? '' : `in the last ${number(known.latest.window / 1000)} s`);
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

function renderHeader(alarm, summary) {
  document.body.classList.toggle('alarmed', alarm !== '');
  document.title = alarm ? `${alarm} · Rondo companion` : 'Rondo companion';
  setText(byId('alarm'), alarm);
  setText(byId('summary'), summary);
}

function renderLiveHeader(clients) {
  const {members, title, time} = known.latest;
  const leader = members.find(member => member.leader);
  const rate = count(clients.reduce((sum, client) => sum + client.rate, 0), 'call', 'calls');
  renderHeader(leader ? '' : 'No leader', title
    ? `${title} failed at ${CLOCK.format(time)}`
    : `${leader ? `${leader.name} leads` : 'Writes wait or fail'} · ${rate} a second`);
}

function render() {
  if (!known.latest) {
    return;
  }
  const {members} = known.latest;
  const clients = known.clients();
  if (!isDisconnected) {
    document.body.classList.remove('disconnected');
    renderLiveHeader(clients);
  }
  renderClients(clients);
  renderFailures();
  renderTimeline();
  members.forEach(renderLane); // lanes are reused, so that a button keeps the focus at a reconnect
  [...byId('lanes').children].slice(members.length).forEach(lane => lane.remove());
  if (isNoticeTrue && !isNoticeTrue()) {
    notify('');
  }
}

/** A hidden page is not drawn, and has at most one drawing pending. */
function renderSoon() {
  cancelAnimationFrame(pendingRender);
  pendingRender = requestAnimationFrame(render);
}

function disconnect(reason) {
  clearTimeout(silence);
  if (!isDisconnected || reason !== NO_ANSWER) { // a failed retry does not reopen a closed notice
    isDisconnected = true;
    document.body.classList.add('disconnected');
    renderHeader('Disconnected', known.latest ? `Last update at ${CLOCK.format(known.latest.time)}` : '');
    notify(reason, () => isDisconnected);
    render();
  }
}

function expectFrame() {
  clearTimeout(silence);
  silence = setTimeout(disconnect, SILENCE_MILLIS, NO_ANSWER);
}

function follow() {
  const source = new EventSource('/events');
  let isNewStream;
  source.onopen = () => {
    isNewStream = true;
  };
  source.onmessage = message => {
    if (isNewStream) { // each stream starts anew, perhaps with another cluster
      known = new ClusterHistory();
      isNewStream = false;
    }
    known.add(JSON.parse(message.data));
    isDisconnected = false;
    expectFrame();
    renderSoon();
  };
  source.onerror = () => disconnect(source.readyState === EventSource.CLOSED ? TOO_MANY_PAGES : NO_ANSWER);
  expectFrame();
}

function showAccess() {
  byId('view-only').hidden = Boolean(token());
  renderSoon();
}

const savedFrame = JSON.parse(byId('saved').textContent);
if (savedFrame) {
  document.body.classList.add('saved');
  known.add(savedFrame);
  render();
} else {
  showAccess();
  addEventListener('hashchange', showAccess);
  follow();
}
byId('close').addEventListener('click', () => notify(''));
new ResizeObserver(renderSoon).observe(document.body);
matchMedia('(prefers-color-scheme: dark)').addEventListener('change', renderSoon);
