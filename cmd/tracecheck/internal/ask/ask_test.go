package ask_test

import (
	"bytes"
	"crypto/tls"
	"encoding/pem"
	"io"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tracecheck/tracecheck/check"
	"github.com/tracecheck/tracecheck/cmd/tracecheck/internal/source"
	"github.com/tracecheck/tracecheck/report"
)

// checked returns the exit status for an argument, and what would be said.
func checked(t *testing.T, arg string) (code int, said string) {
	return checkedWith(t, arg, source.Settings{})
}

func checkedWith(t *testing.T, arg string, settings source.Settings) (code int, said string) {
	list, err := source.Resolve(t.Context(), []string{arg}, settings)
	if err != nil {
		return 3, err.Error()
	}
	batch, err := check.Gather(t.Context(), list.Sources, check.Options{})
	require.NoError(t, err)
	defer batch.Close()
	require.Len(t, batch.Jobs, 1)
	var text strings.Builder
	for results, err := range batch.Run(t.Context(), func(check.Pass) {}) {
		require.NoError(t, err)
		r := results[0].Report
		for _, f := range r.Findings {
			text.WriteString(f.Message + "\n")
		}
		require.NoError(t, report.Summary(&text, r, report.TextOptions{}))
		code = r.ExitCode()
	}
	return code, strings.Join(strings.Fields(text.String()), " ")
}

func expect(t *testing.T, arg string, code int, want string) {
	t.Helper()
	got, said := checked(t, arg)
	require.Equal(t, code, got, said)
	require.Contains(t, said, want)
	require.NotContains(t, said, secret)
}

func eachSystem(t *testing.T, secure bool, test func(*testing.T, *cluster)) {
	for _, scheme := range []string{"etcd", "consul", "nomad", "nats"} {
		t.Run(scheme, func(t *testing.T) { test(t, newCluster(t, scheme, secure)) })
	}
}

func TestMembersAgree(t *testing.T) {
	eachSystem(t, false, func(t *testing.T, c *cluster) { expect(t, c.address(), 0, "the answers of n1, n2 and n3 (n1 leads") })
}

func TestAPassSaysWhatWasNotAsked(t *testing.T) {
	eachSystem(t, false, func(t *testing.T, c *cluster) {
		code, said := checked(t, c.address())
		require.Zero(t, code, said)
		_, left, _ := strings.Cut(said, "not checked")
		require.Contains(t, left, map[string]string{"etcd": "passwords and leases", "consul": "ACLs", "nomad": "ACLs", "nats": "contents of messages"}[c.scheme])
	})
}

// TestAnAddressThatFailsInALaterRound: the first round has shown that the address is right, so it is no error of the user.
func TestAnAddressThatFailsInALaterRound(t *testing.T) {
	c := newCluster(t, "consul", false)
	lists, lastFailing := 0, 1+len(c.servers) // of members: one in the first round, and one for each host in the second
	c.intercept = func(_ int, w http.ResponseWriter, r *http.Request) bool {
		isList := strings.HasSuffix(r.URL.Path, "/configuration")
		if isList {
			lists++
		}
		fails := lists == 1 && r.URL.Path == "/v1/kv/" || isList && lists > 1 && lists <= lastFailing
		if fails {
			w.WriteHeader(http.StatusServiceUnavailable)
		}
		return fails
	}
	expect(t, c.address(), 0, "agree")
	lists, lastFailing = 0, 100
	expect(t, c.address(), 4, "the address has stopped answering")
}

func TestAnAddressThatStallsOnceIsAskedAgain(t *testing.T) {
	c := newCluster(t, "etcd", false)
	c.intercept = func(_ int, _ http.ResponseWriter, r *http.Request) bool {
		c.intercept = nil
		<-r.Context().Done()
		return true
	}
	expect(t, c.address(), 0, "agree")
}

// TestAMemberThatStallsOnceIsAskedAgain: the first host answers at once, and the second leaves its first request unanswered.
func TestAMemberThatStallsOnceIsAskedAgain(t *testing.T) {
	c, requests := newCluster(t, "nats", false), 0
	c.intercept = func(n int, _ http.ResponseWriter, r *http.Request) bool {
		if n != 1 {
			return false
		}
		if requests++; requests == 1 {
			<-r.Context().Done()
		}
		return requests == 1
	}
	expect(t, c.address(), 0, "the answers of n1, n2 and n3")
}

func TestKeptAnswersShowTheDifferenceAndNoSecret(t *testing.T) {
	eachSystem(t, false, func(t *testing.T, c *cluster) {
		t.Setenv("ETCDCTL_USER", "root:"+secret)
		t.Setenv("CONSUL_HTTP_TOKEN", secret)
		t.Setenv("NOMAD_TOKEN", secret)
		delete(c.keys[1], "a")
		folder := t.TempDir()
		expect(t, c.address()+"?keep="+folder, 1, "n2 differs from n1 and n3")
		expect(t, folder, 1, "n2 differs from n1 and n3")
		path := filepath.Join(folder, c.scheme+"-answers.json")
		kept, err := os.ReadFile(path)
		require.NoError(t, err)
		require.NotContains(t, string(kept), secret)
		if c.scheme == "consul" {
			survey, _, _ := bytes.Cut(kept, []byte("\n"))
			require.NoError(t, os.WriteFile(path, survey, 0o600))
			expect(t, folder, 3, "1 row should follow")
			require.NoError(t, os.WriteFile(path, bytes.ReplaceAll(kept, []byte(`answers":1`), []byte(`answers":2`)), 0o600))
			expect(t, folder, 3, "a later release")
		}
	})
}

func TestAMemberThatIsDownPreventsAPass(t *testing.T) {
	eachSystem(t, false, func(t *testing.T, c *cluster) {
		c.servers[2].Close()
		expect(t, c.address(), 4, "n3")
		c.servers[0].Close()
		c.servers[1].Close()
		expect(t, c.address(), 3, "refused")
	})
}

func TestFollowingOutlivesTheNamedMember(t *testing.T) {
	c := newCluster(t, "etcd", false)
	address, following := "etcd://"+c.host(2), source.Settings{Poll: &source.Poll{}}
	code, said := checkedWith(t, address, following)
	require.Equal(t, 0, code, said)
	c.servers[2].Close()
	expect(t, address, 3, "refused")
	for range 2 {
		_, said = checkedWith(t, address, following)
		require.Contains(t, said, "degraded: n3 ")
	}
}

func TestAServerThatAutopilotHasRemovedPreventsAPass(t *testing.T) {
	c := newCluster(t, "consul", false)
	c.intercept = func(_ int, w http.ResponseWriter, r *http.Request) bool {
		lists := strings.HasSuffix(r.URL.Path, "/configuration")
		if lists {
			_, _ = io.WriteString(w, `{"Servers":[{"ID":"n1","Node":"n1"},{"ID":"n2","Node":"n2"}]}`)
		}
		return lists
	}
	expect(t, c.address(), 4, "bootstrap_expect is 3")
}

func TestOneMemberCannotAnswerForAll(t *testing.T) {
	eachSystem(t, false, func(t *testing.T, c *cluster) {
		c.intercept = func(_ int, w http.ResponseWriter, r *http.Request) bool {
			c.answer(0, w, r)
			return true
		}
		expect(t, c.address(), 4, "n2")
	})
}

func TestARedirectIsNotFollowed(t *testing.T) {
	eachSystem(t, false, func(t *testing.T, c *cluster) {
		c.intercept = func(_ int, w http.ResponseWriter, r *http.Request) bool {
			http.Redirect(w, r, "/elsewhere", http.StatusTemporaryRedirect) // which the manual does not list
			return true
		}
		expect(t, c.address(), 3, "307")
	})
}

func TestTLSIsVerifiedAndNeverDropped(t *testing.T) {
	eachSystem(t, true, func(t *testing.T, c *cluster) {
		expect(t, c.address(), 3, "?tls=true")
		expect(t, c.address()+"?tls=true", 3, "certificate")
		ca := filepath.Join(t.TempDir(), "ca.pem")
		require.NoError(t, os.WriteFile(ca, pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: c.servers[0].Certificate().Raw}), 0o600))
		t.Setenv(map[string]string{"etcd": "ETCDCTL_CACERT", "consul": "CONSUL_CACERT", "nomad": "NOMAD_CACERT", "nats": "NATS_CA"}[c.scheme], ca)
		expect(t, c.address(), 0, "agree")
		c.servers[0].TLS.ClientAuth = tls.RequireAnyClientCert
		expect(t, c.scheme+"://"+c.host(0), 3, "it asks for a client's certificate")
		plain := newCluster(t, c.scheme, false)
		expect(t, plain.address()+"?ca="+ca, 3, plain.host(0))
		require.Zero(t, plain.asked)
	})
}

func TestLagIsNoDifference(t *testing.T) {
	c := newCluster(t, "consul", false)
	c.keys[1]["b"] = "old"
	c.intercept = func(n int, _ http.ResponseWriter, r *http.Request) bool {
		if n == 2 && r.URL.Query().Has("recurse") {
			c.keys[1]["b"] = "2"
		}
		return false
	}
	expect(t, c.address(), 0, "agree")
	c.intercept, c.keys[1]["b"], c.applied[1] = nil, "old", 4
	expect(t, c.address(), 4, "n2 is behind")
}

func TestWhatIsHiddenOrCutOffPreventsAPass(t *testing.T) {
	c := newCluster(t, "consul", false)
	t.Setenv("CONSUL_HTTP_TOKEN", secret)
	for _, test := range []struct {
		answer func(http.ResponseWriter)
		code   int
		want   string
	}{
		{func(w http.ResponseWriter) {
			w.Header().Set("X-Consul-Results-Filtered-By-ACLs", "true")
			_, _ = io.WriteString(w, "[]")
		}, 4, "the token may not read all keys"},
		{func(w http.ResponseWriter) { _, _ = io.WriteString(w, `[{"Key":"a"}`) }, 4, "n1 did not answer"},
		{func(w http.ResponseWriter) { http.Error(w, "no use for "+secret, http.StatusInternalServerError) }, 4, "no use for …"},
		{func(w http.ResponseWriter) { w.WriteHeader(http.StatusForbidden) }, 3, "CONSUL_HTTP_TOKEN"},
	} {
		for _, question := range []string{"keys", "recurse"} {
			c.intercept = func(_ int, w http.ResponseWriter, r *http.Request) bool {
				if r.URL.Query().Has(question) {
					test.answer(w)
				}
				return r.URL.Query().Has(question)
			}
			expect(t, c.address(), test.code, test.want)
		}
	}
}

func TestASecretInTheAddressIsRefused(t *testing.T) {
	c := newCluster(t, "consul", false)
	expect(t, "consul://root:"+secret+"@"+c.host(0), 3, "do not put")
	expect(t, c.address()+"?token="+secret, 3, "do not put")
	require.Zero(t, c.asked)
}

func TestEachMemberThatIsDownIsNamed(t *testing.T) {
	for _, scheme := range []string{"etcd", "consul", "nomad"} {
		c := newCluster(t, scheme, false)
		c.servers[1].Close()
		c.servers[2].Close()
		code, said := checked(t, c.address())
		require.Equal(t, 4, code, said)
		require.Contains(t, said, "n2 and n3 do not answer")
		require.NotContains(t, said, "timeout=5m")
	}
}
