package entry

import (
	"math/rand/v2"
	"strconv"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestRecentHashesAgreeWithFreshOnes(t *testing.T) {
	r := NewReader(nil, Usual)
	require.Equal(t, Usual.OfCommand("", "", ""), r.hashOfCommand("", "", ""), "no command looks like an unused slot")

	commands := []string{"", `""`, `"noop"`, "{}", `{"op":"put"}`, strconv.Quote(strings.Repeat("x", maxText))}
	for n := range r.recentHashes.commands { // so some are evicted
		commands = append(commands, strconv.Itoa(n))
	}
	random := rand.New(rand.NewPCG(1, 1))
	pick := func(texts ...string) string { return texts[random.IntN(len(texts))] }
	for range 1000 {
		command, key, value := pick(commands...), pick("", "", `"k"`), pick("", "", "7")
		require.Equal(t, Usual.OfCommand(command, key, value), r.hashOfCommand(command, key, value), command)
	}
}
