// The strip: the whole run from left to right, a lane for each server. Drag to zoom.
const strip = {
  byTime: data.rows.some(row => row.t > 0),
  view: null, // [from, to] of what is shown, as positions
  height: 28, // of a lane
  left: 96, // where the lanes begin
};

// Every place of the story in order, for the axis "Order".
const orders = [...new Set([...data.rows.map(row => row.o), ...data.servers.flatMap(server => server.turns.map(turn => turn.o))])].sort((a, b) => a - b);
const rank = new Map(orders.map((order, k) => [order, k]));

// position is the coordinate of something on the axis: its time, or its rank.
strip.position = at => strip.byTime ? at.t ?? 0 : rank.get(at.o);

// whole is the range of all positions. It is worked out once for each axis.
strip.whole = () => {
  const known = strip.byTime ? "wholeTime" : "wholeOrder";
  return strip[known] ??= strip.range();
};

strip.range = () => {
  let from = Infinity, to = -Infinity;
  const take = at => { const x = strip.position(at); from = Math.min(from, x); to = Math.max(to, x); };
  data.rows.filter(row => !strip.byTime || row.t !== null).forEach(take);
  data.servers.forEach(server => server.turns.forEach(take));
  const margin = (to - from) * 0.02 || 1;
  return [from - margin, to + margin];
};

// resize measures the page, which takes longer than drawing.
strip.resize = () => {
  strip.width = $("strip").clientWidth;
  strip.render();
  document.documentElement.style.setProperty("--top", `${$("top").offsetHeight}px`);
};

strip.render = () => {
  const width = strip.width, lanes = data.servers.length;
  strip.left = width < 720 ? 62 : 96;
  strip.view ??= strip.whole();
  const [from, to] = strip.view, scale = (width - strip.left - 24) / (to - from);
  strip.x = at => strip.left + ((at.position ?? strip.position(at)) - from) * scale;
  const height = 26 + lanes * strip.height;
  const picture = draw("svg", { height, viewBox: `0 0 ${width} ${height}` });
  const inside = draw("g", { "clip-path": "url(#view)" });
  picture.append(draw("clipPath", { id: "view" }, draw("rect", { x: strip.left - 6, y: 0, width: width - strip.left, height })));
  strip.axis(picture, width, from, to, scale);
  data.servers.forEach((server, k) => {
    picture.append(strip.name(server.name, k, width));
    strip.lane(inside, server, k, width);
  });
  const messages = draw("g", {});
  inside.append(messages);
  strip.drawnAt = -Infinity;
  data.rows.forEach((row, k) => strip.moment(inside, row, k, height));
  picture.append(inside);
  $("strip").replaceChildren(picture);
  arrows.inStrip(messages, strip.view);
};

strip.y = lane => 26 + strip.height * (lane + 0.5);

strip.name = (name, k, width) => {
  const room = width < 720 ? 6 : 10;
  const text = draw("text", { x: width < 720 ? 14 : 24, y: strip.y(k) + 4, "font-weight": 600 }, name.length > room ? name.slice(0, room - 1) + "…" : name);
  text.append(draw("title", {}, name));
  return text;
};

// axis writes a few times above the lanes.
strip.axis = (picture, width, from, to, scale) => {
  if (!strip.byTime) return;
  const steps = [0.01, 0.1, 1, 2, 5, 10, 20, 50, 100, 200, 500, 1e3, 2e3, 5e3, 1e4, 3e4, 6e4, 3e5, 6e5, 18e5, 36e5, 108e5, 216e5, 864e5, 6048e5, 26784e5];
  const step = steps.find(step => step * scale > 110) ?? 31536e6;
  for (let t = Math.ceil((from + data.start % step) / step) * step - data.start % step; t < to; t += step) {
    const x = strip.left + (t - from) * scale;
    if (x > strip.left && x < width - 60) {
      picture.append(draw("text", { x, y: 12, class: "axis" }, strip.label(t, step)), draw("line", { x1: x, x2: x, y1: 16, y2: "100%", stroke: "var(--rule)" }));
    }
  }
};

strip.label = (t, step) => {
  const [from, to] = strip.whole();
  if (to - from < 2000) return `${+t.toFixed(2)} ms`;
  const clock = new Date(data.start + t).toISOString();
  return step >= 864e5 ? clock.slice(5, 10) : clock.slice(11, step < 1000 ? 23 : 19);
};

// lane draws what a server was at each time. Pieces narrower than half a pixel are left out.
strip.lane = (picture, server, k, width) => {
  const y = strip.y(k), end = width - 12;
  server.turns.forEach((turn, i) => {
    const x = Math.max(strip.left - 6, strip.x(turn)), next = server.turns[i + 1];
    const to = Math.min(next ? strip.x(next) : end, width);
    if (to - x < 0.5 || turn.role === Role.unknown) return;
    const color = hue(turn.term);
    if (turn.role !== Role.leads) {
      picture.append(draw("line", { x1: x, x2: to, y1: y, y2: y, stroke: color, "stroke-width": 2, "stroke-dasharray": turn.role === Role.follows ? "" : "2 3" }));
      return;
    }
    const later = strip.laterLeader(turn.term);
    const known = later === null ? to : Math.max(x, Math.min(to, strip.x(later)));
    picture.append(draw("rect", { x, y: y - 8, width: known - x, height: 16, rx: 3, fill: color }));
    if (known < to) { // a leader of a later term exists, and this one does not know yet
      picture.append(draw("rect", { x: known, y: y - 8, width: to - known, height: 16, rx: 3, fill: color, opacity: 0.35 }));
    }
    const label = known - x > 60 ? `${report.story.word} ${turn.term}` : known - x > 20 ? `${turn.term}` : "";
    if (label) picture.append(draw("text", { x: x + 8, y: y + 4, class: "inside" }, label));
  });
};

// laterLeader is the row in which a leader of a later term is first seen; null without one.
strip.laterLeader = term => {
  const terms = strip.wins ??= data.rows.filter(row => row.kind === "election" && row.on.some(([, sign]) => sign === Sign.won))
    .map(row => ({ row, term: row.lanes[row.on[0][0]][1] }));
  return terms.find(win => win.term > term)?.row ?? null;
};

// moment draws the signs of a row on the lanes, and violations as a line through all of them.
strip.moment = (picture, row, k, height) => {
  if (strip.byTime && row.t === null) return;
  const x = strip.x(row);
  if (x < strip.left - 8 || x > strip.width) return;
  if (row.kind === "violation" || k === selected) {
    const bad = row.kind === "violation" ? "var(--bad)" : "var(--link)";
    picture.append(draw("path", { d: `M${x - 5} 16h10l-5 7z`, fill: bad }), draw("line", { x1: x, x2: x, y1: 20, y2: height, stroke: bad, "stroke-width": 2 }));
  }
  if (data.rows.length > 100 && Math.abs(x - strip.drawnAt) < 8) return; // the signs would only cover each other
  strip.drawnAt = x;
  if (row.kind === "remark") picture.append(draw("path", { d: `M${x - 4} 17h8l-4 6z`, fill: "var(--soft)" }));
  const color = hue(strip.term(row)), lanes = row.on.map(([lane]) => lane);
  if (row.kind === "election" && lanes.length > 1) {
    picture.append(draw("line", { x1: x, x2: x, y1: strip.y(Math.min(...lanes)), y2: strip.y(Math.max(...lanes)), stroke: color }));
  }
  for (const [lane, kind] of row.on) {
    if (kind === Sign.acts) continue;
    const mark = picture.appendChild(sign(kind, x, strip.y(lane), color));
    if (kind === Sign.starts) mark.setAttribute("transform", `rotate(90 ${x} ${strip.y(lane)})`); // across the lane
  }
};

// term is the term that a row is about: that of the server whose moment it is.
strip.term = row => row.on.length ? row.lanes[row.on[0][0]][1] : 0;

strip.zoom = (factor, around) => {
  const [from, to] = strip.view, middle = around ?? (from + to) / 2;
  const [first, last] = strip.whole();
  strip.view = [Math.max(first, middle - (middle - from) * factor), Math.min(last, middle + (to - middle) * factor)];
  strip.render();
};

// at is the position below a pointer.
strip.at = event => {
  const [from, to] = strip.view, box = $("strip").getBoundingClientRect();
  return from + (event.clientX - box.left - strip.left) / (box.width - strip.left - 24) * (to - from);
};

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
  data.rows.forEach((row, k) => {
    const away = strip.byTime && row.t === null ? Infinity : Math.abs(strip.position(row) - position);
    if (away < distance) [best, distance] = [k, away];
  });
  return best;
};
