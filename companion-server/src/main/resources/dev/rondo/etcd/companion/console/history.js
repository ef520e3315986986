/* exported ClusterHistory */
'use strict';

const KEPT_EVENTS = 100;
const LISTED_FAILURES = 50;
const RATE_MILLIS = 2000;

/** The band of a lane that an event begins, and those that it ends. */
const BEGINS = {
  elected: 'leads', killed: 'down', stopped: 'down', paused: 'paused', isolated: 'isolated', delayed: 'delayed',
  slowed: 'slow',
};
const ENDS = {
  started: ['down'],
  killed: ['leads', 'paused'],
  stopped: ['leads', 'paused'],
  resumed: ['paused'],
  healed: ['isolated', 'delayed', 'slow'],
  deposed: ['leads'],
};

/** What the page knows. It forgets what has left the window, so it does not grow with time. */
class ClusterHistory {
  constructor() {
    this.frames = [];
    this.events = [];
    this.bands = [];
  }

  get latest() {
    return this.frames[this.frames.length - 1];
  }

  add(frame) {
    const start = frame.time - frame.window;
    frame.events.forEach(event => this.updateBands(event));
    this.bands = this.bands.filter(band => band.end > start);
    this.frames = this.frames.filter(old => old.time > start).concat(frame);
    if (frame.events.length > 0) {
      this.events = this.events.concat(frame.events).slice(-KEPT_EVENTS);
    }
  }

  updateBands({time, member, type}) {
    for (const band of this.bands) {
      const isOver = band.member === member && [BEGINS[type], ...ENDS[type] || []].includes(band.kind);
      if (isOver || (type === 'elected' && band.kind === 'leads')) {
        band.end = Math.min(band.end, time);
      }
    }
    if (type in BEGINS) {
      this.bands.push({member, kind: BEGINS[type], start: time, end: Infinity});
    }
  }

  /** Returns the end and the duration, in milliseconds, of a lane's 'ok', 'failed' or 'waiting' calls. */
  marks(lane, kind) {
    return (kind === 'waiting' ? [this.latest] : this.frames)
      .filter(frame => lane < frame.lanes.length)
      .flatMap(frame => frame.lanes[lane][kind].map(([age, micros]) => [frame.time - age, micros / 1000]));
  }

  /** Returns the failed calls of a lane that are in the window. */
  failures(lane) {
    const {members, time, window} = this.latest;
    return this.frames
      .filter(frame => lane < frame.lanes.length)
      .flatMap(frame => frame.lanes[lane].failed.map(([age, micros, method, status, reason, client]) =>
        ({member: members[lane].name, end: frame.time - age, millis: micros / 1000, method, status, reason, client})))
      .filter(failure => failure.end >= time - window);
  }

  /** Returns the latest failure of each kind at each member, newest first. */
  latestFailures() {
    const kinds = new Map();
    const all = this.latest.members.flatMap((_, lane) => this.failures(lane));
    for (const failure of all.sort((a, b) => b.end - a.end)) {
      const kind = [failure.member, failure.method, failure.status, failure.reason].join('\n');
      kinds.set(kind, kinds.get(kind) || failure);
    }
    return [...kinds.values()].slice(0, LISTED_FAILURES);
  }

  /** Returns each client's recent rate, its failures in the window, and what it has open now. */
  clients() {
    const recent = this.frames.filter(frame => frame.time > this.latest.time - RATE_MILLIS);
    const seconds = Math.max(this.latest.time - recent[0].since, 1) / 1000;
    const rows = new Map();
    for (const frame of this.frames) {
      for (const {name, calls, failed, waiting, streams} of frame.clients) {
        const row = rows.get(name) || {name, rate: 0, failed: 0, waiting: 0, streams: 0};
        row.rate += recent.includes(frame) ? calls / seconds : 0;
        row.failed += failed;
        rows.set(name, frame === this.latest ? {...row, waiting, streams} : row);
      }
    }
    return [...rows.values()].sort((a, b) => a.name.localeCompare(b.name));
  }
}
