// The tables of operations: only the rows in sight are in the document. Everything else on the page works without this.
(() => {
  const HEIGHT = 28, MORE = 8;
  const OUTCOMES = ["ok", "failed", "unknown"];
  const tables = [];

  const grouped = (value) => String(value).replace(/\B(?=(\d{3})+(?!\d))/g, ",");
  
  async function unpacked(script) {
    // A section that an older version left in a checkpoint is not compressed.
    if (script.type === "application/json") return JSON.parse(script.textContent);
    const bytes = Uint8Array.from(atob(script.textContent), (letter) => letter.charCodeAt(0));
    return new Response(new Response(bytes).body.pipeThrough(new DecompressionStream("deflate"))).json();
  }

  function element(name, text, of) {
    const made = document.createElement(name);
    if (text !== undefined) made.textContent = text;
    if (of) of.appendChild(made);
    return made;
  }

  class Operations {
    constructor(section, data) {
      this.section = section;
      this.article = section.closest("article");
      this.view = section.querySelector(".window");
      this.table = this.view.querySelector("table");
      this.body = this.view.querySelector("tbody");
      this.search = section.querySelector("input");
      this.found = section.querySelector(".found");
      this.timed = data.timed ?? data.r.some((row) => row[5] !== null);
      this.rows = data.r.map(([place, id, line, process, operation, from, length, outcome, matters, lane, recorded]) => ({
        place, id, line, process: data.p[process], operation, outcome: OUTCOMES[outcome], matters, lane, recorded,
        from, to: data.lanes && length !== null ? from + length : length,
        text: `${id} ${data.p[process]} ${operation} ${OUTCOMES[outcome]} ${recorded ?? ""}`.toLowerCase(),
      }));
      const clients = this.article.querySelector(".clients");
      if (clients) this.clients = clients.timeline = new Clients(clients, data, this);
      this.chosen = -1;
      this.filter("");
      this.view.addEventListener("scroll", () => this.draw());
      this.search.addEventListener("input", () => this.filter(this.search.value));
      this.body.addEventListener("click", (event) => {
        const row = event.target.closest("tr[data-at]");
        if (row) this.choose(Number(row.dataset.at), false);
      });
      const first = this.shown.findIndex((item) => item.row && item.row.matters);
      if (first >= 0) this.view.scrollTop = Math.max(0, (first - 4) * HEIGHT);
      this.draw();
    }

    filter(text) {
      const words = text.toLowerCase().split(/\s+/).filter(Boolean);
      this.shown = [];
      let before = null, hits = 0;
      for (const row of this.rows) {
        if (!words.every((word) => row.text.includes(word))) continue;
        const between = before === null ? row.place : row.place - before - 1;
        if (!words.length && between > 0) this.shown.push({ gap: between });
        this.shown.push({ row });
        before = row.place;
        hits += 1;
      }
      this.found.textContent = words.length ? `${grouped(hits)} found` : "";
      this.table.setAttribute("aria-rowcount", String(this.shown.length + 1));
      this.chosen = -1;
      this.drawn = "";
      this.view.scrollTop = 0;
      this.draw();
    }

    draw() {
      const from = Math.max(0, Math.floor(this.view.scrollTop / HEIGHT) - MORE);
      const to = Math.min(this.shown.length, from + Math.ceil(this.view.clientHeight / HEIGHT) + 2 * MORE);
      const key = `${from} ${to} ${this.chosen}`;
      if (key === this.drawn) return;
      this.drawn = key;
      const rows = document.createDocumentFragment();
      const space = (height) => {
        if (height <= 0) return;
        const row = element("tr", undefined, rows);
        row.className = "space";
        row.setAttribute("aria-hidden", "true");
        const cell = element("td", undefined, row);
        cell.colSpan = 7;
        cell.style.height = `${height}px`;
      };
      space(from * HEIGHT);
      for (let at = from; at < to; at += 1) this.row(this.shown[at], at, rows);
      space((this.shown.length - to) * HEIGHT);
      this.body.replaceChildren(rows);
    }

    row(item, at, rows) {
      const made = element("tr", undefined, rows);
      made.setAttribute("aria-rowindex", String(at + 2));
      if (item.gap) {
        made.className = "gap";
        const cell = element("td", `… ${grouped(item.gap)} operations that are not in this page …`, made);
        cell.colSpan = 7;
        return;
      }
      const row = item.row;
      const time = (value) => (!this.timed ? "" : value === null ? "never" : this.clients?.instant(value, 1) ?? value);
      made.dataset.at = String(at);
      made.classList.toggle("matters", row.matters === 1);
      made.classList.toggle("chosen", at === this.chosen);
      if (at === this.chosen) made.setAttribute("aria-current", "true");
      for (const [value, kind] of [
        [row.id, "number"], [row.line || "", "number"], [row.process, ""], [row.operation, "mono"],
        [time(row.from), "number"], [time(row.to), "number"], [row.outcome, ""],
      ]) {
        const cell = element("td", String(value), made);
        cell.className = kind;
        cell.title = String(value);
      }
    }

    // Makes a row the chosen one, and brings it into sight.
    choose(at, scroll = true) {
      if (at < 0 || at >= this.shown.length || !this.shown[at].row) return;
      this.chosen = at;
      const top = at * HEIGHT, room = this.view.clientHeight - 2 * HEIGHT;
      if (scroll && (top < this.view.scrollTop || top > this.view.scrollTop + room)) {
        this.view.scrollTop = Math.max(0, top - room / 2);
      }
      this.draw();
      this.clients?.choose(this.shown[at].row);
      const { id, process, operation, outcome } = this.shown[at].row;
      if (!this.search.value) this.found.textContent = `operation ${id}: ${process} ${operation}, ${outcome}`;
      for (const other of this.article.querySelectorAll("[data-op]")) {
        other.classList.toggle("chosen", other.dataset.op === String(id));
      }
    }

    move(step, wanted) {
      let at = this.chosen;
      if (at < 0) {
        const top = Math.floor(this.view.scrollTop / HEIGHT);
        at = step > 0 ? top - 1 : top + 1;
      }
      do at += step; while (at >= 0 && at < this.shown.length && !(this.shown[at].row && wanted(this.shown[at].row)));
      if (!this.shown[at]) return false;
      this.choose(at);
      this.reveal();
      return true;
    }

    // The next operation of the violation, and after the last one the first.
    next() {
      if (this.move(1, (row) => row.matters)) return;
      const first = this.shown.findIndex((item) => item.row?.matters);
      if (first < 0) return;
      this.choose(first);
      this.reveal();
    }

    // Scrolls the page to the chosen row, unless the reader follows the choice in the timeline.
    reveal() {
      const canvas = this.clients?.canvas;
      if (canvas === document.activeElement && heightInSight(canvas) > 0) return;
      this.section.scrollIntoView({ block: "nearest" });
      this.body.querySelector("[aria-current] td")?.scrollIntoView({ block: "nearest" });
      this.view.focus({ preventScroll: true });
    }

    show(id) {
      if (this.search.value) { this.search.value = ""; this.filter(""); }
      this.choose(this.shown.findIndex((item) => item.row && String(item.row.id) === id));
    }
  }

  function heightInSight(part) {
    const { top, bottom } = part.getBoundingClientRect();
    return Math.min(bottom, innerHeight) - Math.max(top, 0);
  }

  // The table that keys are meant for, if the history that the reader looks at has one. That history has the focus or was
  // jumped to, as long as that place is in sight. Otherwise it fills most of the window.
  function current() {
    const places = [document.activeElement, document.querySelector("article:target > header")];
    const place = places.find((place) => place?.closest("article") && heightInSight(place) > 0);
    const [largest] = [...document.querySelector("main").children].sort((a, b) => heightInSight(b) - heightInSight(a));
    const article = place?.closest("article") ?? largest;
    return tables.find((table) => table.article === article);
  }

  window.ready = (async () => {
    for (const section of document.querySelectorAll(".operations")) {
      tables.push(new Operations(section, await unpacked(section.querySelector(".data"))));
    }
  })();

  for (const button of document.querySelectorAll(".chart .save")) {
    button.hidden = false;
    button.addEventListener("click", () => {
      const chart = button.closest(".chart").querySelector("svg"), link = element("a");
      link.href = `data:image/svg+xml;charset=utf-8,${encodeURIComponent(new XMLSerializer().serializeToString(chart))}`;
      link.download = `${chart.getAttribute("aria-label").toLowerCase().replaceAll(" ", "-")}.svg`;
      link.click();
    });
  }

  // The names of the rows stay in sight when a picture scrolls, and so does the state at its left edge.
  for (const view of document.querySelectorAll(".figure")) {
    view.addEventListener("scroll", () => {
      const picture = [...view.children].find((svg) => svg.getClientRects().length);
      for (const name of picture.querySelectorAll("text.name")) {
        name.ownerSVGElement.append(name);
        name.style.translate = `${view.scrollLeft / name.ownerSVGElement.getScreenCTM().a}px`;
      }
      const states = [...picture.querySelectorAll(".held g")].map((state) => [state.querySelector("rect").getBBox(), state.querySelector("text")]);
      for (const [box, text] of states) {
        const hidden = view.scrollLeft / text.ownerSVGElement.getScreenCTM().a + states[0][0].x - box.x;
        text.style.translate = `${Math.max(0, Math.min(hidden, box.width - text.getComputedTextLength() - 12))}px`;
      }
    });
  }

  // What does not fit is seen first, also where the picture is wider than the window.
  let width = 0;
  const showWrong = () => {
    // Phones also resize the window when their address bar hides, and the reader may have scrolled.
    if (width === innerWidth) return;
    width = innerWidth;
    for (const op of document.querySelectorAll(".timeline .guilty")) {
      const view = op.closest(".scroll");
      if (view) view.scrollLeft += Math.max(0, op.getBoundingClientRect().right - view.getBoundingClientRect().right + 16);
    }
  };
  showWrong();
  window.addEventListener("resize", showWrong);

  document.addEventListener("click", (event) => {
    const op = event.target.closest("[data-op]");
    const table = op && tables.find((table) => table.article.contains(op));
    if (table) table.show(op.dataset.op);
  });

  document.addEventListener("keydown", (event) => {
    const typing = event.target.matches("input");
    const table = typing ? tables.find((table) => table.search === event.target) : current();
    if (!table || event.ctrlKey || event.metaKey || event.altKey) return;
    if (event.key === "Escape" && typing) {
      table.search.value = "";
      table.filter("");
      table.view.focus();
    } else if (typing && event.key === "Enter") {
      table.view.focus();
      table.move(1, () => true);
    } else if (typing) {
      return;
    } else if (event.key === "/") {
      table.section.scrollIntoView({ block: "nearest" });
      table.search.focus();
      table.search.select();
    } else if (event.key === "j" || (event.key === "ArrowDown" && document.activeElement === table.view)) {
      table.move(1, () => true);
    } else if (event.key === "k" || (event.key === "ArrowUp" && document.activeElement === table.view)) {
      table.move(-1, () => true);
    } else if (event.key === "n") {
      table.next();
    } else {
      return;
    }
    event.preventDefault();
  });

  window.addEventListener("resize", () => { for (const table of tables) table.draw(); });
})();
