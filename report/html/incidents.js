// Incidents and outages: in the strip, in the list, and in the details.

/** @typedef {{kind: string, incident: number}} Row */
/** @typedef {{from: unknown, to: unknown}} Band */
/** @typedef {{source: string, line: number, text: string}} Clue */
/** @typedef {{kind: string, text: string, next: string, evidence: Clue[]}} Incident */

const incidents = {
  /** @type {Set<number>} the numbers of those whose consequences are unfolded */
  open: new Set(),

  /**
   * parts are the other scripts' objects, which get their members after they are declared.
   * @returns {{
   *   strip: {left: number, width: number, bars: object[], axis: {position(moment: unknown): number},
   *     x(position: number): number, y(lane: number): number, render(): void},
   *   list: {rows: {parentNode: HTMLElement}[]},
   *   lines: {show(source: number, line: number): void, text(source: number, line: number): Promise<string | undefined>},
   * }}
   */
  parts: () => /** @type {any} */ ({ strip, list, lines }),

  /**
   * of returns all that is known of the incident that a row is or follows from.
   * @param {Row} row
   * @returns {Incident}
   */
  of: row => ({ ...report.story.incidents[row.incident], ...data.incidents[row.incident] }),

  /** crowded is set while the strip shows so many that they are drawn as a histogram. */
  crowded: false,

  /**
   * @param {Row} row
   * @returns {boolean}
   */
  isAccident: row => row.kind === "incident" && Boolean(data.incidents[row.incident].accident),

  /**
   * gravest returns the number of the row of the first accident, or else of the first incident; -1 if there is none.
   * @returns {number}
   */
  gravest() {
    const accident = data.rows.findIndex(incidents.isAccident);
    return accident >= 0 ? accident : data.rows.findIndex((/** @type {Row} */ row) => row.kind === "incident");
  },

  /**
   * costly returns the last few incidents that cost a leader, each with the number of its row.
   * @returns {{text: string, k: number}[]}
   */
  costly() {
    const most = 4;
    /** @type {Set<number>} */
    const numbers = new Set(report.story?.outages.flatMap((/** @type {{incidents: number[]}} */ outage) => outage.incidents));
    return [...numbers].sort((a, b) => a - b).slice(-most).map(number => ({
      text: report.story.incidents[number].text,
      k: data.rows.findIndex((/** @type {Row} */ row) => row.kind === "incident" && row.incident === number),
    }));
  },

  /** @param {Row} row */
  follows: row => row.incident >= 0 && row.kind !== "incident",

  /**
   * hidden reports whether a row is folded away.
   * @param {Row} row
   * @returns {boolean}
   */
  hidden: row => incidents.follows(row) && !incidents.open.has(row.incident),

  /**
   * ends returns where a band begins and ends, in pixels. One that lasts reaches the right edge.
   * @param {Band} band
   * @param {boolean} lasts
   * @returns {[number, number]}
   */
  ends({ from, to }, lasts) {
    const { strip } = incidents.parts();
    const left = strip.x(strip.axis.position(from));
    const right = to ? strip.x(strip.axis.position(to)) : lasts ? strip.width - 12 : left;
    return [left, Math.max(right, left + 2)];
  },

  /**
   * @param {SVGElement} picture
   * @param {number} height
   */
  outages(picture, height) {
    const { strip } = incidents.parts();
    /** @type {[number, number][]} those that touch each other are one */
    const stretches = [];
    for (const outage of data.outages) {
      const [left, right] = incidents.ends(outage, true), last = stretches.at(-1);
      if (right < strip.left - 6 || left > strip.width) continue;
      if (last && left >= last[0] && left <= last[1]) last[1] = Math.max(last[1], right); else stretches.push([left, right]);
    }
    for (const [left, right] of stretches) {
      picture.append(draw("rect", { class: "outage", x: left, y: 18, width: right - left, height: height - 18 }, draw("title", {}, "No leader is seen")));
    }
  },

  /**
   * histogram draws how many incidents begin in each few pixels of each lane, if there are too many to draw each.
   * @param {SVGElement} picture
   * @returns {boolean} whether there are
   */
  histogram(picture) {
    const { strip } = incidents.parts(), most = 100, binWidth = 8, tallest = 24;
    /** @type {Map<string, {x: number, lane: number, count: number}>} */
    const bins = new Map();
    let shown = 0, highest = 0;
    for (const { from, lane } of data.incidents) {
      const x = binWidth * Math.floor(strip.x(strip.axis.position(from)) / binWidth);
      if (x < strip.left - binWidth || x > strip.width) continue;
      const bin = bins.get(`${lane} ${x}`) ?? { x, lane, count: 0 };
      bins.set(`${lane} ${x}`, bin);
      highest = Math.max(highest, ++bin.count);
      shown++;
    }
    if (shown <= most) return false;
    for (const { x, lane, count } of bins.values()) {
      const height = Math.max(3, tallest * count / highest), y = strip.y(lane) + tallest / 2 - height;
      picture.append(draw("rect", { class: "bin", x, y, width: binWidth - 2, height }, draw("title", {}, plural(count, "incident"))));
    }
    return true;
  },

  /** @param {SVGElement} picture */
  bars(picture) {
    const { strip } = incidents.parts();
    incidents.crowded = incidents.histogram(picture);
    if (incidents.crowded) return;
    for (const [k, place] of data.incidents.entries()) {
      const { kind, text } = report.story.incidents[k];
      const away = ["down", "stopped", "paused", "cut-off", "unreachable"].includes(kind);
      if (!away) continue; // the sign of its row marks it
      const [left, right] = incidents.ends(place, kind === "down" || kind === "stopped"), y = strip.y(place.lane);
      if (right < strip.left - 6 || left > strip.width) continue;
      picture.append(draw("rect", { class: "incident", x: left, y: y - 9, width: right - left, height: 18, rx: 3 }, draw("title", {}, text)));
      strip.bars.push({ lane: place.lane, left: Math.max(left, strip.left - 6), right, texts: [kind], look: "kind", fill: "var(--incident-paper)" });
    }
  },

  /**
   * card is the text of an incident in the list.
   * @param {Row} row
   * @returns {HTMLElement}
   */
  card(row) {
    const { text, next } = incidents.of(row);
    return make("span", { className: "card" }, make("strong", {}, text), `Next: ${next}.`);
  },

  /**
   * fold is the button below an incident that shows and hides what follows from it; null if nothing does.
   * @param {Row} row
   * @param {Element} lanes
   * @returns {HTMLElement | null}
   */
  fold(row, lanes) {
    const count = data.rows.filter((/** @type {Row} */ other) => other.incident === row.incident).length - 1;
    if (!count) return null;
    const button = make("button", { className: "row between fold", ariaExpanded: "false" }, make("span", { className: "clock" }), lanes,
      make("span", { className: "words" }, plural(count, "consequence")), make("span"));
    button.dataset.incident = row.incident;
    button.addEventListener("click", () => incidents.unfold(row.incident, !incidents.open.has(row.incident)));
    return make("li", {}, button);
  },

  /**
   * @param {number} number
   * @param {boolean} open
   */
  unfold(number, open) {
    const { strip, list } = incidents.parts();
    if (open) incidents.open.add(number); else incidents.open.delete(number);
    document.querySelector(`.fold[data-incident="${number}"]`)?.setAttribute("aria-expanded", String(open));
    for (const [k, row] of data.rows.entries()) {
      if (row.incident === number && incidents.follows(row)) list.rows[k].parentNode.hidden = !open;
    }
    strip.render();
  },

  /**
   * details are the next step and the lines of an incident. Each opens the log at its place.
   * @param {Row} row
   * @returns {HTMLElement[]}
   */
  details(row) {
    const { lines } = incidents.parts();
    const { next, evidence } = incidents.of(row);
    const clues = evidence.flatMap(({ source, line, text }) => {
      const number = data.sources.indexOf(source), shown = make("pre", {}, "…");
      const link = make("button", { className: "clue" }, `${source.split("/").pop()}:${line} ${text}`);
      link.addEventListener("click", () => lines.show(number, line));
      lines.text(number, line).then(found => { shown.textContent = found ?? "This line is not kept in the page."; });
      return [link, shown];
    });
    return [make("h3", {}, "Next step"), make("p", {}, `${next[0].toUpperCase()}${next.slice(1)}.`), make("h3", {}, "The lines that show it"), ...clues];
  },
};
