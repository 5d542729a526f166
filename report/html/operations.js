// The operations of clients that prove a finding, below the lanes of the servers.

/** @typedef {{client: string, server?: string, text: string, culprit: boolean, outcomeUnknown: boolean, call?: number, end?: number}} Operation */

const operations = {
  rowHeight: 20,

  /** @type {Operation[]} those of the first finding whose times are known */
  all: report.findings.find((/** @type {{operations?: Operation[]}} */ finding) => finding.operations?.every(({ call }) => call))?.operations ?? [],

  /** @returns {{left: number, width: number, axis: {byTime: boolean}, x(position: number): number}} */
  strip: () => /** @type {any} */ (strip),

  /**
   * height is the room that they need. Only the axis of time has a place for them.
   * @returns {number}
   */
  height: () => operations.strip().axis.byTime ? operations.all.length * operations.rowHeight : 0,

  /**
   * bars draws each from its call to its return. One with an unknown outcome reaches the right edge.
   * @param {SVGElement} picture
   * @param {number} top
   */
  bars(picture, top) {
    const { left: edge, width, x } = operations.strip();
    if (!operations.height()) return;
    for (const [k, { client, server, text, culprit, outcomeUnknown, call = 0, end = call }] of operations.all.entries()) {
      const left = x(call / 1e6 - data.start), y = top + (k + 0.5) * operations.rowHeight;
      const right = outcomeUnknown ? width - 12 : Math.max(left + 3, x(end / 1e6 - data.start));
      const words = `client ${client} ${text}${server ? ` at ${server}` : ""}${outcomeUnknown ? ", outcome unknown" : ""}`;
      const fill = culprit ? "var(--bad)" : "var(--soft)", before = left - edge > width - right;
      picture.append(
        draw("rect", { class: "operation", x: left, y: y - 4, width: right - left, height: 8, rx: 2, fill }),
        draw("text", { class: "axis", x: before ? left - 6 : right + 6, y: y + 4, style: `text-anchor: ${before ? "end" : "start"}` }, words));
    }
  },
};
