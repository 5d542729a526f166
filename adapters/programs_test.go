package adapters

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tracecheck/tracecheck/spec"
)

// TestPrograms has a line for each step in the life of a process.
func TestPrograms(t *testing.T) {
	shown := make(map[*trouble]bool)
	for line, want := range map[string]spec.Note{
		`2026-12-25 22:15:05.91 I | etcdmain: etcd Version: 3.4.23`:                     {Kind: spec.ProcessStarts, Text: "etcd"},
		`{"level":"info","msg":"Running: ","args":["etcd"]}`:                            {Kind: spec.ProcessStarts, Text: "etcd"},
		`{"msg":"starting an etcd server"}`:                                             {Kind: spec.ProcessStarts, Text: "etcd"},
		`{"msg":"received signal; shutting down","signal":"terminated"}`:                {Kind: spec.ShutsDown, Text: "terminated"},
		`N | pkg/osutil: received interrupt signal, shutting down...`:                   {Kind: spec.ShutsDown, Text: "interrupt"},
		`{"msg":"closing etcd server","name":"n1"}`:                                     {Kind: spec.ShutsDown},
		`10:00:00.1 C | etcdmain: member a1 has already been bootstrapped`:              {Kind: spec.StartsEmpty},
		`I | etcdserver: forcing restart of member a1 in cluster c1 at commit index 30`: {Kind: spec.Forced, Text: "--force-new-cluster"},
		`{"msg":"forcing restart member","commit-index":30}`:                            {Kind: spec.Forced, Text: "--force-new-cluster"},
		`E | etcdserver: the member has been permanently removed from the cluster`:      {Kind: spec.Removes},
		`I | etcdserver/membership: removed member a1 from cluster c1`:                  {Kind: spec.Removes, Other: "a1"},
		`{"msg":"removed member","removed-remote-peer-id":"a1"}`:                        {Kind: spec.Removes, Other: "a1"},
		`I | etcdserver/membership: added member a1 [http://a:2380] to cluster c1`:      {Kind: spec.Adds, Other: "a1"},
		`{"msg":"added member","added-peer-id":"a1"}`:                                   {Kind: spec.Adds, Other: "a1"},

		`==> Starting Consul agent...`:                                     {Kind: spec.ProcessStarts, Text: "Consul"},
		`==> Starting Nomad agent...`:                                      {Kind: spec.ProcessStarts, Text: "Nomad"},
		`==> Caught signal: terminated`:                                    {Kind: spec.ShutsDown, Text: "terminated"},
		`[INFO]  agent: Caught: signal=interrupt`:                          {Kind: spec.ShutsDown, Text: "interrupt"},
		`[INFO]  agent: Requesting shutdown`:                               {Kind: spec.ShutsDown},
		`[INFO]  nomad: found peers.json file, recovering Raft`:            {Kind: spec.Forced, Text: "peers.json"},
		`[INFO]  proxy environment: http_proxy="" https_proxy=""`:          {Kind: spec.ProcessStarts, Text: "Vault"},
		`==> Vault shutdown triggered`:                                     {Kind: spec.ShutsDown},
		`[INFO]  core: marked as sealed`:                                   {Kind: spec.ShutsDown, Text: "sealed"},
		`[INFO]  core: security barrier not initialized`:                   {Kind: spec.FindsNoData},
		`[INFO]  storage.raft: raft recovery initiated`:                    {Kind: spec.Forced, Text: "peers.json"},
		`[INFO]  raft: initial configuration: index=0 servers=[]`:          {Kind: spec.FindsNoData},
		`[INFO] raft: Initial configuration (index=0): []`:                 {Kind: spec.FindsNoData},
		`updating configuration: command=AddNonvoter server-id=n2 servers`: {Kind: spec.Adds, Other: "n2"},

		`updating configuration: command=RemoveServer server-id=c servers="[{Suffrage:Voter ID:a} {Suffrage:Nonvoter ID:d} {Suffrage:Voter ID:b}]"`: {
			Kind: spec.Removes, Other: "c", Of: 2,
		},
		`INFO Registered signal handlers for TERM, INT, HUP`: {Kind: spec.ProcessStarts, Text: "Kafka"},
		`INFO Terminating process due to signal SIGTERM`:     {Kind: spec.ShutsDown, Text: "SIGTERM"},

		`ERROR Encountered fatal fault: caught exception (org.apache.kafka.X)`: {Kind: spec.Dies, Text: "caught exception"},
		`ERROR Exiting Kafka due to fatal exception during startup.`:           {Kind: spec.Dies, Text: "fatal exception during startup"},
		`{"level":"fatal","msg":"discovery failed","error":"no peers"}`:        {Kind: spec.Dies, Text: "discovery failed: no peers"},
		`{"level":"panic","msg":"failed to save"}`:                             {Kind: spec.Dies, Text: "failed to save"},
		`10:00:00.1 C | etcdmain: cannot access data directory`:                {Kind: spec.Dies, Text: "cannot access data directory"},
		`Aug 12 04:18:55 cp2 rke2[51]: panic: nil map`:                         {Kind: spec.Dies, Text: "panic: nil map"},
		`fatal error: runtime: out of memory`:                                  {Kind: spec.Dies, Text: "fatal error: runtime: out of memory", Next: moreMemory},
		`==> Error starting agent: bind: address already in use`: {
			Kind: spec.Dies, Cause: spec.PortInUse, Text: "Error starting agent: bind: address already in use",
		},
		`Error initializing listener of type tcp`:          {Kind: spec.Dies, Text: "Error initializing listener of type tcp"},
		`Caused by: java.io.IOException: Invalid argument`: {Kind: spec.Because, Text: "IOException: Invalid argument", Within: 1e9},
		`java.lang.OutOfMemoryError: Java heap space`:      {Kind: spec.Because, Text: "OutOfMemoryError: Java heap space", Next: moreMemory, Within: 1e9},

		`[rqlited] 2026/01/02 10:00:00 received signal "terminated", shutting down`: {Kind: spec.ShutsDown, Text: "terminated"},
		`D | dragonboat: 10.0.0.1:63000 is stopping the nh stopper`:                 {Kind: spec.ShutsDown},
		`[rqlited] 2026/01/02 10:00:00 rqlite server stopped`:                       {Kind: spec.ShutsDown},
		`{"s":"W","msg":"Detected unclean shutdown - Lock file is not empty"}`:      {Kind: spec.FindsCrash},

		`ERROR Exiting Kafka due to fatal exception (kafka.Kafka$)`:                             {Kind: spec.Dies, Text: "fatal exception"},
		`ERROR Fatal error during KafkaServer startup. Prepare to shutdown`:                     {Kind: spec.Dies, Text: "Fatal error during KafkaServer startup"},
		`{"s":"F",  "msg":"Terminating.","attr":{"reason":"2: bad"}}`:                           {Kind: spec.Dies, Text: "Terminating: 2: bad"},
		`{"msg":"DBException in initAndListen, terminating","attr":{"error":"DBPathInUse: x"}}`: {Kind: spec.Dies, Text: "DBPathInUse: x", Next: otherProcess},
		`Error initializing core: permission denied`:                                            {Kind: spec.Dies, Text: "Error initializing core: permission denied", Next: checkOwner},
		`Error initializing storage of type raft: timeout`:                                      {Kind: spec.Dies, Text: "Error initializing storage of type raft: timeout"},
		`time="x" level=fatal msg="no \"token\""`:                                               {Kind: spec.Dies, Text: `no \"token\"`},
		`[7] 2026/01/02 10:00:00.1 [FTL] Can't start JetStream`:                                 {Kind: spec.Dies, Text: "Can't start JetStream"},
		`ERROR [main:QuorumPeerMain@101] - Invalid config, exiting abnormally`:                  {Kind: spec.Dies, Text: "Invalid config"},
		`ERROR Severe unrecoverable error, from thread : SyncThread:1`:                          {Kind: spec.Dies, Text: "Severe unrecoverable error"},
		`[error] <0.2.0> Error during startup: {error,timeout_waiting_for_tables}`:              {Kind: spec.Dies, Text: "Error during startup: {error,timeout_waiting_for_tables}", Next: startOthers},
		`panic: write /d/wal: no space left on device`:                                          {Kind: spec.Dies, Text: "panic: write /d/wal: no space left on device", Next: freeDisk},
	} {
		got, _ := FindTrouble([]byte(line))
		ReadCause([]byte(line), &got)
		require.Equal(t, want, got, line)
		shown[first([]byte(line))] = true
	}
	allShown(t, shown, 0, len(programs))
	allShown(t, shown, len(programs)+len(problems), len(fatalErrors))
}

// TestConnectionErrors: the error and its host are read from lines that no adapter knows, whichever runtime wrote them.
func TestConnectionErrors(t *testing.T) {
	for line, want := range map[string]spec.Note{
		`rpc failed: dial tcp 10.0.0.2:0->10.0.0.3:8300: connect: connection refused`: {Cause: spec.Refused, Text: "connection refused", Other: "10.0.0.3:8300"},
		`dial tcp: lookup n2.svc on 10.0.0.10:53: no such host`:                       {Cause: spec.UnknownHost, Text: "no such host", Other: "n2.svc"},
		`read tcp 10.0.0.1:4590->10.0.0.2:2380: i/o timeout`:                          {Cause: spec.TimedOut, Text: "i/o timeout", Other: "10.0.0.2:2380"},
		`java.net.UnknownHostException: coord-1.svc`:                                  {Cause: spec.UnknownHost, Text: "unknown host", Other: "coord-1.svc"},
		`java.net.ConnectException: Connection refused: zk-2/10.0.0.2:3888`:           {Cause: spec.Refused, Text: "connection refused", Other: "10.0.0.2:3888"},
		`W0101 replicator.cpp:397] Fail to connect 10.0.0.3:8100: No route to host`:   {Cause: spec.NoRoute, Text: "no route to host", Other: "10.0.0.3:8100"},
		`10:00:01 dial tcp6 [fd00::3]:2380: connect: no route to host`:                {Cause: spec.NoRoute, Text: "no route to host", Other: "[fd00::3]:2380"},
		`at 10:00:01 from a:80 {"target":"db-2:27017","errmsg":"Connection refused"}`: {Cause: spec.Refused, Text: "connection refused", Other: "db-2:27017"},
		`[error] <0.9.0> cannot connect: {error,econnrefused}`:                        {Cause: spec.Refused, Text: "connection refused"},
		`error="x509: certificate has expired or is not yet valid" peer=x`:            {Cause: spec.BadTLS, Text: "x509: certificate has expired or is not yet valid"},
	} {
		want.Kind = spec.Because
		if strings.HasPrefix(line, "java.") {
			want.Within = 1e9
		}
		got, _ := FindTrouble([]byte(line))
		ReadCause([]byte(line), &got)
		require.Equal(t, want, got, line)
	}
}

func FuzzFindTrouble(f *testing.F) {
	f.Add([]byte(`{"level":"fatal","msg":"x\"","error":"x509: dial tcp a:1: i/o timeout"}`))
	f.Add([]byte(`command=RemoveServer server-id=c servers=`))
	f.Fuzz(func(t *testing.T, line []byte) {
		n, found := FindTrouble(line)
		ReadCause(line, &n)
		require.Equal(t, found, n.Kind != spec.NoNote)
	})
}
