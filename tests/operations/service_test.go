package operations

import (
	"fmt"
	"net"
	"net/http"
	"net/http/httptest"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"tavolo/cmd/tavolo/datadir"
	"tavolo/cmd/tavolo/terminal"
	"tavolo/pkg/domain/decider"
	. "tavolo/tests/systemtest"
)

// systemd must not repeat a refused start every two seconds, but restart the service after a crash and while the NATS
// server is not there yet. A crash of a Go program also ends with status 2, unless GOTRACEBACK turns it into a signal.
func TestService_StaysOffAfterRefusedStart(t *testing.T) {
	t.Parallel()

	unit := ReadFile(t, "../../deploy/package/tavolo.service")

	preventRestart := regexp.MustCompile(`(?m)^RestartPreventExitStatus=(\d+)$`).FindSubmatch(unit)
	if preventRestart == nil || !strings.Contains(string(unit), "\nEnvironment=GOTRACEBACK=crash\n") {
		t.Fatalf("the service restarts after a refusal, or not after a crash:\n%s", unit)
	}

	data := filepath.Join(t.TempDir(), "data")
	WriteFile(t, filepath.Join(data, datadir.KeysFolder, datadir.SigningKeyFile), []byte("damaged"))

	status, printed := RunCommand(t, "serve", "--data", data, "--listen", "127.0.0.1:0")
	if fmt.Sprint(status) != string(preventRestart[1]) {
		t.Errorf("a refused start ends with %d, want %s: %s", status, preventRestart[1], printed)
	}
	if _, status := terminal.DescribeError(decider.Refuse("bus/sync-unknown")); fmt.Sprint(status) == string(preventRestart[1]) {
		t.Error("the service stays off when the NATS server starts later")
	}
}

// With Type=notify, `systemctl start` succeeds only after this message.
func TestService_ReportsReadyOnlyWhenItIs(t *testing.T) {
	t.Parallel()
	ExpectTexts(t, "the unit", string(ReadFile(t, "../../deploy/package/tavolo.service")), "\nType=notify\n")

	socket := "@tavolo-test-" + NewID()
	systemd, err := net.ListenPacket("unixgram", socket)
	if err != nil {
		t.Fatal(err)
	}
	defer systemd.Close()
	receive := func(within time.Duration) string {
		message := make([]byte, 64)
		_ = systemd.SetReadDeadline(time.Now().Add(within))
		n, _, _ := systemd.ReadFrom(message)
		return string(message[:n])
	}

	only := installOne(t, Program(t).Path)[0]
	only.settings = append(only.settings, "NOTIFY_SOCKET="+socket)
	only.front.start()
	ExpectCode(t, "the message to systemd", receive(TestTimeout), "READY=1")
	only.expect(0, "Ready", "healthy")

	only.front.stop()
	for _, command := range [][]string{{"healthy"}, {"invite", DSM}, {"user", DSM}} {
		only.expect(terminal.ExitFailed, "is not running on "+only.front.data, command...)
	}

	WriteFile(t, filepath.Join(only.front.data, datadir.KeysFolder, datadir.SigningKeyFile), []byte("damaged"))
	only.front.start().await("folder/signing-key-damaged").stop()
	ExpectCode(t, "the message after a refused start", receive(time.Millisecond), "")
}

func TestBackupUnit_IsConfinedLikeTheService(t *testing.T) {
	t.Parallel()

	backupUnit := string(ReadFile(t, "../../deploy/package/tavolo-backup.service"))
	confinement := regexp.MustCompile(`(?m)^(Protect|Private|Restrict|Lock|NoNew|LimitCORE)\w*=`)
	ExpectTexts(t, "the backup's unit", backupUnit,
		confinement.FindAllString(string(ReadFile(t, "../../deploy/package/tavolo.service")), -1)...)
}

// The operator gets the problems of the status page by e-mail, but not from a copy under another address.
func TestAlerts_AreHeldUntilMoveIsConfirmed(t *testing.T) {
	t.Parallel()

	in, mail := OpenInbox(t)
	only := installOne(t, Program(t).Path)[0]
	only.front.start().await(readyText).stop()

	proxy := httptest.NewServer(http.NotFoundHandler())
	defer proxy.Close()
	only.settings = append(only.settings, "TAVOLO_SMTP="+mail.Server, "TAVOLO_SMTP_FROM="+mail.From,
		"TAVOLO_ALERT_TO=tecnico@example.org", "TAVOLO_PUBLIC_URL="+proxy.URL)
	only.front.start().await(readyText)
	only.expect(terminal.ExitFailed, "--confirm-address "+proxy.Listener.Addr().String(), "doctor")
	only.front.stop()

	only.front.start("--confirm-address", proxy.URL).await(readyText)
	ExpectTexts(t, "the first e-mail", in.Next(t), "the address was "+only.url(), "!--confirm-address")
	ExpectTexts(t, "the log", only.front.output.String(), "!WARN")
}
