package pagetest

import (
	"os/exec"
	"path/filepath"
	"testing"
)

// TestHunt: the page of a hunt opens on its steps, and each arrow ends on the lifeline of its receiver.
func TestHunt(t *testing.T) {
	const root = "../../.."
	raft := filepath.Join(t.TempDir(), "toyraft.exe")
	if out, err := exec.Command("go", "build", "-C", root, "-o", raft, "./internal/dev/toyraft/cmd/toyraft").CombinedOutput(); err != nil {
		t.Fatalf("%v: %s", err, out)
	}
	ctx := tab(t)
	openAfter(t, ctx, "hunt", root, 1280, false,
		"--keep", t.TempDir(), "--replay", "cmd/tracecheck/internal/hunt/testdata/vote-not-stored.json", "--", raft, "vote-not-stored")
	appears(t, ctx, "#steps .message")
	shows(t, ctx, "#steps .names b", "n0|n1|n2|n3|n4")
	shows(t, ctx, "#steps li.cited .count", "2|3|5")
	shows(t, ctx, "#steps li.cited .number", "1|2|3")
	holds(t, ctx, "the legend of the other views is hidden", `document.querySelector("#legend").offsetHeight === 0`)
	holds(t, ctx, "two messages arrive, and a server crashes", `["message", "fault"].map(name => document.querySelectorAll("#steps ." + name).length).join() === "2,1"`)
	holds(t, ctx, "the first arrow ends at n2", `((arrow, name) => name.left < arrow.right && arrow.right < name.right)(
		document.querySelector("#steps .message").getBoundingClientRect(), document.querySelectorAll("#steps .names b")[2].getBoundingClientRect())`)
	holds(t, ctx, "nothing is wider than the window", fits)
	shot(t, ctx, "hunt")
}
