// Package pagetest opens the page of -o html in headless Chromium. It is a module of its own,
// so that the program does not depend on the driver of the browser.
package pagetest

import (
	"context"
	"flag"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/chromedp/cdproto/accessibility"
	"github.com/chromedp/cdproto/cdp"
	"github.com/chromedp/cdproto/emulation"
	"github.com/chromedp/cdproto/log"
	"github.com/chromedp/cdproto/runtime"
	"github.com/chromedp/chromedp"
)

var program = flag.String("program", "", "the tracecheck that writes the pages, instead of one that is built first")

var shots = flag.String("shots", "", "write a screenshot of every page to this folder")

// patience only ends a test that hangs. Each step waits for its condition, so a slow machine is no failure.
const patience = 5 * time.Minute

// tracecheck builds the program once.
var tracecheck = sync.OnceValues(func() (string, error) {
	if *program != "" {
		return *program, nil
	}
	dir, err := os.MkdirTemp("", "pagetest")
	if err != nil {
		return "", err
	}
	path := filepath.Join(dir, "tracecheck")
	build := exec.Command("go", "build", "-o", path, "./cmd/tracecheck")
	build.Dir = "../../.."
	if out, err := build.CombinedOutput(); err != nil {
		return "", fmt.Errorf("%w: %s", err, out)
	}
	return path, nil
})

// chromium starts the browser once; it is nil where there is none.
var chromium = sync.OnceValue(func() context.Context {
	for _, name := range []string{"chromium", "chromium-browser", "google-chrome"} {
		if path, err := exec.LookPath(name); err == nil {
			options := append(chromedp.DefaultExecAllocatorOptions[:], chromedp.ExecPath(path), chromedp.NoSandbox, chromedp.WSURLReadTimeout(patience))
			ctx, _ := chromedp.NewExecAllocator(context.Background(), options...)
			ctx, _ = chromedp.NewContext(ctx)
			if err := chromedp.Do(ctx); err != nil { // starts it
				panic(err)
			}
			return ctx
		}
	}
	return nil
})

func TestMain(m *testing.M) {
	code := m.Run()
	if ctx := chromium(); ctx != nil {
		_ = chromedp.Cancel(ctx) // it ends with this process anyway
	}
	os.Exit(code)
}

// tab opens a tab, or skips the test where there is no browser.
func tab(t testing.TB) context.Context {
	browser := chromium()
	if browser == nil {
		t.Skip("there is no Chromium on this machine")
	}
	ctx, stop := chromedp.NewContext(browser)
	t.Cleanup(stop)
	ctx, stop = context.WithTimeout(ctx, patience)
	t.Cleanup(stop)
	return ctx
}

// open writes the page of a trace, opens it, and fails on whatever the browser complains of. It returns the path.
func open(t testing.TB, ctx context.Context, width int64, dark bool, args ...string) string {
	return openIn(t, ctx, "../../..", width, dark, args...)
}

// openIn is [open] for arguments that are relative to a folder.
func openIn(t testing.TB, ctx context.Context, folder string, width int64, dark bool, args ...string) string {
	return openAfter(t, ctx, "check", folder, width, dark, args...)
}

// openAfter is [openIn] for any command that writes a page.
func openAfter(t testing.TB, ctx context.Context, command, folder string, width int64, dark bool, args ...string) string {
	program, err := tracecheck()
	if err != nil {
		t.Fatal(err)
	}
	path := filepath.Join(t.TempDir(), "page.html")
	check := exec.Command(program, append([]string{command, "-q", "-o", "html=" + path}, args...)...)
	check.Dir = folder
	if out, err := check.CombinedOutput(); err != nil && !slices.Contains([]int{1, 3, 4}, check.ProcessState.ExitCode()) {
		t.Fatalf("%v: %s", err, out)
	}
	watch(t, ctx)
	scheme := "light"
	if dark {
		scheme = "dark"
	}
	colours := emulation.SetEmulatedMediaParams{Features: []*emulation.MediaFeature{{Name: "prefers-color-scheme", Value: scheme}}}
	if _, err := chromedp.Call(ctx, emulation.SetEmulatedMedia, colours); err != nil {
		t.Fatal(err)
	}
	if _, err := chromedp.Call(ctx, log.Enable, cdp.Empty{}); err != nil {
		t.Fatal(err)
	}
	do(t, ctx, chromedp.EmulateViewport(width, 900), chromedp.Navigate("file://"+path))
	appears(t, ctx, "html[data-ready=true]")
	return path
}

func do(t testing.TB, ctx context.Context, steps ...chromedp.Action[chromedp.Void]) {
	t.Helper()
	if err := chromedp.Do(ctx, steps...); err != nil {
		t.Fatal(err)
	}
}

// watch fails the test at its end if the browser has reported an error. Hints about slow frames do not count.
func watch(t testing.TB, ctx context.Context) {
	var first atomic.Pointer[string] // events arrive on another goroutine, even after the test
	complain := func(what ...any) { first.CompareAndSwap(nil, new(fmt.Sprintln(what...))) }
	t.Cleanup(func() {
		if text := first.Load(); text != nil {
			t.Error(*text)
		}
	})
	if err := chromedp.Listen(ctx, func(event any) {
		switch e := event.(type) {
		case *runtime.EventExceptionThrown:
			complain("exception:", e.ExceptionDetails.Text, e.ExceptionDetails.Exception)
		case *runtime.EventConsoleAPICalled:
			complain("console:", e.Type)
		case *log.EventEntryAdded:
			if e.Entry.Level == "error" {
				complain("browser:", e.Entry.Text)
			}
		}
	}); err != nil {
		t.Fatal(err)
	}
}

// holds waits until an expression is true. The page unpacks and redraws in the background, so a single look could
// come too early, and a handle to an element could go stale.
func holds(t testing.TB, ctx context.Context, what, expression string) {
	t.Helper()
	wait := `new Promise(function look(done) { try { if (` + expression + `) return done(true) } catch {} setTimeout(look, 10, done) })`
	if _, err := chromedp.Run(ctx, chromedp.Evaluate[bool](wait, chromedp.EvalAwaitPromise)); err != nil {
		t.Fatalf("this does not hold: %s: %v", what, err)
	}
}

func appears(t testing.TB, ctx context.Context, selector string) {
	t.Helper()
	holds(t, ctx, selector+" appears", fmt.Sprintf("document.querySelector(%q)", selector))
}

// click clicks the first element that has a text, as soon as there is one.
func click(t testing.TB, ctx context.Context, selector, text string) {
	t.Helper()
	holds(t, ctx, selector+" can be clicked", fmt.Sprintf("[...document.querySelectorAll(%q)].find(e => e.textContent.includes(%q)).click(), true", selector, text))
}

// shot writes a screenshot, if somebody wants to look at it.
func shot(t testing.TB, ctx context.Context, name string) {
	if *shots == "" {
		return
	}
	picture, err := chromedp.Run(ctx, chromedp.CaptureScreenshot())
	if err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(filepath.Join(*shots, name+".png"), picture, 0o644); err != nil {
		t.Fatal(err)
	}
}

const (
	doubleVote = "samples/etcd-raft/mutant-double-vote/trace.ndjson"
	faults     = "story/testdata/recordings/etcd-faults"
	staleLog   = "samples/hashicorp-wrapped/snapshot-stale-suffix/trace.ndjson.gz"

	inView = `(() => { const b = [...document.querySelectorAll("[aria-current=true]")].find(e => e.offsetParent).getBoundingClientRect();
		return b.top >= document.getElementById("top").getBoundingClientRect().bottom - 1 && b.bottom <= innerHeight + 1 })()`
	fits = `document.documentElement.scrollWidth <= innerWidth`
)

// TestOpens: the page opens at the first violation, at every width, light and dark.
func TestOpens(t *testing.T) {
	for _, c := range []struct {
		name  string
		trace string
		width int64
		dark  bool
	}{
		{"double-vote", doubleVote, 1280, false}, {"stale-log", staleLog, 1280, false},
		{"double-vote-dark", doubleVote, 1280, true}, {"stale-log-phone", staleLog, 400, false}, {"stale-log-phone-dark", staleLog, 400, true},
	} {
		t.Run(c.name, func(t *testing.T) {
			ctx := tab(t)
			open(t, ctx, c.width, c.dark, c.trace)
			holds(t, ctx, "a violation is selected", `document.querySelector("[aria-current=true]").classList.contains("violation")`)
			holds(t, ctx, "the verdict is in view", `scrollY === 0`)
			holds(t, ctx, "nothing is wider than the window", fits)
			holds(t, ctx, "text has a contrast of 4.5 to 1", contrast)
			accessible(t, ctx)
			shot(t, ctx, c.name)
			click(t, ctx, "#violation", "violation")
			holds(t, ctx, "the button brings the violation into view", inView)
		})
	}
}

// contrast compares each colour of text with each background that it can have, as WCAG does.
const contrast = `(() => {
	const probe = document.head.appendChild(document.createElement("meta"));
	const light = name => {
		probe.style.color = "var(--" + name + ")";
		const [r, g, b] = getComputedStyle(probe).color.match(/\d+/g).map(v => v <= 10 ? v / 3294.6 : ((v / 255 + 0.055) / 1.055) ** 2.4);
		return 0.2126 * r + 0.7152 * g + 0.0722 * b + 0.05;
	};
	const enough = (a, b) => Math.max(light(a) / light(b), light(b) / light(a)) >= 4.5;
	return [0, 1, 2, 3, 4].every(n => enough("on-term", "term-" + n)) &&
		["ink", "soft", "faint", "bad", "good", "unsure", "link"].every(text => ["paper", "card", "chosen", "bad-paper"].every(back => enough(text, back)));
})()`

// accessible checks what a screen reader gets: the headline, the leaders, the rows, and a name for every button.
func accessible(t *testing.T, ctx context.Context) {
	tree, err := chromedp.Call(ctx, accessibility.GetFullAXTree, accessibility.GetFullAXTreeParams{})
	if err != nil {
		t.Fatal(err)
	}
	var nodes strings.Builder
	for _, n := range tree.Nodes {
		if !n.Ignored && n.Role != nil && n.Name != nil {
			fmt.Fprintf(&nodes, "%s %s\n", n.Role.Value, n.Name.Value)
		}
	}
	for text, want := range map[string]bool{
		`"heading" "Server `: true, `"Who led when: `: true, `"list" "What happened"`: true, `"searchbox" "Search all lines"`: true,
		`leads term 2`: true, `"button" ""`: false,
	} {
		if strings.Contains(nodes.String(), text) != want {
			t.Errorf("%s in the accessibility tree: want %v", text, want)
		}
	}
}

// TestReadme takes the pictures for the README; see make screenshots.
func TestReadme(t *testing.T) {
	if *shots == "" {
		t.Skip("needs -shots")
	}
	for _, theme := range []string{"light", "dark"} {
		ctx := tab(t)
		open(t, ctx, 1240, theme == "dark", faults)
		do(t, ctx, chromedp.EmulateViewport(1240, 760))
		click(t, ctx, ".row.incident", "stood still")
		holds(t, ctx, "its lines are shown", `document.querySelector("aside pre").textContent.length > 1`)
		holds(t, ctx, "the page is at its top", `scrollTo(0, 0), true`)
		shot(t, ctx, "story-"+theme)
	}
}

// TestIncidents: incidents and outages are in the strip, their lines are one click away, and their consequences are folded.
func TestIncidents(t *testing.T) {
	ctx := tab(t)
	open(t, ctx, 1280, false, faults)
	appears(t, ctx, "#strip .outage")
	appears(t, ctx, "#strip .incident")
	holds(t, ctx, "consequences are folded", `[...document.querySelectorAll(".row.follows")].every(row => !row.offsetParent)`)
	click(t, ctx, ".fold", "consequence")
	holds(t, ctx, "they unfold", `[...document.querySelectorAll(".row.follows")].some(row => row.offsetParent)`)
	holds(t, ctx, "the head begins with a lost leader", `document.querySelector("#head button + span").textContent.includes(", the leader,")`)
	holds(t, ctx, "no sign is red, since no data is lost", `!document.querySelector(':is(#strip, #story) [fill="var(--bad)"]')`)
	appears(t, ctx, "#strip .kind")
	holds(t, ctx, "no sign is drawn over a label", `!document.querySelector("#strip :is(.kind, .inside) ~ :is(circle, path, line, g)")`)
	shot(t, ctx, "incidents")
	click(t, ctx, "aside .clue", "starts")
	appears(t, ctx, ".piece [aria-current=true]")
}

// TestAccident: the page names the day, chooses the accident and not the restart before it, and shows only known states.
func TestAccident(t *testing.T) {
	ctx := tab(t)
	open(t, ctx, 1280, false, "--skip", "I01,I08,V01,V02", "samples/hashicorp/vault-2.0-forced/trace")
	holds(t, ctx, "the day and the zone are named", `document.getElementById("meta").textContent.includes("25 December 2026, times in UTC")`)
	holds(t, ctx, "the accident is chosen", `document.querySelector(".accident[aria-current=true]").textContent.includes("forced") && scrollY === 0`)
	holds(t, ctx, "it looks graver than a restart", `new Set([...document.querySelectorAll(".incident .card")].map(card => getComputedStyle(card).backgroundColor)).size === 2`)
	holds(t, ctx, "no commit index is invented", `data.rows.every(row => row.states.every(state => state?.[4] !== "0"))`)
	holds(t, ctx, "the states agree with the lanes", `data.rows.every(row => row.states.every((state, k) => !state?.[1] || +state[1] === row.lanes[k][1]))`)
	shot(t, ctx, "accident")
}

// TestKeys: the page can be used without a mouse, and the lines of the log open.
func TestKeys(t *testing.T) {
	ctx := tab(t)
	open(t, ctx, 1280, false, staleLog)
	do(t, ctx, chromedp.KeyEvent("k"), chromedp.KeyEvent("k"))
	holds(t, ctx, "k goes up", `document.querySelector("[aria-current=true]").textContent.includes("InstallSnapshot")`)
	do(t, ctx, chromedp.KeyEvent("n"))
	holds(t, ctx, "n goes to the violation", `document.querySelector("[aria-current=true]").classList.contains("violation")`)
	click(t, ctx, "aside .more", "")
	appears(t, ctx, ".piece [aria-current=true]")
	holds(t, ctx, "the line of the log is in view", inView)
	shot(t, ctx, "every-line")
	do(t, ctx, chromedp.KeyEvent("j"))
	holds(t, ctx, "j goes to the next line of the log", `document.querySelector(".piece [aria-current=true]").textContent.startsWith("4617")`)
	do(t, ctx, chromedp.KeyEvent("/"))
	holds(t, ctx, "/ goes to the search", `document.activeElement.id === "search" && (document.activeElement.value = "leadership to n5")`)
	do(t, ctx, chromedp.KeyEvent("\r"))
	holds(t, ctx, "the search finds its line", `document.querySelector("aside pre").textContent.includes("transfer leadership")`)
	shot(t, ctx, "search")
}

// TestMessages: arrows lead from the line that sent a message to the one that received it, beside the lines of the log, and in the
// strip where it shows few of them.
func TestMessages(t *testing.T) {
	for _, width := range []int64{1280, 400} {
		ctx := tab(t)
		open(t, ctx, width, width > 400, doubleVote)
		appears(t, ctx, "#strip .arrow")
		do(t, ctx, chromedp.KeyEvent("a"))
		holds(t, ctx, "the first message ends at the line that receives it", `(() => {
			const y = document.querySelector(".piece .arrow .tips").getBBox(), lines = [...document.querySelectorAll(".piece button")];
			return lines[Math.floor((y.y + y.height) / 20)].textContent.includes("Receive") })()`)
		holds(t, ctx, "the line of the violation is in view", inView)
		holds(t, ctx, "it is described in words", `document.querySelector(".piece [aria-current=true]").textContent.includes("answers a vote request → 3")`)
		holds(t, ctx, "nothing is wider than the window", fits)
		shot(t, ctx, fmt.Sprint("messages-", width))
	}
	ctx := tab(t)
	open(t, ctx, 1280, false, staleLog)
	for range 8 {
		do(t, ctx, chromedp.KeyEvent("+"))
	}
	appears(t, ctx, "#strip .arrow")
	shot(t, ctx, "zoomed")
}

// TestLogs: a log that has diverged has another colour than the others at the same place.
func TestLogs(t *testing.T) {
	ctx := tab(t)
	open(t, ctx, 1280, false, staleLog)
	click(t, ctx, "li > button", "old leader n5 reconnected")
	holds(t, ctx, "n2 and n5 have different entries at the end", `(() => {
		const color = k => document.querySelectorAll(".logs li")[k].querySelector("i:last-of-type").style.background;
		return color(1) === "var(--term-3)" && color(4) === "var(--term-2)" })()`)
	holds(t, ctx, "a screen reader is told the same", `document.querySelectorAll(".logs .bar")[4].ariaLabel.match(/^1 .*of term 1\W+2 to 112 of term 2/)`)
	holds(t, ctx, "every button has a name", `[...document.querySelectorAll("button")].every(b => b.ariaLabel || b.textContent.trim() || b.closest("[aria-hidden=true], [hidden]"))`)
	shot(t, ctx, "logs")
}

// TestHostileNames: names that try to run a script are shown as they are written.
func TestHostileNames(t *testing.T) {
	text, err := os.ReadFile("../../../" + doubleVote)
	if err != nil {
		t.Fatal(err)
	}
	evil := `<img src=x onerror=alert(1)></script><script>document.title=\"owned\"</script>`
	trace := strings.ReplaceAll(string(text), `"2"`, `"`+evil+`"`)
	path := filepath.Join(t.TempDir(), "<img src=x onerror=alert(2)>.ndjson")
	if err := os.WriteFile(path, []byte(trace), 0o644); err != nil {
		t.Fatal(err)
	}
	ctx := tab(t)
	open(t, ctx, 1280, false, path)
	holds(t, ctx, "the title is that of the page", `document.title.endsWith("tracecheck")`)
	holds(t, ctx, "no name has become an element", `document.querySelectorAll("img").length === 0`)
	holds(t, ctx, "the name is shown", `document.querySelector("h1").textContent.includes("<img")`)
	shot(t, ctx, "hostile")
}

// TestCommits: the strip shows the commit index only if the log has every change of it.
func TestCommits(t *testing.T) {
	ctx := tab(t)
	open(t, ctx, 1280, false, staleLog)
	appears(t, ctx, "#strip .commits")
	click(t, ctx, "button", "Order")
	holds(t, ctx, "the violation comes after the first election", `strip.axis.rows[selected] > strip.axis.position(tracks.wins[0])`)
	shot(t, ctx, "order")

	ctx = tab(t)
	open(t, ctx, 1280, false, "samples/kraft/4.4-leader-killed/trace.log")
	holds(t, ctx, "KRaft's log has no area", `!document.querySelector("#strip .commits")`)
}
