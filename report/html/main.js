// The header, the buttons, the keys, and where the page opens.
const violations = data.rows.flatMap((row, k) => row.kind === "violation" ? [k] : []);

// views are those that have something to show.
const views = Object.entries({ steps: data.hunt, story: data.rows.length, chart: chart.bars.length, evidence: evidence.exists, lines: data.pieces.length })
  .flatMap(([name, has]) => has ? [name] : []);

function view(which) {
  if (!views.includes(which)) return;
  for (const name of ["steps", "story", "chart", "evidence", "lines"]) $(name).hidden = name !== which;
  for (const name of views) $(`show-${name}`).ariaPressed = name === which;
}

// showProof shows a finding about a history among all operations.
function showProof(number) {
  view("chart");
  details.finding(report.findings[number]);
  chart.mark(number); // the details have taken some of its width
  strip.render();
}

// showFinding shows a finding in the view that it belongs to.
function showFinding(number, scroll) {
  const row = violations.find(k => data.rows[k].finding === number);
  if (report.findings[number].operations && views.includes("chart")) return showProof(number);
  view(row === undefined ? "evidence" : "story");
  if (row === undefined) evidence.choose(number); else if (scroll) select(row); else choose(row);
}

// headline is used if the story has no sentence.
function headline() {
  const finding = report.findings[report.opens], groups = report.summary.groups;
  if (finding) return `${sentence(finding.message)}.`;
  if (groups > 1 && !report.data) return `These lines cover ${number(groups)} Raft groups. Choose one with --group.`;
  return `${sentence(report.headline)}.`;
}

// covered says what a verdict without a violation covers.
function covered() {
  return [["Checked", true], ["Not checked", false]].flatMap(([label, checked]) => {
    const texts = (report.aspects ?? []).filter(aspect => aspect.checked === checked).map(({ text, needs }) => needs ? `${text} (that needs ${needs})` : text);
    return texts.length ? [make("li", {}, make("span", { className: "timeless" }, `${label}: ${texts.join("; ")}.`))] : [];
  });
}

function head() {
  const meta = [data.name];
  if (report.lines.read) meta.push(plural(report.lines.read, "line"), `${number(report.lines.checked)} checked`);
  if (report.summary.servers) meta.push(plural(report.summary.servers, "server"));
  if (data.dates) meta.splice(1, 0, data.dates);
  if (report.quorum) meta.unshift(`health: ${report.health}`);
  if (data.others.length) meta.push(`not in this page: ${data.others.join(", ")}`);
  $("meta").append(make("span", { className: `verdict ${report.verdict}` }, report.verdict), meta.join(" · "));
  const lost = report.opens < 0 && report.data?.losses.length ? [{ text: `${report.headline}.` }] : []; // the story is only about leaders
  const [first, ...others] = [...lost, ...report.story?.head ?? []];
  const more = others.filter(({ text }) => !report.story.incidents.some(incident => incident.text === text)); // the list has those
  $("headline").textContent = first ? sentence(first.text) : headline();
  const rowAt = at => at ? data.rows.findIndex(row => row.line === at.line && data.sources[row.source] === at.source) : -1;
  const items = more.map(({ text, at }) => ({ text, k: rowAt(at) }));
  const isRemark = ({ k }) => k >= 0 && data.rows[k].kind !== "violation";
  const costly = incidents.costly().filter(({ text }) => text !== first?.text);
  $("head").append(...[...items.filter(item => !isRemark(item)), ...costly, ...items.filter(isRemark)].map(({ text, k }) => {
    if (k < 0) return make("li", {}, make("span", { className: "timeless" }, text));
    const link = make("button", {}, data.rows[k].clock || `line ${number(data.rows[k].line)}`);
    link.addEventListener("click", () => { view("story"); select(k); });
    return make("li", {}, link, make("span", {}, text));
  }));
  $("head").append(...(report.stalls ?? []).map(({ message }) => make("li", {}, make("span", { className: "timeless" }, `Stall: ${message}`))));
  const notable = (report.unexplained ?? []).filter(({ ordinary }) => !ordinary).slice(0, 3);
  $("head").append(...notable.map(({ text }) => make("li", {}, make("span", { className: "timeless" }, `Unexplained: ${text}.`))));
  const steps = [report.quorum?.next, report.story?.next].filter(Boolean);
  $("head").append(...steps.map(next => make("li", {}, make("span", { className: "timeless" }, `Next: ${next}.`))));
  if (!["alarm", "violation"].includes(report.verdict)) $("head").append(...covered());
  const reigns = report.story?.reigns ?? [];
  $("strip").ariaLabel = "Who led when: " + (reigns.map(reign => `${reign.server} ${report.story.word} ${reign.term}`).join(", ") || "nobody is seen to lead");
  if (data.commits.length) $("strip").ariaLabel += `. ${tracks.rise()}`;
}

function legend() {
  const entry = (kind, text, color = "var(--soft)") => make("span", {}, draw("svg", { width: 18, height: 14 }, sign(kind, 8, 7, color)), text);
  const keys = [["j k", "next, previous"], ["n", "next violation"], ["a s", "every line, story"], ["/", "search"], ["+ − 0", "zoom"]];
  $("legend").append(make("span", {}, "Colour is the term."), entry(Sign.won, "elected"), entry(Sign.lost, "campaigned, not seen to win"), entry(Sign.granted, "voted for it"),
    entry(Sign.refused, "refused"), entry(Sign.starts, "starts"), entry(Sign.stops, "stops"), entry(Sign.snapshot, "installs a snapshot"), entry(Sign.acts, "writes this line"),
    ...(data.incidents.length ? [entry(Sign.begins, "an incident begins", "var(--unsure)"), entry(Sign.begins, "data may be gone", "var(--bad)"), make("span", {}, make("i", { className: "outage" }), "no leader is seen")] : []),
    ...keys.map(([key, text]) => make("span", { className: "keys" }, make("kbd", {}, key), ` ${text}`)));
}

const nextViolation = () => {
  if (!$("chart").hidden && chart.proved.length) return showProof(chart.proved.find(number => number > chart.marked) ?? chart.proved[0]);
  view("story");
  select(violations.find(k => k > selected) ?? violations[0]);
};

// everyLine opens the log where the chosen row has its line.
const everyLine = () => {
  const row = data.rows[selected];
  if (row?.source >= 0) lines.show(row.source, row.line); else view("lines");
};

// step goes to the next row, or the one before: of the story, of the operations, or of the log.
function step(by) {
  if (!$("story").hidden) {
    let k = Math.max(0, selected + by);
    while (data.rows[k] && incidents.hidden(data.rows[k])) k += by;
    select(k);
  } else if (!$("chart").hidden) chart.step(by);
  else lines.step(by);
}

const keys = {
  j: () => step(1), k: () => step(-1),
  n: nextViolation, a: everyLine, s: () => view("story"), "/": () => $("search").focus(),
  "+": () => strip.zoom(0.5), "-": () => strip.zoom(2), 0: () => strip.zoom(Infinity), Escape: details.close,
};

function listen() {
  const on = (id, does) => $(id).addEventListener("click", does);
  on("show-story", keys.s); on("show-lines", keys.a); on("violation", () => showFinding(report.opens, true));
  on("show-steps", () => view("steps")); on("show-chart", () => view("chart")); on("show-evidence", () => view("evidence"));
  on("zoom-in", keys["+"]); on("zoom-out", keys["-"]); on("zoom-all", keys[0]);
  const axis = byTime => () => {
    strip.use(byTime);
    strip.render();
  };
  on("by-time", axis(true)); on("by-order", axis(false));
  $("search").addEventListener("keydown", event => {
    if (event.key === "Enter" && event.target.value) lines.search(event.target.value);
    if (event.key === "Escape") event.target.blur(); // back to the keys of the page
  });
  addEventListener("keydown", event => {
    if (event.target.tagName === "INPUT" || event.ctrlKey || event.metaKey || event.altKey || !(event.key in keys)) return;
    event.preventDefault();
    keys[event.key]();
  });
}

// hideIdle takes away the buttons that have nothing to act on.
function hideIdle() {
  for (const button of [...$("views").children]) if (!views.includes(button.id.slice("show-".length))) button.remove();
  const hasLanes = data.rows.length > 0 && data.servers.length > 0;
  for (const part of document.querySelectorAll("#strip, #legend, nav .wide")) part.hidden = !hasLanes;
  $("search").hidden = !data.pieces.length;
  $("violation").hidden = report.findings[report.opens]?.class !== "violation";
  $("violation").textContent = report.summary.violations > 1 ? `First of ${number(report.summary.violations)} violations` : "Show the violation";
}

// begin opens the page at the line in the address, or on the steps of a hunt. Otherwise it stays at the verdict, and shows beside it the details of the
// finding that the verdict names, or else of the first accident or incident.
function begin() {
  head();
  legend();
  listen();
  hideIdle();
  strip.use(data.rows.some(row => row.t > 0));
  evidence.render();
  sequence.render();
  chart.render();
  lines.render();
  view(views[0]);
  list.render();
  strip.resize();
  strip.listen();
  const asked = data.rows.findIndex(row => `#${row.source}.${row.line}` === location.hash);
  if (asked >= 0) select(asked, false);
  else if (data.hunt) {
    if (report.opens >= 0) details.finding(report.findings[report.opens]);
  } else if (report.opens >= 0) showFinding(report.opens, false);
  else if (report.data?.losses.length) {
    view("evidence");
    evidence.showLoss(report.data.losses[0]);
  } else choose(incidents.gravest());
  if (asked < 0 && innerWidth <= 720) details.close();
  document.documentElement.dataset.ready = "true";
}

begin();
