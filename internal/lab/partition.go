package lab

import (
	"fmt"
	"os/exec"
	"strconv"
	"strings"
)

// On loopback, the source address of a packet does not say which server sent it. So each server runs with a group id of its
// own, and the firewall marks each connection with the id of the server that opened it. The lab's own connections have no mark.

func gid(n int) int { return 5000 + n }

func (c *Cluster) markConnections() {
	var rules strings.Builder
	for n := 1; n <= 9; n++ {
		fmt.Fprintf(&rules, "meta skgid %[1]d ct state new ct direction original ct mark set %[1]d\n", gid(n))
	}
	c.firewall("table inet marks { chain out { type filter hook output priority 0;\n" + rules.String() + "}\n}\n")
}

// Cut cuts servers off from the others. They still reach each other, and the lab reaches all. Packets are dropped when they
// arrive, so that the sender gets no error, as on a real network.
func (c *Cluster) Cut(servers ...int) {
	if c.err != nil {
		return
	}
	for _, n := range servers {
		c.Truth.Cut(n)
	}
	drop := func(from, to []int) string {
		marks := each(from, func(n int) string { return strconv.Itoa(gid(n)) })
		return fmt.Sprintf("ct mark { %s } ct original ip daddr { %s } drop\n", strings.Join(marks, ","), strings.Join(each(to, IP), ","))
	}
	others := c.Others(servers...)
	c.firewall("table inet cut { chain in { type filter hook input priority 0;\n" + drop(servers, others) + drop(others, servers) + "}\n}\n")
	c.cutOff = append(c.cutOff, servers...)
}

// Heal ends all partitions.
func (c *Cluster) Heal() {
	if c.err != nil || len(c.cutOff) == 0 {
		return
	}
	c.Truth.Heal()
	c.firewall("delete table inet cut\n")
	c.cutOff = nil
}

func (c *Cluster) firewall(rules string) {
	cmd := exec.Command("nft", "-f", "-")
	cmd.Stdin = strings.NewReader(rules)
	_, err := c.Run(cmd)
	c.fail(err)
}
