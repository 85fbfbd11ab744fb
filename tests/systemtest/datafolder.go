package systemtest

import (
	"path/filepath"
	"testing"

	"go.yaml.in/yaml/v3"
	"google.golang.org/protobuf/proto"

	"tavolo/cmd/tavolo/datadir"
	"tavolo/cmd/tavolo/node"
	"tavolo/pkg/bus"
	"tavolo/pkg/bus/natsserver"
	"tavolo/pkg/storage/natsfiles"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// BackupFolders returns the paths of a data folder, of the two halves of its backup, and of its restored copy.
func BackupFolders(t *testing.T) (data, record, keys, restored string) {
	dir := t.TempDir()
	return dir + "/data", dir + "/record", dir + "/keys", dir + "/restored"
}

// WriteSecrets returns the passwords of a server's users, and a file secrets.yaml with them.
func WriteSecrets(t *testing.T, server *natsserver.Server) (secrets map[string]string, file string) {
	t.Helper()

	secrets = map[string]string{}
	for _, user := range bus.Services() {
		secrets[user] = server.Password(user)
	}

	text, err := yaml.Marshal(secrets)
	if err != nil {
		t.Fatal(err)
	}

	return secrets, WriteFile(t, filepath.Join(t.TempDir(), "secrets.yaml"), text)
}

// RestoreEntries returns the entries in which the record of a stopped Tavolo says that it continues from a copy.
func RestoreEntries(t *testing.T, data string) (entries []*eventv1.RestoreReported) {
	t.Helper()

	if _, err := natsfiles.Survey(filepath.Join(data, "log"), func(_ string, _ uint64, commit []byte) {
		c := &eventv1.Commit{}
		if err := proto.Unmarshal(commit, c); err != nil {
			t.Fatal(err)
		}
		for _, e := range c.Events {
			if r := e.GetRestoreReported(); r != nil {
				entries = append(entries, r)
			}
		}
	}); err != nil {
		t.Fatal(err)
	}

	return entries
}

func ReadTokenOrEmpty(data string) string {
	// on an error the token is empty, and the comparison fails
	token, _ := node.ReadToken(filepath.Join(data, datadir.OperatorTokenFile))
	return token
}
