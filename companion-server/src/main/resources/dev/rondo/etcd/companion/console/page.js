/* global ClusterHistory, LaneChart */
'use strict';

// Names come from clients and settings. They reach the document as text, never as markup.

const EVENT_WORDS = {elected: 'became the leader', deposed: 'no longer leads'};
const CLOCK = new Intl.DateTimeFormat('en-GB', {
  hour: '2-digit', minute: '2-digit', second: '2-digit', fractionalSecondDigits: 3,
});

const byId = id => document.getElementById(id);
const number = value => Math.round(value).toLocaleString('en');
const count = (value, one, many) => `${number(value)} ${Math.round(value) === 1 ? one : many}`;

let known = new ClusterHistory();
let shownEvents;
let pendingRender;

function element(tag, ...children) {
  const created = document.createElement(tag);
  created.append(...children);
  return created;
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
    notify('Buttons need the token: add #token=… to the address of this page.');
    return;
  }
  try {
    const path = `/members/${encodeURIComponent(member)}/${button.value}${button.dataset.query || ''}`;
    const response = await fetch(path, {method: 'POST', headers: {Authorization: `Bearer ${encodeURI(token)}`}});
    const {error} = await response.json();
    notify(error ? `Refused: ${error}.` : '');
  } catch (failure) {
    notify(`The companion does not answer: ${failure.message}`);
  }
}

function addLane({name, endpoint}) {
  const lane = byId('lane').content.firstElementChild.cloneNode(true);
  Object.assign(lane.querySelector('h2'), {textContent: name, title: endpoint});
  lane.querySelector('.buttons').ariaLabel = `Faults of ${name}`;
  lane.querySelectorAll('button').forEach(button => button.addEventListener('click', () => press(name, button)));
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
  const lane = byId('lanes').children[index] || addLane(member);
  renderHeading(lane, member);
  const canvas = lane.querySelector('canvas');
  const [ok, failed, waiting] = ['ok', 'failed', 'waiting'].map(kind => known.marks(index, kind));
  const bands = known.bands.filter(band => band.member === member.name);
  canvas.ariaLabel = `Calls of ${member.name}: ${ok.length} dots, ${failed.length} crosses, ${waiting.length} lines`;
  new LaneChart(canvas, known.latest).draw(bands, ok, failed, waiting);
}

function renderClients(clients) {
  byId('clients').replaceChildren(...clients.map(({name, rate, failed, waiting, streams}) => {
    const cells = [name || '(none)', ...[rate, failed, waiting, streams].map(number)];
    return element('tr', ...cells.map(text => element('td', text)));
  }));
  byId('no-clients').hidden = clients.length > 0;
  setText(byId('endpoints'), known.latest.members.map(member => member.endpoint).join(','));
}

function renderTimeline() {
  if (shownEvents !== known.events) {
    shownEvents = known.events;
    byId('timeline').replaceChildren(...known.events.map(({time, member, type}) =>
      element('li', element('time', CLOCK.format(time)), element('b', member), ` ${EVENT_WORDS[type] || type}`),
    ).reverse());
  }
}

function render() {
  if (!known.latest) {
    return;
  }
  const {members, title, time} = known.latest;
  const clients = known.clients();
  const leader = members.find(member => member.leader);
  const rate = count(clients.reduce((sum, client) => sum + client.rate, 0), 'call', 'calls');
  setText(byId('summary'), title
    ? `${title} failed at ${CLOCK.format(time)}`
    : `${leader ? `${leader.name} leads` : 'No leader'} · ${rate} a second`);
  renderClients(clients);
  renderTimeline();
  members.forEach(renderLane);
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
