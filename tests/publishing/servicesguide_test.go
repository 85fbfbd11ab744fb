package publishing

import (
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"tavolo/pkg/testkit/testport"
	. "tavolo/tests/systemtest"
)

func TestServicesGuide_RunsAlsoAfterARestart(t *testing.T) {
	t.Parallel()

	dir := t.TempDir()
	server := &outsideTestServer{T: t, dir: dir, nats: testport.Address(t), running: map[string]*exec.Cmd{}}
	server.readers, server.Options.Dir = server.nats, filepath.Join(dir, "tavolo-gateway")

	natsFlag, secretsFlag := "--nats nats://"+server.nats, "--nats-secrets "+dir+"/secrets.yaml"
	onThisMachine := strings.NewReplacer(
		"/etc/tavolo", dir, "/var/lib", dir, "127.0.0.1:4222", server.nats,
		"--nats …", natsFlag, "--nats URL", natsFlag, "--nats-secrets …", secretsFlag, "--nats-secrets FILE", secretsFlag,
		"--to …", "--to "+t.TempDir(), "--keys-to …", "--keys-to "+t.TempDir(), `\`, "",
	)
	words := func(start string) []string {
		return strings.Fields(onThisMachine.Replace(guideLine(t, "services.md", start)))
	}

	processes := []string{"people", "ledger", "gateway"}
	start := func() {
		server.startNATS()
		for _, name := range processes {
			flags := words("tavolo serve --services " + name)[2:]
			server.running[name], server.URL = Serve(t, append(flags, "--listen", "127.0.0.1:0")...)
		}
	}
	importAndBackUp := func(day string) {
		file := filepath.Join(dir, day+".yaml")
		WriteFile(t, file, guideMinutes(t, march, day))
		server.importFile(file)
		RunProgram(t, append(words("tavolo backup")[1:], words("  --data ")...)...)
	}

	RunProgram(t, words("tavolo nats-config")[1:]...)
	start()
	importAndBackUp(march)

	server.kill(append(processes, "nats-server")...)
	start()
	importAndBackUp(april)
	ExpectTexts(t, "the roles", RunProgram(t, "roles", "--data", server.Options.Dir), march, april)
}
