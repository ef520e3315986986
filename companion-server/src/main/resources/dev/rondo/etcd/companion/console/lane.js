/* exported LaneChart */
'use strict';

const MARGIN = {left: 48, right: 4, bottom: 16};
const FASTEST_MILLIS = 0.1;
const SLOWEST_MILLIS = 20000;
const GRID_LINES = [[1, '1 ms'], [10, '10 ms'], [100, '100 ms'], [1000, '1 s'], [10000, '10 s']];
const SLOW_MILLIS = 500;
const MAX_ROUND_DOTS = 1200;
const POINTER_REACH = 14;
const FRAME_DASHES = {isolated: [8, 4], delayed: [2, 3], slow: [12, 3, 2, 3]};

/** One drawing of a member's lane: time to the right, the duration of calls upwards on a log scale. */
class LaneChart {
  constructor(canvas, frame) {
    const {clientWidth, clientHeight} = canvas;
    canvas.width = clientWidth * devicePixelRatio; // also clears it
    canvas.height = clientHeight * devicePixelRatio;
    this.frame = frame;
    this.style = getComputedStyle(canvas);
    this.width = clientWidth - MARGIN.left - MARGIN.right;
    this.height = clientHeight - MARGIN.bottom;
    this.pen = canvas.getContext('2d');
    this.pen.scale(devicePixelRatio, devicePixelRatio);
    this.pen.translate(MARGIN.left, 0);
    this.pen.font = '11px system-ui, sans-serif';
  }

  draw(bands, ok, failed, waiting) {
    for (const kind of ['leads', 'paused', 'down', 'isolated', 'delayed', 'slow']) {
      bands.filter(band => band.kind === kind).forEach(band => this.band(band));
    }
    this.axes();
    this.pen.rect(0, 0, this.width + MARGIN.right, this.height);
    this.pen.clip();
    this.use('ok');
    this.lines(ok.filter(([, millis]) => millis > SLOW_MILLIS), 0.4);
    this.dots(ok);
    this.use('bad');
    this.lines(failed.filter(([, millis]) => millis > SLOW_MILLIS), 0.4);
    this.crosses(failed);
    this.lines(waiting, 2);
  }

  x(time) {
    return this.width * (1 - Math.max(this.frame.time - time, 0) / this.frame.window);
  }

  y(millis) {
    const share = Math.log(millis / FASTEST_MILLIS) / Math.log(SLOWEST_MILLIS / FASTEST_MILLIS);
    return this.height - 3 - (this.height - 9) * Math.min(Math.max(share, 0), 1);
  }

  /** Returns the call whose mark is nearest to a point of the canvas, if one is within reach. */
  nearest(calls, x, y) {
    const distance = ({end, millis}) => Math.hypot(MARGIN.left + this.x(end) - x, this.y(millis) - y);
    return calls.filter(call => distance(call) <= POINTER_REACH).sort((a, b) => distance(a) - distance(b))[0];
  }

  use(colour) {
    this.pen.fillStyle = this.pen.strokeStyle = this.style.getPropertyValue(`--${colour}`);
  }

  /** Each kind has its own shape and its name, so that none depends on colour. */
  band({kind, start, end}) {
    const {pen, height} = this;
    const left = Math.max(this.x(start), 0);
    const width = this.x(end) - left;
    const area = new Path2D();
    area.rect(left, 0, width, height);
    pen.save();
    pen.clip(area);
    if (kind in FRAME_DASHES) {
      this.use('muted');
      pen.setLineDash(FRAME_DASHES[kind]);
      pen.lineWidth = 3;
      pen.stroke(area);
    } else {
      this.use(kind === 'leads' ? 'leads' : 'down');
      pen.fill(area);
    }
    if (kind === 'leads') {
      this.use('crown');
      pen.fillRect(left, 0, width, 3);
    } else if (kind === 'paused') {
      this.hatch(left, width);
    }
    if (pen.measureText(kind).width + 8 < width) {
      this.use('text');
      pen.fillText(kind, left + 5, {leads: 24, isolated: 42, delayed: 59, slow: 76}[kind] || height - 6);
    }
    pen.restore();
  }

  hatch(left, width) {
    const path = new Path2D();
    for (let x = left; x < left + width + this.height; x += 9) {
      path.moveTo(x, 0);
      path.lineTo(x - this.height, this.height);
    }
    this.use('line');
    this.pen.lineWidth = 2;
    this.pen.stroke(path);
  }

  axes() {
    const {pen, frame} = this;
    this.use('line');
    GRID_LINES.forEach(([millis]) => pen.fillRect(0, Math.round(this.y(millis)), this.width, 1));
    pen.fillRect(0, this.height, this.width, 1);
    this.use('muted');
    pen.textAlign = 'right';
    GRID_LINES.forEach(([millis, label]) => pen.fillText(label, -6, this.y(millis) + 4));
    pen.fillText('0', this.width, this.height + 14);
    pen.textAlign = 'center';
    const step = Math.ceil(frame.window / 6000);
    for (let seconds = step; seconds * 1000 <= frame.window; seconds += step) {
      pen.fillText(`−${seconds} s`, this.x(frame.time - seconds * 1000), this.height + 14);
    }
  }

  /** In a crowd, squares look the same and cost far less. */
  dots(marks) {
    for (const [end, millis] of marks) {
      if (marks.length > MAX_ROUND_DOTS) {
        this.pen.fillRect(Math.round(this.x(end)) - 1, Math.round(this.y(millis)) - 1, 3, 3);
      } else {
        this.pen.beginPath();
        this.pen.arc(this.x(end), this.y(millis), 1.8, 0, 2 * Math.PI);
        this.pen.fill();
      }
    }
  }

  crosses(marks) {
    this.pen.lineWidth = 1.5;
    for (const [end, millis] of marks) {
      this.pen.stroke(new Path2D(`M${this.x(end) - 3} ${this.y(millis) - 3} l6 6 m0 -6 l-6 6`));
    }
  }

  /** Draws calls from their start to their end. */
  lines(marks, thickness) {
    for (const [end, millis] of marks) {
      const left = this.x(end - millis);
      this.pen.fillRect(left, this.y(millis) - thickness / 2, this.x(end) - left, thickness);
    }
  }
}
