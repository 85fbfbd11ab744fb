package operations

import (
	"net/http"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	"tavolo/pkg/domain/italy"
	"tavolo/pkg/testkit/testclock"
	apiv1 "tavolo/proto/tavolo/api/v1"
	. "tavolo/tests/systemtest"
)

func (c *canary) startAt(moment time.Time) {
	c.t.Helper()
	c.cmd, c.base = Serve(c.t, append(c.args, ClockAt(moment), "--confirm-date", italy.Day(moment))...)
	c.operator = OperatorClient(c.t, c.data)
}

func (c *canary) restartAt(moment time.Time) {
	c.t.Helper()
	if err := c.cmd.Process.Signal(syscall.SIGTERM); err != nil {
		c.t.Fatal(err)
	}
	if err := c.cmd.Wait(); err != nil {
		c.t.Fatalf("the server ended with %v:\n%s", err, c.cmd.Stderr)
	}
	c.startAt(moment)
}

func (c *canary) askToBeForgotten(phone *http.Client) (due time.Time) {
	c.t.Helper()
	me := &apiv1.MeView{}
	c.mustCall(phone, &apiv1.AskToBeForgottenRequest{}, me)
	return me.ForgottenAt.AsTime()
}

// awaitErasureOf waits for the last step of an erasure, which deletes the account and with it the rights.
func (c *canary) awaitErasureOf(pseudonym string) {
	c.t.Helper()
	Until(c.t, "the person is erased", func() bool {
		group, grants := &apiv1.InitiativeView{}, &apiv1.ListGrantsResponse{}
		c.mustCall(c.operator, &apiv1.GetInitiativeRequest{Workspace: DSM, Initiative: Orari}, group)
		c.mustCall(c.operator, &apiv1.ListGrantsRequest{Workspace: DSM, Initiative: Orari}, grants)
		return FindParticipant(group, pseudonym).Forgotten && !strings.Contains(grants.String(), pseudonym)
	})
}

func (c *canary) me(phone *http.Client) *apiv1.MeView {
	c.t.Helper()
	me := &apiv1.MeView{}
	c.mustCall(phone, &apiv1.GetMeRequest{}, me)
	return me
}

func TestErasure_RunsSevenDaysAfterItsRequest(t *testing.T) {
	t.Parallel()

	const day = 24 * time.Hour
	for name, startAfterDue := range map[string]time.Duration{
		"the server runs at the due moment":   -3 * time.Second,
		"the server is off at the due moment": day,
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			requestedAt := testclock.Noon
			group := &canary{t: t, data: filepath.Join(t.TempDir(), "data")}
			_, mail := OpenInbox(t)
			group.args = []string{
				"--data", group.data, "--listen", "127.0.0.1:0", "--demo", "--smtp", mail.Server, "--smtp-from", mail.From,
			}

			// Olga asks two days earlier, so her erasure shows that the server has looked for due ones on day six.
			group.startAt(requestedAt.Add(-2 * day))
			group.fillEveryField()
			olga, olgaID := group.enter("Olga Anticipa")
			rita, _ := group.enter("Rita Ripensa")
			group.askToBeForgotten(olga)

			// Rita asks first, so without her cancellation she would be erased first.
			group.restartAt(requestedAt)
			group.askToBeForgotten(rita)
			due := group.askToBeForgotten(group.client)
			if wait := due.Sub(requestedAt); wait < 7*day || wait > 7*day+TestTimeout {
				t.Fatalf("the erasure is due after %v, want seven days", wait)
			}
			keys := group.countKeys(group.data)

			group.restartAt(requestedAt.Add(6 * day))
			group.awaitErasureOf(olgaID)
			if me := group.me(group.client); !me.ForgottenAt.AsTime().Equal(due) {
				t.Fatalf("on day six the person is %v, want her signed in, with an erasure due at %v", me, due)
			}
			ExpectTexts(t, "the responses on day six", group.allResponses(), group.planted[1:]...) // the first name was replaced
			if got := group.countKeys(group.data); got != keys || got == 0 {
				t.Errorf("on day six the person has %d keys, want all %d", got, keys)
			}
			group.mustCall(rita, &apiv1.StayRequest{}, &apiv1.MeView{})

			group.restartAt(due.Add(startAfterDue))
			group.awaitErasureOf(group.pseudonym)
			ExpectTexts(t, "the responses after the erasure", group.allResponses(), "!zzcanarino", "Rita Ripensa")
			group.searchFiles(group.data)
			if got := group.countKeys(group.data); got != 0 {
				t.Errorf("the erased person has %d keys, want 0", got)
			}
			if me := group.me(group.client); me.Account != "" {
				t.Errorf("the erased person is signed in as %v, want no account", me)
			}
			if me := group.me(rita); me.Account == "" || me.ForgottenAt != nil {
				t.Errorf("after her cancellation Rita is %v, want an account without a planned erasure", me)
			}
		})
	}
}
