package ask_test

import (
	"bytes"
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"encoding/json"
	"encoding/pem"
	"fmt"
	mathrand "math/rand/v2"
	"net"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

// rewrite changes a text in all answers of one member of Consul, Nomad or NATS.
func (c *cluster) rewrite(member int, pairs ...string) {
	c.intercept = func(n int, w http.ResponseWriter, r *http.Request) bool {
		if n == member {
			answer := httptest.NewRecorder()
			c.answer(n, answer, r)
			_, _ = strings.NewReplacer(pairs...).WriteString(w, answer.Body.String())
		}
		return n == member
	}
}

// TestOneChangedAnswer changes what one member holds, in a table that the seed chooses. The report must name that member.
func TestOneChangedAnswer(t *testing.T) {
	random := mathrand.New(mathrand.NewPCG(76, 0))
	for _, scheme := range []string{"etcd", "consul", "nomad", "nats"} {
		for k := range 9 {
			c, n := newCluster(t, scheme, false), k%3
			tables := []map[string]string{c.keys[n]}
			if scheme == "etcd" {
				tables = append(tables, c.users[n], c.roles[n])
			}
			tables[random.IntN(len(tables))][fmt.Sprint("row", random.IntN(100))] = "x"
			if scheme != "nats" && random.IntN(2) == 0 { // NATS shows only how many there are
				delete(c.keys[n], "b")
			}
			expect(t, c.address(), 1, name(n)+" differs from")
		}
	}
}

// TestOneChangedList gives one server a further row in each of its lists in turn, and then lets that list fail.
func TestOneChangedList(t *testing.T) {
	if testing.Short() {
		t.Skip("it tries every list on every member; make test-long runs it")
	}
	for scheme, paths := range map[string][]string{
		"consul": {"catalog/nodes", "health/state/any", "session/list"},
		"nomad":  {"jobs", "vars", "nodes", "allocations", "evaluations", "deployments", "namespaces"},
	} {
		for k := range 3 * len(paths) {
			c, odd, status := newCluster(t, scheme, false), k%3, http.StatusOK
			c.intercept = func(n int, w http.ResponseWriter, r *http.Request) bool {
				require.False(t, r.URL.Query().Has("per_page"), "the pages of Nomad may skip or repeat rows")
				if n != odd || r.URL.Path != "/v1/"+paths[k/3] {
					return false
				}
				w.WriteHeader(status)
				fmt.Fprint(w, `[{"ID":"x","Name":"x","Node":"x","Path":"x","ModifyIndex":7}]`)
				return true
			}
			expect(t, c.address(), 1, name(odd)+" differs from")
			status = http.StatusInternalServerError
			expect(t, c.address(), 4, name(odd)+" did not answer with its")
			expect(t, c.address(), 4, "of 3 members agree")
		}
	}
}

func TestANamedHostIsAccountedFor(t *testing.T) {
	eachSystem(t, false, func(t *testing.T, c *cluster) {
		other := newCluster(t, c.scheme, false)
		other.servers[1].Close()
		expect(t, c.address()+","+other.host(1), 4, other.host(1)+" did not answer")
		if c.scheme == "consul" {
			other.rewrite(0, "n1", "n4")
			expect(t, c.address()+","+other.host(0), 4, other.host(0)+" leads another cluster")
			other.rewrite(0, `"NodeID":"n1"`, `"NodeID":"n4","Server":false`)
			expect(t, c.address()+","+other.host(0), 0, "agree")
		}
	})
}

func TestALearnerIsComparedIfItIsNamed(t *testing.T) {
	c := newCluster(t, "etcd", false)
	c.learns[2], c.keys[2]["b"] = 1, "other"
	expect(t, c.address(), 0, "; the learner n3;")
	expect(t, c.address(), 0, "include only 2 voters, so no further one may fail")
	expect(t, c.address()+","+c.host(2), 1, "n3 differs from n1 and n2")
	c.servers[2].Close()
	expect(t, c.address(), 0, "the learner n3 does not answer")
	expect(t, c.address()+","+c.host(2), 4, "the learner n3 did not answer")
	c.learns[1] = 1
	expect(t, c.address(), 0, "the cluster has one voter")
}

const activePeers = "etcd_network_active_peers{Local=\"%d\",Remote=\"%d\"} %d\n"

// TestAMemberCountsOnlyIfItsPeersReachIt: all members answer, and name their leader n1.
func TestAMemberCountsOnlyIfItsPeersReachIt(t *testing.T) {
	c := newCluster(t, "etcd", false)
	expect(t, c.address(), 0, "1 may fail. That assumes that the followers reach each other")
	var inactive [][2]int
	c.intercept = func(n int, w http.ResponseWriter, r *http.Request) bool {
		for peer := 1; peer <= 3 && r.URL.Path == "/metrics"; peer++ {
			active := 1
			if slices.Contains(inactive, [2]int{n + 1, peer}) {
				active = 0
			}
			fmt.Fprintf(w, activePeers, n+1, peer, active)
		}
		return false
	}
	expect(t, c.address(), 0, "The cluster works. Of 3 voters, 1 may fail. member")
	inactive = [][2]int{{2, 3}, {3, 2}}
	expect(t, c.address(), 0, "n2 has no working link to n3. The cluster is degraded. Of 3 voters, no further one may fail")
	inactive = [][2]int{{1, 3}, {2, 3}}
	expect(t, c.address(), 0, "degraded: n3 has no working link to n1 and n2")
}

func TestTheOthersAreReadOnceIfAVoterIsDown(t *testing.T) {
	c, hashes, active := newCluster(t, "etcd", false), 0, 0
	c.servers[2].Close()
	c.intercept = func(_ int, w http.ResponseWriter, r *http.Request) bool {
		hashes += strings.Count(r.URL.Path, "HashKV")
		if r.URL.Path == "/metrics" {
			fmt.Fprintf(w, activePeers+activePeers, 1, 2, 1, 1, 3, active)
		}
		return false
	}
	expect(t, c.address(), 4, "degraded: n3 is away")
	require.Equal(t, 2, hashes)
	active = 1
	expect(t, c.address(), 4, "The cluster works. Of 3 voters, 1 may fail")
}

// TestAnElectionOfNATSIsNoOutage: the first four answers of each server name no leader.
func TestAnElectionOfNATSIsNoOutage(t *testing.T) {
	c, answers := newCluster(t, "nats", false), 0
	c.intercept = func(n int, w http.ResponseWriter, r *http.Request) bool {
		if answers += strings.Count(r.URL.Path, "jsz"); r.URL.Path != "/jsz" || answers > 12 {
			return false
		}
		answer := httptest.NewRecorder()
		c.answer(n, answer, r)
		fmt.Fprint(w, strings.ReplaceAll(answer.Body.String(), `"leader":"n1"`, `"leader":""`))
		return true
	}
	expect(t, c.address(), 0, "The cluster works")
	require.Equal(t, 15, answers)
}

func TestNoLoginIsTriedWithoutALeader(t *testing.T) {
	c := newCluster(t, "etcd", false)
	t.Setenv("ETCDCTL_USER", "root:"+secret)
	c.leader = 0
	c.servers[1].Close()
	c.servers[2].Close()
	c.intercept = func(_ int, _ http.ResponseWriter, r *http.Request) bool {
		require.NotContains(t, r.URL.Path, "Auth")
		return false
	}
	expect(t, c.address(), 4, "Only 1 of 3 voters can take part, which is no majority")
	expect(t, c.address(), 4, "find out what keeps n2 and n3 out. Writes resume once either one is back")
}

func TestOneServerTellsOfTheOthers(t *testing.T) {
	c := newCluster(t, "consul", false)
	third := object{"ID": "n3", "Healthy": true}
	c.intercept = func(_ int, w http.ResponseWriter, r *http.Request) bool {
		if !strings.HasSuffix(r.URL.Path, "autopilot/health") {
			return false
		}
		w.WriteHeader(http.StatusTooManyRequests)
		_ = json.NewEncoder(w).Encode(object{"Servers": []object{{"ID": "n1", "Healthy": true}, third}})
		return true
	}
	address := "consul://" + c.host(1)
	expect(t, address, 4, "The cluster works. Of 3 voters, 1 may fail")
	third["Healthy"] = false
	expect(t, address, 4, "degraded: n3 is away")
	c.rewrite(1, "Follower", "Candidate") // it alone may be cut off
	expect(t, address, 4, "The health of the cluster is unknown")
}

func TestKeepingAgainDestroysNothing(t *testing.T) {
	c, folder := newCluster(t, "consul", false), t.TempDir()
	c.keys[1]["lost"] = "1"
	expect(t, c.address()+"?keep="+folder, 1, "n2 differs")
	delete(c.keys[1], "lost")
	expect(t, c.address()+"?keep="+folder, 0, "consul-answers-2.json")
	expect(t, filepath.Join(folder, "consul-answers.json"), 1, "n2 differs")
}

// certify gives a server a certificate that signs itself, and returns that in PEM.
func certify(t *testing.T, s *httptest.Server, name string, addresses ...net.IP) []byte {
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	require.NoError(t, err)
	template := &x509.Certificate{DNSNames: []string{name}, IPAddresses: addresses, NotAfter: time.Now().Add(time.Hour)}
	signed, err := x509.CreateCertificate(rand.Reader, template, template, key.Public(), key)
	require.NoError(t, err)
	s.TLS.Certificates = []tls.Certificate{{Certificate: [][]byte{signed}, PrivateKey: key}}
	return pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: signed})
}

func TestTheProductsOwnCertificates(t *testing.T) {
	const server = "server.global.nomad"
	for third, code := range map[string]int{server: 0, "client.global.nomad": 4} {
		c, ca := newCluster(t, "nomad", true), filepath.Join(t.TempDir(), "ca.pem")
		all := [][]byte{certify(t, c.servers[0], server, net.IPv4(127, 0, 0, 1)), certify(t, c.servers[1], server), certify(t, c.servers[2], third)}
		require.NoError(t, os.WriteFile(ca, bytes.Join(all, nil), 0o600))
		t.Setenv("NOMAD_CACERT", ca)
		expect(t, c.address(), code, "agree")
		expect(t, "nomad://"+c.host(1), 3, "set NOMAD_TLS_SERVER_NAME")
	}
}
