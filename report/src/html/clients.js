"use strict";
// The timeline of all clients, on a canvas. Only the stretch in sight is drawn.
class Clients {
  static LANE = 24;
  static AXIS = 40;
  static LATENCY = 64;
  static RATE = 40;
  static OBJECTS = 8;

  constructor(section, data, table) {
    Object.assign(this, { section, data, table, canvas: section.querySelector("canvas"), boxes: [] });
    this.states = new Map();
    this.objects = data.objects.map(([name, held]) => {
      const stretches = [];
      for (const [id, text, from, length] of held) {
        const last = stretches.at(-1), follows = last?.to === from;
        const told = `${name}: ${follows ? `${last.text} before, ` : ""}${text} after`;
        this.states.set(id, new Set(this.states.get(id)).add(told));
        if (follows && last.text === text) last.to = from + length;
        else stretches.push({ text, from, to: from + length });
      }
      return { name, stretches };
    });
    // Between these times the page has counts only.
    this.gaps = [];
    let before = { place: -1, from: 0 };
    for (const row of [...table.rows, { place: data.n, from: data.span }]) {
      if (row.place > before.place + 1) this.gaps.push([before.from, row.from]);
      before = row;
    }
    section.hidden = false;
    this.listen();
    this.key(table.rows.some((row) => row.matters) ? "v" : "0");
  }

  listen() {
    const { canvas } = this;
    let drag = null;
    canvas.addEventListener("pointerdown", (event) => {
      drag = { x: event.offsetX, from: this.from, moved: false };
      canvas.setPointerCapture(event.pointerId);
    });
    canvas.addEventListener("pointermove", (event) => {
      const row = this.under(event);
      canvas.title = row ? this.describe(row) : "";
      if (!drag || !(drag.moved ||= Math.abs(event.offsetX - drag.x) > 3)) return;
      this.view(drag.from - (event.offsetX - drag.x) / this.scale, this.length);
    });
    canvas.addEventListener("pointerup", (event) => {
      const row = drag && !drag.moved && this.under(event);
      if (row) this.table.show(String(row.id));
      drag = null;
    });
    canvas.addEventListener("pointercancel", () => { drag = null; });
    const share = (event) => Math.max(0, event.offsetX - this.left) / this.scale / this.length;
    canvas.addEventListener("dblclick", (event) => this.zoom(0.25, share(event)));
    canvas.addEventListener("wheel", (event) => {
      if (event.ctrlKey || event.metaKey) this.zoom(Math.exp(event.deltaY / 200), share(event));
      else if (Math.abs(event.deltaX) > Math.abs(event.deltaY)) this.view(this.from + event.deltaX / this.scale, this.length);
      else return;
      event.preventDefault();
    }, { passive: false });
    this.section.addEventListener("click", (event) => this.key(event.target.dataset.key));
    this.section.addEventListener("keydown", (event) => {
      if (!event.ctrlKey && !event.metaKey && !event.altKey && this.key(event.key)) event.preventDefault();
    });
    window.addEventListener("resize", () => this.draw());
    for (const query of ["(prefers-color-scheme: dark)", "print"]) matchMedia(query).addEventListener("change", () => this.draw());
  }

  key(key) {
    if (key === "+" || key === "=") this.zoom(0.5);
    else if (key === "-") this.zoom(2);
    else if (key === "ArrowLeft") this.view(this.from - this.length / 5, this.length);
    else if (key === "ArrowRight") this.view(this.from + this.length / 5, this.length);
    else if (key === "0") this.view(0, this.data.span);
    else if (key === "v") {
      const times = this.table.rows.filter((row) => row.matters).flatMap((row) => [row.from, row.to ?? row.from]);
      const from = Math.min(...times), length = Math.max(...times) - from;
      if (times.length) this.view(from - length / 2, 2 * length);
    } else return false;
    return true;
  }

  zoom(factor, share = 0.5) {
    const length = Math.max(4, this.length * factor);
    this.view(this.from + (this.length - length) * share, length);
  }

  view(from, length) {
    this.length = Math.min(Math.max(length, 4), this.data.span);
    this.from = Math.max(0, Math.min(from, this.data.span - this.length));
    this.section.querySelector(".range").textContent = `${this.instant(this.from, this.length)} to ${this.instant(this.from + this.length, this.length)}`;
    this.draw();
  }

  instant(time, length) {
    return this.time(time + (this.data.origin ?? 0), length);
  }

  // A time with enough digits to tell apart times within a stretch of this length.
  time(time, length = time) {
    const units = [" s", " ms", " µs", " ns"].map((name, i) => [this.data.second / 1000 ** i, name]);
    const [unit, name] = this.data.second ? units.find(([unit]) => Math.max(time, length, 1) >= unit) ?? units[3] : [1, ""];
    const digits = Math.max(0, Math.min(Math.log10(unit), 2 - Math.floor(Math.log10(Math.max(length, 1) / unit))));
    return (time / unit).toLocaleString("en", { maximumFractionDigits: digits }) + name;
  }

  duration(length) {
    return this.time(length) + (this.data.second ? "" : length === 1 ? " tick" : " ticks");
  }

  under({ offsetX: x, offsetY: y }) {
    const hits = (slack) => (box) => x >= box.x - slack && x <= box.x + box.width + slack && y >= box.y && y < box.y + Clients.LANE;
    return (this.boxes.findLast(hits(0)) ?? this.boxes.findLast(hits(3)))?.row;
  }

  describe(row) {
    const took = this.data.durations && row.to !== null ? `, took ${this.duration(row.to - row.from)}` : "";
    const line = row.line ? `line ${row.line}: ${row.recorded || "(its text is not available)"}` : `operation ${row.id}`;
    return [`${row.process} ${row.operation}, ${row.outcome}${took}`, ...(this.states.get(row.id) ?? []), line].join("\n");
  }

  choose(row) {
    this.chosen = row;
    this.section.querySelector(".recorded").textContent = this.describe(row);
    const seen = (row.to ?? row.from) >= this.from && row.from <= this.from + this.length;
    this.view(seen ? this.from : row.from - this.length / 2, this.length);
    const frame = this.canvas.parentNode, y = this.y(row.lane);
    if (y < frame.scrollTop || y > frame.scrollTop + frame.clientHeight) frame.scrollTop = y - frame.clientHeight / 2;
  }

  x(time) {
    return this.left + Math.max(0, Math.min(time - this.from, this.length)) * this.scale;
  }

  y(lane) {
    return this.top + (this.places.get(lane) ?? 0) * Clients.LANE;
  }

  // The lanes that have something in sight, each with its name. Processes take turns in a lane, so it is named after those in sight.
  lanesInSight(seen) {
    if (this.hasCountsInSight() || !seen.length) return new Map(this.data.lanes.entries());
    const lanes = new Map();
    for (const row of seen.toSorted((a, b) => b.matters - a.matters)) lanes.set(row.lane, (lanes.get(row.lane) ?? new Set()).add(row.process));
    const name = ([first, ...others]) => (others.length > 1 ? `${first} +${others.length}` : [first, ...others].join(", "));
    return new Map([...lanes].sort((a, b) => a[0] - b[0]).map(([lane, processes]) => [lane, name(processes)]));
  }

  hasCountsInSight() {
    return Boolean(this.data.counts) && this.gaps.some(([from, to]) => this.sees(from, to));
  }

  sees(from, to) {
    return to >= this.from && from <= this.from + this.length;
  }

  fill(colour, x, y, width, height, alpha = 1) {
    Object.assign(this.pen, { fillStyle: this.colour(colour), globalAlpha: alpha });
    this.pen.fillRect(x, y, Math.max(width, 1), height);
    this.pen.globalAlpha = 1;
  }

  write(colour, text, x, y, room) {
    const fits = Math.floor(room / 7.3);
    if (fits < Math.min(text.length, 4)) return;
    this.pen.fillStyle = this.colour(colour);
    this.pen.fillText(text.length > fits ? `${text.slice(0, fits - 1)}…` : text, x, y + 16, room);
  }

  draw() {
    const { canvas, data } = this, { LANE, AXIS, LATENCY, RATE } = Clients;
    const objects = AXIS + (data.durations ? LATENCY + RATE : 0), ratio = Math.min(window.devicePixelRatio, 2);
    // The objects of the violation come first. Of the others, only those that change in sight are worth a row.
    const changes = ({ stretches }, place) => place === 0 || stretches.some(({ from }) => this.sees(from, from));
    const objectsInSight = this.objects.filter(changes).slice(0, Clients.OBJECTS);
    this.top = objects + objectsInSight.length * LANE + 6;
    const seen = this.table.rows.filter((row) => this.sees(row.from, row.to ?? row.from)), lanes = this.lanesInSight(seen);
    this.places = new Map([...lanes.keys()].map((lane, place) => [lane, place]));
    const width = canvas.parentNode.clientWidth, height = this.top + lanes.size * LANE + 4;
    Object.assign(canvas, { width: width * ratio, height: height * ratio });
    const style = getComputedStyle(canvas), colours = {};
    this.colour = (name) => (colours[name] ??= style.getPropertyValue(`--${name}`));
    this.pen = canvas.getContext("2d");
    this.pen.scale(ratio, ratio);
    this.pen.font = "12px ui-monospace, Menlo, 'DejaVu Sans Mono', monospace";
    this.left = Math.min(130, Math.round(width * 0.3));
    this.scale = (width - this.left - 6) / this.length;
    this.fill("paper", 0, 0, width, height);
    this.drawAxis(width, height);
    if (data.durations) this.drawLatency();
    if (data.durations) this.drawRate();
    objectsInSight.forEach(({ name, stretches }, lane) => {
      const y = objects + lane * LANE;
      this.write("good", name, 6, y, this.left - 10);
      for (const { text, from, to } of stretches.filter(({ from, to }) => this.sees(from, to))) {
        const x = this.x(from), room = this.x(to) - x;
        this.fill("good-soft", x, y + 2, room, LANE - 4);
        if (room > 4) this.fill("good", x, y + 2, 1, LANE - 4);
        this.write("ink", text, x + 4, y, room - 6);
      }
    });
    lanes.forEach((name, lane) => this.write("ink", name, 6, this.y(lane), this.left - 10));
    if (this.hasCountsInSight()) this.drawCounts();
    this.drawOperations(seen, width);
    let free = 0;
    for (const [from, to, text] of data.faults.filter(([from, to]) => this.sees(from, to))) {
      const x = this.x(from);
      this.fill("mark", x, AXIS / 2, this.x(to) - x, height, to > from ? 0.16 : 0.7);
      if (x < free) continue;
      this.write("mark", text, x + 3, AXIS / 2 - 2, Math.min(220, width - x - 3));
      free = x + Math.min(220, text.length * 7.3) + 8;
    }
  }

  drawAxis(width, height) {
    const least = 120 / this.scale, power = 10 ** Math.floor(Math.log10(least));
    const step = Math.max(1, [1, 2, 5, 10].find((times) => times * power >= least) * power);
    for (let i = 0; i <= this.length / step; i += 1) {
      const origin = this.data.origin ?? 0, time = (Math.ceil((this.from + origin) / step) + i) * step - origin;
      const x = this.x(time), text = this.instant(time, step);
      if (!this.sees(time, time)) break;
      this.fill("line", x, 4, 1, height);
      const room = 4 + text.length * 7.3;
      if (x + room < width) this.write("faint", text, x + 4, 0, width);
      // A narrow axis may have only this line.
      else if (i === 0) this.write("faint", text, x - room, 0, width);
    }
  }

  drawLatency() {
    const { AXIS, LATENCY } = Clients, { latency = [], span } = this.data, each = span / latency.length;
    const marks = this.table.rows.filter((row) => row.outcome === "ok" && this.sees(row.from, row.from))
      .map((row) => [row.from, row.from, row.to - row.from, row.to - row.from]);
    latency.forEach((range, i) => {
      if (range && this.sees(i * each, (i + 1) * each) && this.isCounted((i + 0.5) * each)) marks.push([i * each, (i + 1) * each, ...range]);
    });
    const most = marks.reduce((most, mark) => Math.max(most, mark[3]), 0), tall = (LATENCY - 12) / (most || 1);
    this.write("ink", "latency", 6, AXIS + 4, this.left - 10);
    this.write("faint", `max ${this.duration(most)}`, 6, AXIS + 22, this.left - 10);
    this.fill("line", this.left, AXIS + LATENCY - 6, this.length * this.scale, 1);
    for (const [from, to, low, high] of marks) {
      this.fill("ok", this.x(from), AXIS + 3 + (most - high) * tall, to > from ? this.x(to) - this.x(from) : 3, 3 + (high - low) * tall, 0.8);
    }
  }

  // How many operations began in each stretch. Where the page has only counts, a stretch is a whole number of their cells.
  drawRate() {
    const { AXIS, LATENCY, RATE } = Clients, { counts, span } = this.data, end = this.from + this.length;
    const isCounted = this.hasCountsInSight();
    const cell = isCounted ? span / counts[0].length : 1, group = Math.ceil(16 / (cell * this.scale)), each = cell * group;
    const first = Math.floor(this.from / each), began = new Array(Math.floor(end / each) - first + 1).fill(0);
    const add = (stretch, count) => { if (stretch - first in began) began[stretch - first] += count; };
    if (isCounted) counts.forEach((lane) => lane.forEach((count, i) => add(Math.floor(i / group), count)));
    else this.table.rows.forEach((row) => add(Math.floor(row.from / each), 1));
    const most = Math.max(1, ...began), floor = AXIS + LATENCY + RATE - 4;
    this.write("ink", "calls", 6, AXIS + LATENCY, this.left - 10);
    this.write("faint", `max ${this.data.second ? `${Math.round(this.data.second * most / each).toLocaleString("en")}/s` : `${(most / each).toPrecision(2)}/tick`}`, 6, AXIS + LATENCY + 16, this.left - 10);
    began.forEach((count, i) => {
      const x = this.x((first + i) * each), tall = (RATE - 8) * count / most;
      if (count) this.fill("ok", x, floor - tall, this.x((first + i + 1) * each) - x - 1, tall, 0.45);
    });
  }

  isCounted(time) {
    return this.gaps.some(([from, to]) => time >= from && time <= to);
  }

  drawCounts() {
    const { counts, span } = this.data, { LANE } = Clients, each = span / counts[0].length;
    const group = Math.ceil(3 / (each * this.scale)), cells = [];
    for (let i = Math.floor(this.from / each / group) * group; i * each < this.from + this.length; i += group) {
      if (!this.isCounted((i + group / 2) * each)) continue;
      const x = Math.round(this.x(i * each)), width = Math.round(this.x((i + group) * each)) - x;
      counts.forEach((lane, at) => cells.push([x, this.top + at * LANE, width, lane.slice(i, i + group).reduce((a, b) => a + b, 0)]));
    }
    const most = cells.reduce((most, cell) => Math.max(most, cell[3]), 1);
    for (const [x, y, width, count] of cells.filter((cell) => cell[3] > 0)) {
      this.fill("ok", x, y + 3, width, LANE - 6, 0.1 + 0.6 * count / most);
      if (width > 60) this.write("ink", `${count} began`, x + 3, y, width - 4);
    }
  }

  drawOperations(seen, right) {
    const { LANE } = Clients;
    const wrong = new Set(this.data.wrong), rank = (row) => row.matters + wrong.has(row.id);
    this.boxes = seen.sort((a, b) => rank(a) - rank(b)).map((row) => {
      const x = this.x(row.from), y = this.y(row.lane), bold = row.matters || row === this.chosen;
      // An operation without an end is a stub, because a bar up to the edge would hide its lane.
      const width = Math.max(row.to === null ? (seen.length < 300 ? 70 : 2) : this.x(row.to) - x, bold ? 4 : 1);
      const line = wrong.has(row.id) ? "bad" : bold ? "ink" : { ok: "op-line", failed: "fail", unknown: "info" }[row.outcome];
      const edge = row === this.chosen ? 3 : bold ? 2 : 1;
      this.fill(line, x, y + 2, width, LANE - 4);
      if (width > 2 * edge + 1) this.fill(wrong.has(row.id) ? "bad-soft" : row.outcome === "ok" ? "op" : "panel", x + edge, y + 2 + edge, width - 2 * edge, LANE - 4 - 2 * edge);
      return { x, y, width, row };
    });

    // The labels of the violation choose their places first. A label that would cover another, or a part of the violation, is left out.
    const parts = this.boxes.filter((box) => box.row.matters);
    this.labels = [];
    for (const box of this.boxes.toReversed()) {
      const overlaps = (place) => (other) => other !== box && other.y === box.y && other.x < place.x + place.width && place.x < other.x + other.width;
      const place = this.labelPlaces(box, right).find((place) => !parts.some(overlaps(place)) && !this.labels.some(overlaps(place)));
      if (!place) continue;
      if (place.isBeside) this.fill("paper", place.x, box.y + 2, place.width, LANE - 4);
      this.write(wrong.has(box.row.id) ? "bad" : "ink", box.row.operation, place.x + 3, box.y, place.width - 4);
      this.labels.push({ ...place, y: box.y });
    }
  }

  // Where the label of a box may stand, best first. That of a part of the violation goes beside a box that is too narrow.
  labelPlaces({ x, width, row }, right) {
    const needed = (letters) => 7.3 * Math.min(row.operation.length, letters) + 5;
    const inside = width - 2 >= needed(4) ? [{ x: x + 1, width: Math.min(width - 2, needed(Infinity)) }] : [];
    if (!row.matters || width - 2 >= needed(14)) return inside;

    const after = Math.min(needed(24), right - x - width - 1), before = Math.min(needed(24), x - this.left - 1);
    const beside = [{ x: x + width + 1, width: after, isBeside: true }, { x: x - before - 1, width: before, isBeside: true }];
    return [...beside.filter((place) => place.width >= needed(4)).sort((a, b) => b.width - a.width), ...inside];
  }
}
