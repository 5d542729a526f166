// Incidents and outages: in the strip, in the list, and in the details.
const incidents = { open: new Set() }; // the numbers of those whose consequences are unfolded

// of returns all that is known of the incident that a row is or follows from.
incidents.of = row => ({ ...report.story.incidents[row.incident], ...data.incidents[row.incident] });

incidents.follows = row => row.incident >= 0 && row.kind !== "incident";

// ends returns where a band begins and ends, in pixels. One that lasts reaches the right edge.
incidents.ends = ({ from, to }, lasts) => {
  const left = strip.x(strip.axis.position(from));
  const right = to ? strip.x(strip.axis.position(to)) : lasts ? strip.width - 12 : left;
  return [left, Math.max(right, left + 2)];
};

incidents.outages = (picture, height) => {
  for (const outage of data.outages) {
    const [left, right] = incidents.ends(outage, true);
    if (right < strip.left - 6 || left > strip.width) continue;
    picture.append(draw("rect", { class: "outage", x: left, y: 18, width: right - left, height: height - 18 }, draw("title", {}, "No leader is seen")));
  }
};

incidents.bars = picture => {
  data.incidents.forEach((place, k) => {
    const { kind, text } = report.story.incidents[k];
    const away = ["down", "stopped", "paused", "cut-off", "unreachable"].includes(kind);
    if (!away) return; // the sign of its row marks it
    const [left, right] = incidents.ends(place, kind === "down" || kind === "stopped"), y = strip.y(place.lane);
    if (right < strip.left - 6 || left > strip.width) return;
    picture.append(draw("rect", { class: "incident", x: left, y: y - 9, width: right - left, height: 18, rx: 3 }, draw("title", {}, text)));
    const from = Math.max(left, strip.left - 6);
    if (7 * kind.length + 16 < right - from) picture.append(draw("text", { class: "kind", x: from + 11, y: y + 4 }, kind));
  });
};

// card is the text of an incident in the list.
incidents.card = row => {
  const { text, next } = incidents.of(row);
  return make("span", { className: "card" }, make("strong", {}, text), `Next: ${next}.`);
};

// fold is the button below an incident that shows and hides what follows from it; null if nothing does.
incidents.fold = (row, lanes) => {
  const count = data.rows.filter(other => other.incident === row.incident).length - 1;
  if (!count) return null;
  const button = make("button", { className: "row between fold", ariaExpanded: "false" }, make("span", { className: "clock" }), lanes,
    make("span", { className: "words" }, plural(count, "consequence")), make("span"));
  button.dataset.incident = row.incident;
  button.addEventListener("click", () => incidents.unfold(row.incident, !incidents.open.has(row.incident)));
  return make("li", {}, button);
};

incidents.unfold = (number, open) => {
  if (open) incidents.open.add(number); else incidents.open.delete(number);
  document.querySelector(`.fold[data-incident="${number}"]`)?.setAttribute("aria-expanded", open);
  data.rows.forEach((row, k) => {
    if (row.incident === number && incidents.follows(row)) list.rows[k].parentNode.hidden = !open;
  });
  strip.render();
};

// hidden reports whether a row is folded away.
incidents.hidden = row => incidents.follows(row) && !incidents.open.has(row.incident);

// details are the next step and the lines of an incident. Each opens the log at its place.
incidents.details = row => {
  const { next, evidence } = incidents.of(row);
  const clues = evidence.flatMap(({ source, line, text }) => {
    const number = data.sources.indexOf(source), shown = make("pre", {}, "…");
    const link = make("button", { className: "clue" }, `${source.split("/").pop()}:${line} ${text}`);
    link.addEventListener("click", () => lines.show(number, line));
    lines.text(number, line).then(found => { shown.textContent = found ?? "This line is not kept in the page."; });
    return [link, shown];
  });
  return [make("h3", {}, "Next step"), make("p", {}, `${next[0].toUpperCase()}${next.slice(1)}.`), make("h3", {}, "The lines that show it"), ...clues];
};
