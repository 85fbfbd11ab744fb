package operations

import (
	"net"
	"net/http"
	"net/http/httptest"
	"regexp"
	"testing"
	"time"

	"tavolo/cmd/tavolo/monitor"
	"tavolo/cmd/tavolo/terminal"
	. "tavolo/tests/systemtest"
)

// The commands name no data folder and no server, as on a machine with the package.
func TestDoctor_FindsFaultsOfAnInstallation(t *testing.T) {
	t.Parallel()

	only := installOne(t, Program(t).Path)[0]
	only.expect(terminal.ExitFailed, "there is nothing in", "doctor")
	only.front.start("--demo").await(readyText)
	only.expect(0, "typed at "+only.url()+"/enter", "invite", DSM)
	only.expect(0, "Decisive", "roles")
	only.expect(0, "Ready", "healthy")
	findings := only.expect(0, only.url()+" reaches Tavolo", "doctor")
	if !regexp.MustCompile(`advice +There is no backup yet`).MatchString(findings) {
		t.Errorf("doctor printed:\n%s\nwant advice about the first backup", findings)
	}

	only.expect(0, "", "backup", "--to", t.TempDir(), "--keys-to", t.TempDir())
	only.front.stop()

	proxy := httptest.NewServer(http.NotFoundHandler())
	defer proxy.Close()
	mailServer, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer mailServer.Close()
	go func() {
		for conn, err := mailServer.Accept(); err == nil; conn, err = mailServer.Accept() {
			_, _ = conn.Write([]byte("554 no service\r\n"))
			_ = conn.Close()
		}
	}()

	only.front.start("--public-url", proxy.URL, "--confirm-address", proxy.URL,
		"--smtp", "smtp://"+mailServer.Addr().String(), "--smtp-from", "a@b.example")
	only.front.await(readyText).await("--remove-passkeys")
	ExpectTexts(t, "doctor", only.expect(terminal.ExitFailed, "Problems that need attention: 5", "doctor"),
		"the address was "+only.url(), "responds with 404", "554", "on the same disk as the data")

	only.front.stop()
	if err := monitor.LastServerRun.WriteTime(only.front.data, time.Now().AddDate(-1, 0, 0)); err != nil {
		t.Fatal(err)
	}
	ExpectTexts(t, "doctor", only.expect(terminal.ExitFailed, "journalctl", "doctor"), "--confirm-date")
}
