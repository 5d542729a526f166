// Every line of the log. The page stores them in compressed pieces, and unpacks a piece when it comes into
// view.
const lines = { height: 20, open: new Map(), mostOpen: 8 };

// read is unpack with a small cache, because each step of zooming asks for the same pieces.
lines.read = k => {
  if (!lines.open.has(k)) lines.open.set(k, lines.unpack(k));
  if (lines.open.size > lines.mostOpen) lines.open.delete(lines.open.keys().next().value);
  return lines.open.get(k);
};

// unpack returns the lines of a piece; null if the page leaves them out. act says which server did something in a line, and
// which server sent the message that arrived, how many lines ago.
lines.unpack = async k => {
  const packed = $(`piece-${k}`);
  if (!packed) return null;
  const bytes = Uint8Array.from(atob(packed.textContent), c => c.charCodeAt(0));
  const text = await new Response(new Blob([bytes]).stream().pipeThrough(new DecompressionStream("gzip"))).text();
  let source = 0, at = 0, passed = 0; // of the line before, and µs since the first line of all
  return text.trimEnd().split("\n").map(line => {
    const fields = line.split("\t", 5), [, , act, time, deed] = fields, [server, from, back] = act.split("<").map(Number);
    const text = line.slice(fields.join("\t").length + 1);
    [source, at] = fields[1] ? [+fields[0], +fields[1]] : [source, at + 1];
    passed += +time;
    return { source, line: at, t: time ? data.zero + passed / 1000 : null, text, deed, act: act && { server, from, back } };
  });
};

// find returns the piece that has a line, and -1 if none has it.
lines.find = (source, line) => data.pieces.findIndex(piece => piece.spans.some(([s, first, last]) => s === source && first <= line && line <= last));

// text returns the text of one line, or null.
lines.text = async (source, line) => {
  const all = await lines.read(lines.find(source, line));
  return all?.find(found => found.source === source && found.line === line)?.text ?? null;
};

lines.render = () => {
  const watch = new IntersectionObserver(entries => {
    for (const entry of entries) entry.isIntersecting ? lines.fill(entry.target) : entry.target.replaceChildren();
  }, { rootMargin: "600px" });
  data.pieces.forEach((piece, k) => {
    const box = make("div", { className: "piece" });
    box.dataset.piece = k;
    box.style.height = `${piece.lines * lines.height}px`;
    $("lines").append(box);
    watch.observe(box);
  });
};

lines.fill = async box => {
  const k = +box.dataset.piece, all = await lines.read(k);
  if (!all) {
    box.style.height = "40px";
    box.replaceChildren(make("p", {}, `${plural(data.pieces[k].lines, "line")} are left out to keep this page small.`));
    return;
  }
  const gap = innerWidth < 720 ? 9 : 18;
  box.style.setProperty("--beside", `${gap * data.servers.length + 8}px`);
  box.replaceChildren(arrows.lanes(all, data.pieces[k].event, gap), ...all.map(({ source, line, text, act, deed }) => {
    const from = data.sources.length > 1 ? `${data.sources[source].split("/").pop()}:` : "";
    const who = deed && data.servers[laneOf.get(act.server)];
    const says = who ? [make("span", { className: "deed" }, make("strong", {}, who.name), ` ${deed}`)] : [];
    const button = make("button", { tabIndex: -1 }, make("span", { className: "at" }, `${from}${line}`), ...says, make("span", { className: "text" }, text));
    if (lines.chosen === `${source}.${line}`) button.setAttribute("aria-current", "true");
    button.addEventListener("click", () => {
      lines.chosen = `${source}.${line}`;
      $("lines").querySelector("[aria-current]")?.removeAttribute("aria-current");
      button.setAttribute("aria-current", "true");
      details.line(source, line, text);
    });
    return button;
  }));
};

// show opens the log at a line.
lines.show = async (source, line) => {
  view("lines");
  const k = lines.find(source, line), all = await lines.read(k);
  if (!all) return;
  lines.chosen = `${source}.${line}`;
  const box = $("lines").children[k], row = all.findIndex(found => found.source === source && found.line === line);
  await lines.fill(box);
  const top = box.getBoundingClientRect().top + scrollY + row * lines.height;
  scrollTo(0, top - $("top").offsetHeight - 140);
};

// step chooses the next line, or the one before.
lines.step = async by => {
  const [source, line] = (lines.chosen ?? "").split(".").map(Number);
  let k = lines.find(source, line), all = k < 0 ? null : await lines.read(k);
  if (!all) return;
  let row = all.findIndex(at => at.source === source && at.line === line) + by;
  if (!all[row]) {
    all = await lines.read(k += by);
    row = by > 0 ? 0 : (all?.length ?? 0) - 1;
  }
  const box = $("lines").children[k];
  if (!all) return;
  if (!box.querySelector("button")) await lines.fill(box);
  const button = box.querySelectorAll("button")[row];
  button.click();
  button.scrollIntoView({ block: "nearest" });
};

// search goes to the next line, after the chosen one, that has a text in it.
lines.search = async text => {
  const wanted = text.toLowerCase(), [source, line] = (lines.chosen ?? "0.0").split(".").map(Number);
  const first = Math.max(0, lines.find(source, line));
  for (let n = 0; n <= data.pieces.length; n++) {
    const k = (first + n) % data.pieces.length, all = await lines.read(k) ?? [];
    const after = n === 0 ? all.findIndex(at => at.source === source && at.line === line) : -1;
    const found = all.slice(after + 1).find(({ text }) => text.toLowerCase().includes(wanted));
    if (found) {
      $("said").textContent = `${place(found)} · Enter: next`;
      await lines.show(found.source, found.line);
      details.line(found.source, found.line, found.text);
      return;
    }
  }
  $("said").textContent = "No line has that text.";
};
