// The tracks of the strip: a lane for each server, and the commit index below them. Drawing costs as much as the
// strip is wide, however long the run is.
const tracks = { commitHeight: data.commits.length ? 30 : 0 };

// walk calls visit(k, left, right) for the stretch from each position to the next, in pixels. Where many fall on the
// same few pixels, one stands for them all.
tracks.walk = (positions, end, visit) => {
  const [from, to] = strip.view, narrowest = upTo(positions, to) - upTo(positions, from) > strip.width / 4 ? 4 : 0.5;
  for (let left = Math.max(strip.left - 6, strip.x(positions[0])), k = -1; left < end;) {
    k = Math.max(k + 1, upTo(positions, strip.position(left + narrowest / 2)) - 1);
    const right = Math.min(end, Math.max(left + narrowest, strip.x(positions[k + 1] ?? Infinity)));
    visit(k, left, right);
    left = right;
  }
};

// The rows in which a server wins, by term.
tracks.wins = data.rows.filter(row => row.on[0]?.[1] === Sign.won).sort((a, b) => strip.term(a) - strip.term(b));
tracks.wonTerms = tracks.wins.map(strip.term);

// overtaken is the x at which a leader of a later term is first seen.
tracks.overtaken = term => {
  const row = tracks.wins[upTo(tracks.wonTerms, term)];
  return strip.x((row && strip.axis.position(row)) ?? Infinity);
};

// lanes draws what each server was at each time. All stretches that look alike share one path.
tracks.lanes = picture => {
  const paths = new Map();
  data.servers.forEach((server, lane) => tracks.walk(strip.axis.turns[lane], strip.width - 12, (k, left, right) => {
    const { role, term } = server.turns[k], y = strip.y(lane);
    const stretch = (look, from, to) => {
      const stroke = hue(term), key = look + stroke;
      if (!paths.has(key)) paths.set(key, { class: look, stroke, d: "" });
      paths.get(key).d += `M${Math.round(from)} ${y}H${Math.round(to)}`;
    };
    if (role === Role.unknown) return;
    if (role !== Role.leads) return stretch(role === Role.follows ? "follower" : "candidate", left, right);
    const stale = Math.max(left, Math.min(right, tracks.overtaken(term)));
    stretch("leader", left, stale);
    if (stale < right) stretch("stale leader", stale, right);
    strip.bars.push({ lane, left, right: stale, texts: [`${report.story.word} ${term}`, `${term}`], look: "inside", fill: hue(term) });
  }));
  picture.append(...Array.from(paths.values(), path => draw("path", path)));
};

// commits draws the commit index as an area. Where it is flat, the cluster committed nothing.
tracks.commits = (picture, bottom) => {
  const low = data.commits[0].commit, high = data.commits.at(-1).commit;
  let outline = "";
  tracks.walk(strip.axis.commits, strip.width - 12, (k, left, right) => {
    const top = bottom - 1 - (tracks.commitHeight - 6) * (data.commits[k].commit - low) / (high - low);
    outline += `${outline ? "" : `M${left} ${bottom}`}V${top.toFixed(1)}H${Math.round(right)}`;
  });
  if (outline) picture.append(draw("path", { class: "commits", d: `${outline}V${bottom}z` }, draw("title", {}, tracks.rise())));
};

tracks.rise = () => `The commit index rose from ${number(data.commits[0].commit)} to ${number(data.commits.at(-1).commit)}.`;
