package natsserver

import (
	"os"
	"path/filepath"
	"slices"
	"testing"

	"github.com/nats-io/nats-server/v2/server"

	"tavolo/pkg/bus"
)

func TestOlderConfigurationGetsNewGrants(t *testing.T) {
	user := func(name string) *server.User {
		return &server.User{
			Username: name, Permissions: &server.Permissions{Publish: &server.SubjectPermission{Allow: []string{"old"}}},
		}
	}
	gateway, stranger := user(bus.Gateway), user("stranger")
	addNewGrants([]*server.User{gateway, stranger})

	grant, _ := bus.GrantOf(bus.Gateway)
	want := slices.Compact(slices.Sorted(slices.Values(append([]string{"old"}, grant.Publish...))))
	if got := gateway.Permissions.Publish.Allow; !slices.Equal(got, want) {
		t.Errorf("the gateway may publish to %v, want %v", got, want)
	}
	if got := stranger.Permissions.Publish.Allow; len(got) != 1 {
		t.Errorf("another user may publish to %v, want only the old subject", got)
	}
}

func TestRun_ListensOnLoopbackOutsideCluster(t *testing.T) {
	for _, test := range []struct{ name, config, want string }{
		{"no address", "", "127.0.0.1"},
		{"only a port", "port: 4333", "127.0.0.1"},
		{"an address", `listen: "0.0.0.0:4222"`, "0.0.0.0"},
		{"a cluster keeps the default of NATS", "cluster { name: c, port: 6222 }", ""},
	} {
		t.Run(test.name, func(t *testing.T) {
			file := filepath.Join(t.TempDir(), "nats-server.conf")
			if err := os.WriteFile(file, []byte("max_payload: 1024\n"+test.config), 0o600); err != nil {
				t.Fatal(err)
			}

			opts, err := readServerOptions(file)
			if err != nil {
				t.Fatal(err)
			}
			if opts.Host != test.want {
				t.Errorf("host = %q, want %q", opts.Host, test.want)
			}
		})
	}
}
