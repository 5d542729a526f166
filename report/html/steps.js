// The steps of a hunt as a sequence diagram: a lifeline for each server, a row for each step, and an arrow for each message.

/**
 * @typedef {object} HuntStep see internal/huntstep
 * @property {number} first
 * @property {number} last
 * @property {string} text
 * @property {string} [server]
 * @property {string} [from]
 * @property {number} [cause]
 * @property {string[]} [lost]
 * @property {boolean} [fault]
 * @property {boolean} [cited]
 * @property {number[]} [evidence]
 */

const sequence = {
  /** @type {string[]} */
  servers: data.hunt?.servers ?? [],

  /** @type {HuntStep[]} */
  steps: data.hunt?.steps ?? [],

  /** @type {(step: HuntStep) => HTMLElement} */
  row(step) {
    const isFolded = step.last > step.first;
    return make("li", { className: `${step.cited ? "cited" : ""} ${isFolded ? "folded" : ""}` },
      make("span", { className: "count" }, isFolded ? `${step.first}–${step.last}` : `${step.first}`),
      make("span", { className: "words" }, ...(step.evidence ?? []).map(k => make("span", { className: "number" }, `${k}`)), step.text));
  },

  /**
   * arrow ends just before its target, so that its tip stays visible beside the dot there.
   * @param {number[]} from
   * @param {number[]} to
   * @returns {SVGElement}
   */
  arrow([x1, y1], [x2, y2]) {
    const length = Math.hypot(x2 - x1, y2 - y1) - 6, degrees = Math.atan2(y2 - y1, x2 - x1) * 180 / Math.PI;
    return draw("path", { class: "message", d: `M0 0H${length}l-7 -3v6l7 -3`, transform: `translate(${x1} ${y1}) rotate(${degrees})` });
  },

  /**
   * lost is the beginning of an arrow that never arrives. It ends further out for a receiver that is further away.
   * @param {number[]} from
   * @param {number} towards
   * @returns {SVGElement}
   */
  lost([x, y], towards) {
    const endX = x + Math.sign(towards - x) * 9 + (towards - x) / 5, endY = y + 11;
    return draw("path", { class: "lost", d: `M${x} ${y}L${endX} ${endY}m-2.5 -2.5l5 5m0 -5l-5 5` });
  },

  /**
   * drawing returns the lifelines and all that is on them. It measures the rows, whose height depends on their text.
   * @param {HTMLElement[]} rows
   * @param {HTMLElement[]} names
   * @returns {SVGElement[]}
   */
  drawing(rows, names) {
    const xs = names.map(name => name.offsetLeft + name.offsetWidth / 2), ys = rows.map(row => row.offsetTop + 14);
    const xOf = (/** @type {string} */ server) => xs[sequence.servers.indexOf(server)];
    const firsts = sequence.steps.map(step => step.first);
    const lifelines = xs.map(x => draw("line", { class: "lifeline", x1: x, x2: x, y1: 0, y2: "100%" }));
    /** @type {SVGElement[]} */
    const arrows = [];
    /** @type {SVGElement[]} */
    const marks = [];
    sequence.steps.forEach(({ server, from, cause = 0, lost = [], fault, cited }, k) => {
      if (!server) return;
      const [x, y] = [xOf(server), ys[k]];
      if (from) arrows.push(sequence.arrow([xOf(from), ys[upTo(firsts, cause) - 1] ?? 0], [x, y]));
      arrows.push(...lost.map(receiver => sequence.lost([x, y], xOf(receiver))));
      marks.push(fault
        ? draw("rect", { class: "fault", x: x - 6, y: y - 6, width: 12, height: 12 })
        : draw("circle", { class: cited ? "step cited" : "step", cx: x, cy: y, r: cited ? 5.5 : 4 }));
    });
    return [...lifelines, ...arrows, ...marks];
  },

  render() {
    if (!data.hunt) return;
    const names = sequence.servers.map(server => make("b", {}, server)), rows = sequence.steps.map(sequence.row);
    const key = make("span", {}, "An arrow is a message, × one that never arrives, and ■ a crash. The finding cites the red steps, by the numbers in circles.");
    const picture = draw("svg", { "aria-hidden": "true" }), frame = make("div", { className: "frame" }, make("ol", {}, ...rows), picture);
    $("steps")?.style.setProperty("--servers", `${names.length}`);
    $("steps")?.append(make("div", { className: "names" }, ...names, key), frame);
    new ResizeObserver(() => picture.replaceChildren(...sequence.drawing(rows, names))).observe(frame);
  },
};
