package bugs

import (
	"errors"
	"fmt"
	"maps"
	"net/http"
	"net/http/httputil"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"

	"go.etcd.io/bbolt"

	"github.com/tracecheck/tracecheck/internal/dev/lab"
)

// A proxy stands before the members, with a port of its own on each one's host. It records the requests.
type proxy struct {
	sync.Mutex
	only     int             // the member that gets all requests; 0 if each gets its own
	requests map[string]bool // such as "GET /varz"
}

// proxyOffset is added to the port of a system.
const proxyOffset = 10_000

func (r *run) startProxy() *proxy {
	p, port := &proxy{requests: map[string]bool{}}, ports[r.System.Name]
	incoming, grpc := &http.Protocols{}, &http.Protocols{}
	incoming.SetHTTP1(true)
	incoming.SetUnencryptedHTTP2(true)
	grpc.SetUnencryptedHTTP2(true)
	outgoing := sameProtocol{1: {DialContext: r.DialContext}, 2: {DialContext: r.DialContext, Protocols: grpc}}
	for _, n := range r.Members() {
		listener, err := r.Listen(address(n, port+proxyOffset))
		r.must(err)
		server := &http.Server{Protocols: incoming, Handler: &httputil.ReverseProxy{
			Transport: outgoing,
			Rewrite: func(q *httputil.ProxyRequest) {
				q.Out.URL.Scheme, q.Out.URL.Host = "http", address(p.route(q.In, n), port)
			},
		}}
		go func() { _ = server.Serve(listener) }() // until it is closed
		r.t.Cleanup(func() { _ = server.Close() })
	}
	return p
}

// sameProtocol passes a request on with the major version of HTTP in which it has come.
type sameProtocol map[int]*http.Transport

func (s sameProtocol) RoundTrip(q *http.Request) (*http.Response, error) {
	return s[q.ProtoMajor].RoundTrip(q)
}

// route returns the member for a request that has come to the host of server n.
func (p *proxy) route(q *http.Request, n int) int {
	p.Lock()
	defer p.Unlock()
	path := q.URL.Path
	if prefix, ofKeys := strings.CutPrefix(path, "/v1/kv/"); ofKeys && prefix != "" {
		path = "/v1/kv/PREFIX"
	}
	p.requests[q.Method+" "+path] = true
	if p.only != 0 {
		return p.only
	}
	return n
}

func (p *proxy) sendAllTo(n int) {
	p.Lock()
	defer p.Unlock()
	p.only = n
}

// wantDocumented fails the test for each request that docs/ask.md does not list for the system, and unless one of them is need.
func (p *proxy) wantDocumented(t *testing.T, system, need string) {
	manual, err := os.ReadFile("../../../../docs/ask.md")
	if err != nil {
		t.Fatal(err)
	}
	p.Lock()
	defer p.Unlock()
	t.Log(slices.Sorted(maps.Keys(p.requests)))
	if !p.requests[need] {
		t.Errorf("the proxy has not seen %s", need)
	}
	for request := range p.requests {
		lists := func(row string) bool {
			return strings.HasPrefix(strings.ToLower(row), "| "+system+" |") && strings.Contains(row, "`"+request+"`")
		}
		if !slices.ContainsFunc(strings.Split(string(manual), "\n"), lists) {
			t.Errorf("docs/ask.md does not list %s", request)
		}
	}
}

// eachAskable runs a test for each system.
func eachAskable(t *testing.T, test func(*testing.T, *lab.System)) {
	if *again != "" {
		t.Skip("it plays no bug")
	}
	for _, release := range askable {
		t.Run(release.String(), func(t *testing.T) {
			t.Parallel()
			test(t, release)
		})
	}
}

// startWithData starts a cluster that holds a few writes.
func (r *run) startWithData() {
	if r.System.Name == "nats" {
		r.add(r.startNATS(object{}), 1, 3)
		return
	}
	r.Start(r.Members()...)
	r.Settle()
}

// withFlags returns a [lab.Options.Adjust] that adds flags. They replace earlier ones of the same name.
func withFlags(flags func(n int) []string) func(int, *exec.Cmd) error {
	return func(n int, cmd *exec.Cmd) error {
		cmd.Args = append(cmd.Args, flags(n)...)
		return nil
	}
}

// advertiseProxy has the members of etcd name the proxy as their address for clients.
var advertiseProxy = withFlags(func(n int) []string {
	return []string{"--advertise-client-urls=http://" + address(n, 2379+proxyOffset)}
})

// TestAskThroughProxy asks a healthy cluster, then one in which a member answers for all, and then one with a member down.
func TestAskThroughProxy(t *testing.T) {
	readsData := map[string]string{
		"etcd": "POST /etcdserverpb.Maintenance/HashKV", "consul": "GET /v1/kv/", "nomad": "GET /v1/vars", "nats": "GET /jsz",
	}
	eachAskable(t, func(t *testing.T, release *lab.System) {
		r := prepare(t, filepath.Join("proxy", release.String()), lab.Options{System: release})
		if release.Name == "etcd" {
			r.Adjust = advertiseProxy
		}
		r.startWithData()
		p, url := r.startProxy(), fmt.Sprint(r.url(), ":", ports[release.Name]+proxyOffset)
		r.askAt(url).want(t, 0, r.allAnswer())
		p.sendAllTo(1)
		r.askAt(url).want(t, 4, "n2")
		p.sendAllTo(0)
		p.wantDocumented(t, release.Name, readsData[release.Name])
		r.Kill(3)
		r.askAt(r.url()).want(t, 4, "n3")
		r.Kill(1)
		r.askAt(r.url()).want(t, 3, "connection refused")
	})
}

// TestAskConsulInPages: more keys than fit into one page are each read once, whatever their names.
func TestAskConsulInPages(t *testing.T) {
	if *again != "" {
		t.Skip("it plays no bug")
	}
	r := prepare(t, "pages", lab.Options{System: lab.Consul})
	r.startWithData()
	p, url := r.startProxy(), fmt.Sprint(r.url(), ":", 8500+proxyOffset)
	rows := func() (count int) {
		a := r.askAt(url)
		a.want(t, 0, r.allAnswer())
		_, figure, _ := strings.Cut(strings.Join(strings.Fields(a.text), " "), "members agree (")
		r.must(errorOf(fmt.Sscan(strings.ReplaceAll(figure, ",", ""), &count)))
		return count
	}
	keys := []string{"a", "a/", "a/?", "a/#", "a/ä", "a/ö", "a/x y", "b//", "b/../c", "b/%41", "b/ "}
	for i := range 10_001 {
		keys = append(keys, fmt.Sprint("a/", i), fmt.Sprint("b/", i))
	}
	before := rows()
	r.loadConsul(len(keys), func(i int) string { return keys[i] })
	if read := rows() - before; read != len(keys) {
		t.Errorf("%d of %d keys were read", read, len(keys))
	}
	p.wantDocumented(t, "consul", "GET /v1/kv/PREFIX")
}

// TestAskDamagedEtcd takes a row out of the database of a stopped member. Asking must name that key, user or role.
// It sends only documented requests, and leaves the revision as it is.
func TestAskDamagedEtcd(t *testing.T) {
	if *again != "" {
		t.Skip("it plays no bug")
	}
	for _, test := range []struct {
		bucket, request, want string
	}{
		{"key", "POST /etcdserverpb.KV/Range", "n2 differs from n1 and n3: it lacks 1 key (" + pods + "1)"},
		{"authRoles", "POST /etcdserverpb.Auth/RoleGet", "n2 differs from n1 and n3: it lacks 1 role (app)"},
		{"authUsers", "POST /etcdserverpb.Auth/UserGet", "n2 differs from n1 and n3: it lacks 1 user (app)"},
	} {
		for _, release := range []*lab.System{lab.Etcd34, lab.Etcd36, lab.Etcd37} {
			t.Run(test.bucket+"/"+release.String(), func(t *testing.T) {
				t.Parallel()
				r := prepare(t, filepath.Join("damaged", test.bucket, release.String()), lab.Options{System: release, Adjust: advertiseProxy})
				e := r.startEtcd()
				e.addUser(1, "app")
				root := e.enableAuth(1)
				r.add(root, 2, 5)
				r.Stop(2)
				r.must(dropFirstRow(filepath.Join(r.Data(2), "member/snap/db"), test.bucket))
				root.restart(2)
				revision := func() int64 { return root.do(1, "kv/range", prefixed(pods)).Get("header.revision").Int() }
				p, before := r.startProxy(), revision()
				a := r.askAt(fmt.Sprint(r.url(), ":", 2379+proxyOffset), root.login()...)
				a.want(t, 1, test.want)
				p.wantDocumented(t, "etcd", test.request)
				if after := revision(); after != before {
					t.Errorf("the revision has gone from %d to %d", before, after)
				}
				r.Stop(r.Members()...)
				check(t, tracecheck(t), r.evidence, disks, r.Data(1), r.Data(2), r.Data(3)).want(t, 1, "n2 differs from n1 and n3")
			})
		}
	}
}

func dropFirstRow(file, bucket string) error {
	db, err := bbolt.Open(file, 0, nil)
	if err != nil {
		return err
	}
	return errors.Join(db.Update(func(tx *bbolt.Tx) error {
		rows := tx.Bucket([]byte(bucket)).Cursor()
		rows.First()
		return rows.Delete()
	}), db.Close())
}
