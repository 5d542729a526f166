package bugs

import (
	"cmp"
	"errors"
	"fmt"
	"math/rand/v2"
	"os"
	"os/exec"
	"path/filepath"
	"testing"
	"time"

	"github.com/tidwall/gjson"

	"github.com/tracecheck/tracecheck/internal/dev/lab"
)

// A tenant fills the tables of Consul or Nomad, with a token that may do everything.
type tenant struct {
	*run
	token string
}

// TestHealthySnapshots fills the tables of Consul and Nomad, and restarts a server from its snapshot. The snapshots of the
// servers must agree, whether they were taken at one entry or between writes.
func TestHealthySnapshots(t *testing.T) {
	first := cmp.Or(*seed, 1+rand.Uint64N(1_000_000))
	for seed := first; seed < first+uint64(*runs); seed++ {
		system := []*lab.System{lab.Consul, lab.Nomad}[seed%2]
		name := fmt.Sprintf("%d-%s", seed, system)
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			folder := filepath.Join(*again, name)
			if *again == "" {
				r := prepare(t, name, lab.Options{System: system, Title: name, Poll: 5 * time.Second})
				playSnapshots(r, rand.New(rand.NewPCG(seed, 0)))
				folder = r.evidence
			}
			for _, kind := range []string{snapshots, copies} {
				if a := check(t, tracecheck(t), folder, kind, kind); a.exit != 0 {
					t.Errorf("the %s do not conform:\n%s", kind, a.text)
				}
			}
		})
	}
}

func playSnapshots(r *run, dice *rand.Rand) {
	login, write := consulLogins, tenant.writeConsul
	r.Flags = []string{"-hcl", "connect { enabled = true }"}
	if r.System == lab.Nomad {
		login, write = nomadLogins, tenant.writeNomad
		r.Flags, r.Adjust = nil, r.runTasksOnFirst
	}
	_, token, _ := login(r)
	u := tenant{r, token}
	if r.System == lab.Nomad {
		defer u.stopJobs()
	}
	for round, i := range dice.Perm(r.Servers) {
		n := i + 1
		write(u, round, dice)
		r.save(copies, lab.Name(n)+".snap", u.snapshot(n))
		if n > 1 && dice.IntN(3) > 0 {
			r.Kill(n)
			r.Start(n)
		}
	}
	write(u, r.Servers, dice)
	time.Sleep(5 * time.Second) // so that the snapshots mostly end at one entry
	for _, n := range r.Members() {
		r.save(snapshots, lab.Name(n)+".snap", u.snapshot(n))
	}
}

func (u tenant) put(path string, body any) gjson.Result {
	return u.doWith(u.token, "PUT", "/v1/"+path, body)
}

func (u tenant) snapshot(n int) (backup string) {
	path := map[string]string{"consul": "/v1/snapshot?stale", "nomad": "/v1/operator/snapshot?stale"}[u.System.Name]
	u.until("a snapshot", func() error {
		answer, err := request{method: "GET", address: address(n, ports[u.System.Name]), path: path, authorization: "Bearer " + u.token}.read(u.Cluster)
		backup = string(answer)
		return err
	})
	return backup
}

func (u tenant) writeConsul(round int, dice *rand.Rand) {
	name, service := fmt.Sprint("app", round), anyOf(dice, []string{"web", "db"})
	u.put("catalog/register", object{
		"Node": "host", "Address": "127.0.0.99", "NodeMeta": object{"rack": name},
		"Service": object{"ID": service, "Service": service, "Port": 80, "Tags": []string{name}, "Meta": object{"a": "1", "b": name}},
		"Check":   object{"CheckID": name, "Name": name, "ServiceID": service, "Status": anyOf(dice, []string{"passing", "warning"})},
	})
	u.put("agent/service/register", object{"Name": name, "Port": 81, "Check": object{"TTL": "2s"}, "Connect": object{"SidecarService": object{}}})
	u.put("config", object{"Kind": "service-defaults", "Name": service, "Protocol": anyOf(dice, []string{"http", "grpc"})})
	u.put("config", object{"Kind": "proxy-defaults", "Name": "global", "Config": object{"a": round, "b": "x", "c": 1.5}})
	session := u.put("session/create", object{"TTL": "10s", "Behavior": "delete"}).Get("ID").Str
	u.put("kv/lock/"+name+"?acquire="+session, "v")
	u.put("kv/"+name, dice.Int())
	u.doWith(u.token, "DELETE", fmt.Sprint("/v1/kv/app", round-1), nil)
	u.put("acl/role", object{"Name": name, "Policies": []object{{"Name": "few"}}})
	u.put("acl/token", object{"Roles": []object{{"Name": name}}, "ExpirationTTL": "1h"})
	u.doWith(u.token, "POST", "/v1/query", object{"Name": name, "Service": object{"Service": service}})
	u.doWith(u.token, "POST", "/v1/connect/intentions", object{"SourceName": name, "DestinationName": service, "Action": "allow"})
	u.doWith(u.token, "GET", "/v1/agent/connect/ca/leaf/"+name, nil)
}

// nomadClient takes only the fingerprints of its own host, and so asks no cloud for its metadata.
const nomadClient = `client {
  enabled = true
  network_interface = "lo"
  cpu_total_compute = 4000
  options = {
    "fingerprint.allowlist" = "arch,cpu,host,memory,network,nomad,signal,storage"
    "fingerprint.denylist" = "env_aws,env_gce,env_azure,env_digitalocean"
    "driver.allowlist" = "raw_exec"
  }
}
plugin "raw_exec" {
  config {
    enabled = true
  }
}
`

func (r *run) runTasksOnFirst(n int, cmd *exec.Cmd) error {
	if n != 1 {
		return nil
	}
	path := filepath.Join(r.Folder, "client.hcl")
	cmd.Args = append(cmd.Args, "-config", path)
	return os.WriteFile(path, []byte(nomadClient), 0o644)
}

func nomadJob(id, kind string, count, seconds int) object {
	task := object{
		"Name": "sleep", "Driver": "raw_exec", "Config": object{"command": "/bin/sleep", "args": []string{fmt.Sprint(seconds)}},
		"Resources": object{"CPU": 20, "MemoryMB": 20}, "LogConfig": object{"Disabled": true},
	}
	group := object{
		"Name": "group", "Count": count, "Tasks": []object{task}, "Scaling": object{"Min": 0, "Max": 5},
		"Networks": []object{{"DynamicPorts": []object{{"Label": "http"}}}},
		"Services": []object{{"Name": id, "Provider": "nomad", "PortLabel": "http"}},
	}
	if kind == "service" {
		group["Update"] = object{"Canary": 1, "AutoPromote": true, "MinHealthyTime": time.Second, "HealthCheck": "task_states"}
	}
	return object{"ID": id, "Type": kind, "TaskGroups": []object{group}}
}

func (u tenant) writeNomad(round int, dice *rand.Rand) {
	name := fmt.Sprint("app", round)
	nightly, blocked := nomadJob("nightly", "batch", 1, round), nomadJob("blocked", "service", 1+round, 1)
	nightly["Periodic"] = object{"Enabled": true, "SpecType": "cron", "Spec": "0 3 1 1 *"}
	blocked["Datacenters"] = []string{"elsewhere"}
	for _, job := range []object{nightly, blocked, nomadJob(name, "batch", 1, 1), nomadJob("web", "service", 1+dice.IntN(2), 300+round)} {
		u.put("jobs", object{"Job": job, "Submission": object{"Source": "{}", "Format": "json"}})
	}
	u.put("namespace/"+name, object{"Name": name})
	u.put("node/pool/"+name, object{"Name": name})
	u.put("var/settings", object{"Items": object{"v": name}})
	u.put("acl/role", object{"Name": name, "Policies": []object{{"Name": "few"}}})
	u.until("the deployment", func() error {
		latest := u.doWith(u.token, "GET", "/v1/job/web/deployment", nil)
		if latest.Get("Status").Str != "successful" || latest.Get("JobVersion").Int() != int64(round) {
			return errors.New(latest.Raw)
		}
		return nil
	})
	u.put("job/web/scale", object{"Target": object{"Group": "group"}, "Message": name})
	if path := anyOf(dice, []string{"", "job/nightly/periodic/force", "operator/keyring/rotate", "system/reconcile/summaries"}); path != "" {
		u.put(path, nil)
	}
}

// stopJobs ends the tasks, which would outlive their client.
func (u tenant) stopJobs() {
	u.doWith(u.token, "DELETE", "/v1/job/web", nil)
	u.until("the end of the tasks", func() error {
		if running := u.doWith(u.token, "GET", "/v1/allocations", nil).Get(`#(ClientStatus=="running").Name`); running.Exists() {
			return errors.New(running.Str + " runs")
		}
		return nil
	})
	u.put("client/gc", nil)
}
