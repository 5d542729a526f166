package lab

import (
	"fmt"
	"os/exec"
	"slices"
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
	c.drop(c.rulesToCut(servers)...)
	c.cutOff = append(c.cutOff, servers...)
}

// CutInstead ends all partitions, and cuts other servers off in the same transaction. Between [Cluster.Heal] and [Cluster.Cut], TCP
// may deliver what it has queued.
func (c *Cluster) CutInstead(servers ...int) {
	c.Truth.Heal()
	for _, n := range servers {
		c.Truth.Cut(n)
	}
	c.firewall(deleteTable + tableOf(c.rulesToCut(servers)))
	c.cutOff = slices.Clone(servers)
}

func (c *Cluster) rulesToCut(servers []int) []string {
	others := c.Others(servers...)
	return []string{connections(servers, others) + " drop", connections(others, servers) + " drop"}
}

// connections matches the packets, in both directions, of the connections that some servers open to others.
func connections(from, to []int) string {
	marks := each(from, func(n int) string { return strconv.Itoa(gid(n)) })
	return fmt.Sprintf("ct mark { %s } ct original ip daddr { %s }", strings.Join(marks, ","), strings.Join(each(to, IP), ","))
}

// drop adds rules for arriving packets, which last until [Cluster.Heal].
func (c *Cluster) drop(rules ...string) {
	c.firewall(tableOf(rules))
	c.dropping = true
}

const deleteTable = "delete table inet cut\n"

func tableOf(rules []string) string {
	return "table inet cut { chain in { type filter hook input priority 0;\n" + strings.Join(rules, "\n") + "\n}\n}\n"
}

// Heal ends all partitions.
func (c *Cluster) Heal() {
	if c.err != nil || !c.dropping {
		return
	}
	c.Truth.Heal()
	c.firewall(deleteTable)
	c.cutOff, c.dropping = nil, false
}

func (c *Cluster) firewall(rules string) {
	cmd := exec.Command("nft", "-f", "-")
	cmd.Stdin = strings.NewReader(rules)
	_, err := c.Run(cmd)
	c.fail(err)
}
