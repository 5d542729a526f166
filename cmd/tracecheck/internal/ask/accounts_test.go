package ask_test

import (
	"net/http"
	"strconv"
	"strings"
	"testing"
)

func TestUsersAndRolesAreCompared(t *testing.T) {
	for _, test := range []struct {
		change func(users, roles map[string]string)
		code   int
		want   string
	}{
		{func(_, roles map[string]string) { roles["root"] = "as a later release shows it" }, 0, "and so do their users and roles"},
		{func(_, roles map[string]string) { delete(roles, "app") }, 1, "n2 differs from n1 and n3: it lacks 1 role (app)"},
		{func(users, _ map[string]string) { delete(users, "app") }, 1, "n2 differs from n1 and n3: it lacks 1 user (app)"},
		{func(_, roles map[string]string) { roles["app"] = secret }, 1, "1 role (app)"},
		{func(users, _ map[string]string) { users["app"] = "root" }, 1, "1 user (app)"},
	} {
		c, folder := newCluster(t, "etcd", false), t.TempDir()
		test.change(c.users[1], c.roles[1])
		expect(t, c.address()+"?keep="+folder, test.code, test.want)
		expect(t, folder, test.code, test.want)
	}
}

// TestARoleThatComesAndGoesIsNoDifference: by chance, the role is gone whenever n2 is asked.
func TestARoleThatComesAndGoesIsNoDifference(t *testing.T) {
	c := newCluster(t, "etcd", false)
	delete(c.roles[1], "app")
	c.intercept = func(_ int, _ http.ResponseWriter, r *http.Request) bool {
		if strings.HasSuffix(r.URL.Path, "/RoleList") {
			c.authRevision++
		}
		return false
	}
	expect(t, c.address(), 4, `different roles, such as "app"`)
}

func TestARoleThatKeepsChangingIsCounted(t *testing.T) {
	c := newCluster(t, "etcd", false)
	c.intercept = func(n int, _ http.ResponseWriter, _ *http.Request) bool {
		c.authRevision++
		c.roles[n]["app"] = strconv.Itoa(c.authRevision)
		return false
	}
	expect(t, c.address(), 0, "1 row that changed while the members were read")
}

func TestWithoutItsOwnAuthRevisionNoMemberIsAccused(t *testing.T) {
	c := newCluster(t, "etcd", false)
	c.intercept = func(_ int, w http.ResponseWriter, r *http.Request) bool {
		if r.URL.Path == "/metrics" {
			c.answer(0, w, r)
		}
		return r.URL.Path == "/metrics"
	}
	expect(t, c.address(), 0, "and so do their users and roles")
	delete(c.roles[1], "app")
	expect(t, c.address(), 4, `different roles, such as "app"`)
}
