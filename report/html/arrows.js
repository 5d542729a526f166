// Lanes and messages beside the lines of the log, and in the strip when it shows few of them.
// An arrow leads from the line that sent a message to the line that received it.
const arrows = { most: 400 };

const laneOf = new Map(data.servers.map((server, k) => [server.id, k]));

// draw makes one element of arrows that end shortly before x, y. An arrow is dotted if its sender is out of view.
arrows.draw = messages => {
  let solid = "", dotted = "", tips = "";
  for (const [fromX, fromY, x, y, cut] of messages) {
    const length = Math.hypot(x - fromX, y - fromY) || 1, dx = (x - fromX) / length, dy = (y - fromY) / length;
    const point = (back, side) => `${(x - back * dx - side * dy).toFixed(1)} ${(y - back * dy + side * dx).toFixed(1)}`;
    const shaft = `M${point(length, 0)}L${point(9, 0)}`;
    if (cut) dotted += shaft; else solid += shaft;
    tips += `M${point(3, 0)}L${point(9, 3)}L${point(9, -3)}z`;
  }
  return draw("g", { class: "arrow" }, draw("path", { d: solid }), draw("path", { d: dotted, "stroke-dasharray": "2 3" }), draw("path", { d: tips, class: "tips" }));
};

// lanes draws the lanes beside the lines of a piece.
arrows.lanes = (all, event, gap) => {
  const height = all.length * lines.height, x = lane => gap * (lane + 0.5), y = row => (row + 0.5) * lines.height;
  const picture = draw("svg", { width: gap * data.servers.length, height, "aria-hidden": "true" });
  const rows = all.flatMap((line, row) => line.act ? [row] : []), end = event + rows.length;
  data.servers.forEach((server, lane) => server.turns.forEach((turn, k) => {
    const to = server.turns[k + 1]?.o ?? Infinity;
    if (to <= event || turn.o >= end || turn.role === Role.unknown) return;
    const top = turn.o <= event ? 0 : y(rows[turn.o - event]), bottom = to >= end ? height : y(rows[to - event]);
    picture.append(draw("line", { x1: x(lane), x2: x(lane), y1: top, y2: bottom, stroke: hue(turn.term),
      "stroke-width": turn.role === Role.leads ? 10 : 2, "stroke-dasharray": turn.role > Role.follows && turn.role < Role.leads ? "2 3" : "" }));
  }));
  const dots = draw("g");
  all.forEach(({ act }, row) => {
    const lane = laneOf.get(act?.server);
    if (lane === undefined) return;
    dots.append(draw("circle", { cx: x(lane), cy: y(row), r: 3 }));
    const from = laneOf.get(act.from);
    if (from !== undefined && from !== lane) picture.append(arrows.draw([[x(from), Math.max(0, y(row - act.back)), x(lane), y(row), row < act.back]]));
  });
  picture.append(dots);
  return picture;
};

// near lists the pieces that have lines in a view.
arrows.near = ([from, to]) => [...data.pieces.keys()].filter(k => {
  const { times, event } = data.pieces[k];
  if (strip.axis.byTime) return times && data.zero + times[1] / 1000 >= from && data.zero + times[0] / 1000 <= to;
  return strip.axis.position({ o: event }) <= to && strip.axis.position({ o: data.pieces[k + 1]?.event ?? Infinity }) >= from;
});

// inStrip draws the messages of the lines that the strip shows, if they are few.
arrows.inStrip = async (picture, view) => {
  const near = arrows.near(view), acts = [], places = [];
  if (near.length > 3) return;
  for (const k of near) {
    let event = data.pieces[k].event;
    for (const { act, t } of await lines.read(k) ?? []) {
      acts.push(act);
      places.push(act ? strip.axis.position({ t, o: event++ }) : null);
    }
  }
  const inView = place => place !== null && place >= view[0] && place <= view[1];
  if (!picture.isConnected || places.filter(inView).length > arrows.most) return;
  const messages = [];
  let dots = "";
  acts.forEach((act, row) => {
    if (!inView(places[row]) || !laneOf.has(act.server)) return;
    const lane = laneOf.get(act.server), from = laneOf.get(act.from), sent = places[row - act.back];
    const x = strip.x(places[row]), y = strip.y(lane);
    if (from !== undefined && from !== lane && sent != null) messages.push([strip.x(sent), strip.y(from), x, y, !inView(sent)]);
    dots += `M${x} ${y}h0`;
  });
  if (messages.length) picture.append(arrows.draw(messages));
  picture.append(draw("path", { d: dots, class: "act" }));
};
