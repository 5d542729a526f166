"use strict";

// What the page knows, and the few helpers that everything else uses. Text from the trace
// reaches the page as text only, never as HTML.
const data = JSON.parse(document.getElementById("data").textContent);
const report = data.report;
const $ = id => document.getElementById(id);

// unpack turns a series into its points; see series.go. t is the time in ms, and o the number of the event.
function unpack(differences, name) {
  const points = [];
  for (let k = 0, t = 0, o = 0, value = 0, role = 0; k < differences?.length; k += 4) {
    const point = { t: (t += differences[k]) / 1000, o: o += differences[k + 1], role: role += differences[k + 3] };
    point[name] = value += differences[k + 2];
    points.push(point);
  }
  return points;
}
for (const server of data.servers) server.turns = unpack(server.turns, "term");
data.commits = unpack(data.commits, "commit");

// upTo counts the numbers of a sorted list that are at most a limit.
function upTo(sorted, limit) {
  let low = 0, high = sorted.length;
  while (low < high) {
    const middle = (low + high) >> 1;
    if (sorted[middle] <= limit) low = middle + 1; else high = middle;
  }
  return low;
}

// make returns an element with properties and children.
function make(tag, properties, ...children) {
  const element = Object.assign(document.createElement(tag), properties);
  element.append(...children);
  return element;
}

// draw returns an SVG element with attributes and children.
function draw(tag, attributes, ...children) {
  const element = document.createElementNS("http://www.w3.org/2000/svg", tag);
  for (const name in attributes) element.setAttribute(name, attributes[name]);
  element.append(...children);
  return element;
}

const number = n => n.toLocaleString("en");
const plural = (n, noun) => `${number(n)} ${noun}${n === 1 ? "" : "s"}`;
const hue = term => `var(--term-${term % 5})`;

// Roles, and the signs on the lanes, as the program numbers them.
const Role = { unknown: 0, follows: 1, asks: 2, campaigns: 3, leads: 4 };
const Sign = { won: 1, lost: 2, granted: 3, refused: 4, starts: 5, stops: 6, over: 7, snapshot: 8, acts: 9, begins: 10 };

// sign draws a sign with its middle at x, y.
function sign(kind, x, y, color) {
  const dot = (r, fill, stroke) => draw("circle", { cx: x, cy: y, r, fill, stroke, "stroke-width": 2 });
  const path = d => draw("path", { d, stroke: color, "stroke-width": 2, fill: "none" });
  switch (kind) {
    case Sign.won: return dot(5.5, color, "var(--paper)");
    case Sign.lost: return dot(4.5, "var(--paper)", color);
    case Sign.granted: return dot(3.5, color, "var(--paper)");
    case Sign.refused: return draw("g", {}, draw("circle", { cx: x, cy: y, r: 6.5, fill: "var(--paper)" }), path(`M${x - 3.5} ${y - 3.5}l7 7m0 -7l-7 7`));
    case Sign.starts: return draw("rect", { x: x - 6, y: y - 1.5, width: 12, height: 3, fill: "var(--ink)" });
    case Sign.stops: return draw("rect", { x: x - 4, y: y - 4, width: 8, height: 8, fill: "var(--ink)" });
    case Sign.over: return dot(4, "var(--paper)", color);
    case Sign.begins: return draw("path", { d: `M${x} ${y - 7}l7 7l-7 7l-7 -7z`, fill: color, stroke: "var(--paper)", "stroke-width": 1.5 });
    case Sign.snapshot: return draw("rect", { x: x - 4, y: y - 4, width: 8, height: 8, fill: "var(--paper)", stroke: "var(--ink)", "stroke-width": 2 });
  }
  return dot(4, "var(--soft)", "var(--paper)");
}

// place says where a line is, as a person would.
function place(row) {
  if (row.source < 0) return "";
  return data.sources.length > 1 ? `${data.sources[row.source]}, line ${number(row.line)}` : `line ${number(row.line)}`;
}

// position does the same for a position of the report, which may be an entry or a revision. In short, it leaves out the folders.
function position({ source, line, unit = "line" }, short = false) {
  return `${short ? source.split("/").pop() : source}, ${unit} ${number(line)}`;
}

// named puts the names that the operator uses in the place of long ids and addresses.
const named = text => (report.story?.servers ?? []).reduce((text, { name, label }) => name.length >= 8 ? text.replaceAll(name, () => label) : text, text);

// sentence capitalises a message, unless it begins with a name.
const sentence = message => named(/^(server|leader|voter|the|this|these|a|an|in|no|entry|stale|lost|value|nothing|linearizable:) /.test(message) ? message[0].toUpperCase() + message.slice(1) : message);
