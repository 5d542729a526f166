// The strip: the whole run from left to right, a lane for each server. Drag to zoom.
const strip = {
  axis: null,
  view: null, // [from, to] of what is shown, as positions
  height: 28, // of a lane
  left: 96, // where the lanes begin
  bars: [], // those drawn that may get a label, the topmost last
  marks: [], // the x of each sign drawn, by lane
};

// use chooses the axis, and shows the whole run.
strip.use = byTime => {
  strip.axis = new Axis(byTime);
  strip.view = strip.axis.whole;
  $("by-time").ariaPressed = byTime;
  $("by-order").ariaPressed = !byTime;
};

// x turns a position on the axis into pixels, and position turns it back.
strip.x = position => strip.left + (position - strip.view[0]) * strip.scale;
strip.position = x => strip.view[0] + (x - strip.left) / strip.scale;

// resize measures the page, which takes longer than drawing.
strip.resize = () => {
  strip.width = $("strip").clientWidth;
  strip.render();
  document.documentElement.style.setProperty("--top", `${$("top").offsetHeight}px`);
};

strip.render = () => {
  if ($("strip").hidden) return;
  const width = strip.width, lanes = data.servers.length;
  strip.names = strip.shortNames(width < 720 ? 6 : 22);
  strip.left = (width < 720 ? 20 : 38) + 7 * Math.max(6, ...strip.names.map(name => name.length));
  const [from, to] = strip.view, ofServers = 26 + lanes * strip.height + tracks.commitHeight, height = ofServers + operations.height();
  strip.scale = (width - strip.left - 24) / (to - from);
  const picture = draw("svg", { height, viewBox: `0 0 ${width} ${height}` });
  const inside = draw("g", { "clip-path": "url(#view)" });
  picture.append(draw("clipPath", { id: "view" }, draw("rect", { x: strip.left - 6, y: 0, width: width - strip.left, height })));
  if (strip.axis.byTime) strip.ticks(picture);
  picture.append(...data.servers.map((server, k) => strip.name(strip.names[k], server.name, k)));
  strip.bars = [];
  strip.marks = data.servers.map(() => []);
  incidents.outages(inside, height);
  tracks.lanes(inside);
  incidents.bars(inside);
  picture.append(...operations.names(ofServers));
  operations.bars(inside, ofServers);
  if (data.commits.length) {
    picture.appendChild(strip.name("commit", "commit", lanes)).classList.add("aside");
    tracks.commits(inside, ofServers - 2);
  }
  const messages = draw("g", {});
  inside.append(messages);
  strip.crowded = strip.axis.rows.filter((at, k) => at >= from && at <= to && !incidents.hidden(data.rows[k])).length > 60;
  data.rows.forEach((row, k) => strip.moment(inside, row, k, height));
  inside.append(...strip.bars.flatMap(strip.barLabel));
  picture.append(inside);
  $("strip").replaceChildren(picture);
  clearTimeout(strip.resting); // unpacking lines takes longer than a frame, so wait until the zooming stops
  strip.resting = setTimeout(arrows.inStrip, 150, messages, strip.view);
};

strip.y = lane => 26 + strip.height * (lane + 0.5);

// shortNames cuts the names of the servers to a length. It keeps the part in which they begin to differ.
strip.shortNames = room => {
  const names = data.servers.map(server => server.name);
  let shared = 0;
  while (names.length > 1 && names.every(name => shared < name.length - 1 && name[shared] === names[0][shared])) shared++;
  return names.map(name => {
    if (name.length <= room) return name;
    const from = Math.max(0, Math.min(shared - 1, name.length - room + 1)), start = from ? "…" : "";
    const rest = name.slice(from), fits = start.length + rest.length <= room;
    return start + (fits ? rest : `${rest.slice(0, room - start.length - 1)}…`);
  });
};

strip.name = (short, name, k) => {
  return draw("text", { x: strip.width < 720 ? 14 : 24, y: strip.y(k) + 4, "font-weight": 600 }, short, draw("title", {}, name));
};

// ticks writes a few times above the lanes.
strip.ticks = picture => {
  const { view: [from, to], scale, width } = strip;
  const steps = [0.01, 0.1, 1, 2, 5, 10, 20, 50, 100, 200, 500, 1e3, 2e3, 5e3, 1e4, 3e4, 6e4, 3e5, 6e5, 18e5, 36e5, 108e5, 216e5, 864e5, 6048e5, 26784e5];
  const step = steps.find(step => step * scale > 110) ?? 31536e6;
  for (let t = Math.ceil((from + data.start % step) / step) * step - data.start % step; t < to; t += step) {
    const x = strip.x(t);
    if (x > strip.left && x < width - 60) {
      picture.append(draw("text", { x, y: 12, class: "axis" }, strip.label(t, step)), draw("line", { x1: x, x2: x, y1: 16, y2: "100%", stroke: "var(--rule)" }));
    }
  }
};

strip.label = (t, step) => {
  const [from, to] = strip.axis.whole;
  if (to - from < 2000) return `${+t.toFixed(2)} ms`;
  const clock = new Date(data.start + t).toISOString();
  return step >= 864e5 ? clock.slice(5, 10) : clock.slice(11, step < 1000 ? 23 : 19);
};

// moment draws the signs of a row on the lanes, and violations as a line through all of them.
strip.moment = (picture, row, k, height) => {
  const x = strip.x(strip.axis.rows[k] ?? Infinity);
  if (x < strip.left - 8 || x > strip.width) return;
  if (row.kind === "violation" || k === selected) {
    const bad = row.kind === "violation" ? "var(--bad)" : "var(--link)";
    picture.append(draw("path", { d: `M${x - 5} 16h10l-5 7z`, fill: bad }), draw("line", { x1: x, x2: x, y1: 20, y2: height, stroke: bad, "stroke-width": 2 }));
  }
  if (incidents.hidden(row) || (row.kind === "incident" ? incidents.crowded && !incidents.isAccident(row) : strip.crowded)) return; // the signs would only cover each other
  if (row.kind === "remark") picture.append(draw("path", { d: `M${x - 4} 17h8l-4 6z`, fill: "var(--soft)" }));
  const color = strip.color(row), lanes = row.on.map(([lane]) => lane);
  if (row.kind === "election" && lanes.length > 1) {
    picture.append(draw("line", { x1: x, x2: x, y1: strip.y(Math.min(...lanes)), y2: strip.y(Math.max(...lanes)), stroke: color }));
  }
  for (const [lane, kind] of row.on) {
    if (kind === Sign.acts) continue;
    strip.marks[lane]?.push(x);
    const mark = picture.appendChild(sign(kind, x, strip.y(lane), color));
    if (kind === Sign.starts) mark.setAttribute("transform", `rotate(90 ${x} ${strip.y(lane)})`); // across the lane
  }
};

// barLabel names the k-th bar where it has the fewest signs. The label lies on top, so it stays legible if there is no gap.
strip.barLabel = ({ lane, left, right, texts, look, fill }, k) => {
  const letter = 7, margin = 8, y = strip.y(lane);
  if (right - left < letter + 2 * margin) return [];
  const above = strip.bars.slice(k + 1).filter(bar => bar.lane === lane && bar.right > left);
  const end = Math.min(right, strip.width - 12, ...above.map(bar => bar.left));
  const text = texts.find(text => left + letter * text.length + 2 * margin <= end);
  if (!text) return [];
  const width = letter * text.length, room = width + 2 * margin;
  const covered = from => strip.marks[lane].filter(x => x > from && x < from + room).length;
  const places = [left, ...strip.marks[lane].filter(x => x > left && x + room <= end)];
  const x = margin + places.reduce((best, from) => covered(from) < covered(best) ? from : best);
  return [draw("rect", { x, y: y - 7, width, height: 14, fill }), draw("text", { x: x + 1, y: y + 4, class: look }, text)];
};

// color is that of the signs of a row.
strip.color = row => row.kind !== "incident" ? hue(strip.term(row)) : incidents.isAccident(row) ? "var(--bad)" : "var(--unsure)";

// term is the term that a row is about: that of the server whose moment it is.
strip.term = row => row.lanes[row.on[0]?.[0]]?.[1] ?? 0;

strip.zoom = (factor, around) => {
  const [from, to] = strip.view, middle = around ?? (from + to) / 2;
  if ((to - from) * factor < 0.001 && factor < 1) return; // times have no finer steps
  const [first, last] = strip.axis.whole;
  strip.view = [Math.max(first, middle - (middle - from) * factor), Math.min(last, middle + (to - middle) * factor)];
  strip.render();
};

// at is the position below a pointer.
strip.at = event => strip.position(event.clientX - $("strip").getBoundingClientRect().left);

strip.listen = () => {
  let begin = null;
  $("strip").addEventListener("pointerdown", event => { begin = event; });
  $("strip").addEventListener("pointerup", event => {
    if (!begin) return;
    const ends = [strip.at(begin), strip.at(event)].sort((a, b) => a - b);
    if (Math.abs(event.clientX - begin.clientX) > 6) {
      strip.view = ends;
      strip.render();
    } else {
      select(strip.nearest(ends[0]));
    }
    begin = null;
  });
  $("strip").addEventListener("wheel", event => {
    if (!event.ctrlKey) return;
    event.preventDefault();
    strip.zoom(event.deltaY > 0 ? 1.25 : 0.8, strip.at(event));
  }, { passive: false });
  new ResizeObserver(() => requestAnimationFrame(strip.resize)).observe($("strip"));
};

// nearest is the row closest to a position.
strip.nearest = position => {
  let best = -1, distance = Infinity;
  strip.axis.rows.forEach((at, k) => {
    const away = incidents.hidden(data.rows[k]) ? Infinity : Math.abs((at ?? Infinity) - position);
    if (away < distance) [best, distance] = [k, away];
  });
  return best;
};
