package disktest

import (
	"context"
	"fmt"
	"net/url"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"go.etcd.io/etcd/server/v3/embed"
	"go.etcd.io/etcd/server/v3/etcdserver"
)

// member starts a member of a cluster.
func member(t testing.TB, dir, name, cluster string, peer, client url.URL, change func(*embed.Config)) *embed.Etcd {
	c := embed.NewConfig()
	c.Name, c.Dir, c.InitialCluster = name, filepath.Join(dir, name), cluster
	c.ListenPeerUrls, c.AdvertisePeerUrls = []url.URL{peer}, []url.URL{peer}
	c.ListenClientUrls, c.AdvertiseClientUrls = []url.URL{client}, []url.URL{client}
	c.LogLevel = "fatal"
	c.UnsafeNoFsync = true
	c.TickMs, c.ElectionMs = 100, 1000
	if change != nil {
		change(c)
	}
	e, err := embed.StartEtcd(c)
	require.NoError(t, err)
	return e
}

// socket is a file in the working folder, as an address.
func socket(name string) url.URL {
	return url.URL{Scheme: "unix", Host: fmt.Sprintf("%s:%d", name, os.Getpid())}
}

// TestRealCluster stops a real etcd cluster and asks what to do with its disks. Then it does that with only one of them, and
// finds every key again.
func TestRealCluster(t *testing.T) {
	t.Chdir(t.TempDir()) // the sockets lie here
	dir := "data"
	var all []string
	for _, n := range []string{"n1", "n2", "n3"} {
		u := socket(n)
		all = append(all, n+"="+u.String())
	}
	cluster := strings.Join(all, ",")
	started := make(chan *embed.Etcd)
	for _, n := range []string{"n1", "n2", "n3"} {
		go func() { started <- member(t, dir, n, cluster, socket(n), socket(n+"c"), nil) }()
	}
	var members []*embed.Etcd
	for range 3 {
		members = append(members, <-started)
	}
	ctx, cancel := context.WithTimeout(context.Background(), 2*time.Minute)
	defer cancel()
	<-members[0].Server.ReadyNotify()
	for i := range 40 {
		_, err := members[0].Server.Put(ctx, &pb.PutRequest{Key: fmt.Appendf(nil, "key %02d", i), Value: []byte("x")})
		require.NoError(t, err)
	}
	for _, m := range members {
		m.Close()
	}

	out, code := compare(t, dir)
	require.Equal(t, 0, code, out)
	require.Contains(t, out, "Start n1, n2 and n3 again, unchanged: of what these disks hold, no committed entry is lost.")
	out, code = compare(t, filepath.Join(dir, "n2"))
	require.Equal(t, 4, code, out)
	require.Contains(t, out, "If you cannot get back the disk of n1 or n3, make the new cluster from n2.")

	alone := member(t, dir, "n2", cluster, socket("n2"), socket("n2c"), func(c *embed.Config) { c.ForceNewCluster = true })
	stop := sync.OnceFunc(alone.Close)
	defer stop()
	<-alone.Server.ReadyNotify()
	require.Equal(t, 40, keys(t, ctx, alone.Server))
	stop()

	// The old disks must not be started beside it.
	out, code = compare(t, dir)
	require.Equal(t, 1, code, out)
	require.Contains(t, out, "n2 was made a new cluster by force")
}

func keys(t testing.TB, ctx context.Context, s *etcdserver.EtcdServer) int {
	found, err := s.Range(ctx, &pb.RangeRequest{Key: []byte("key"), RangeEnd: []byte("kez")})
	require.NoError(t, err)
	return int(found.Count)
}
