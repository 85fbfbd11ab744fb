package operations

import (
	"net/http"
	"os"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"google.golang.org/protobuf/encoding/protojson"

	apiv1 "tavolo/proto/tavolo/api/v1"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	"tavolo/services/tavolo/terminal"
	. "tavolo/tests/systemtest"
)

// writing is a note, an agreement and an account, all of which Tavolo has confirmed.
type writing struct {
	note, agreement, agreementID, name string
	phone                              *http.Client
}

func (s *site) write(when string) writing {
	s.t.Helper()
	w := writing{
		note: "Appunto " + when, agreement: "Accordo " + when, agreementID: LifeSession + ":" + when,
		name: "Ospite " + strings.ToUpper(when), phone: NewPhone(),
	}

	operator, item, invitation := s.operator(nil), Orari+":punto", &apiv1.InvitationMade{}
	s.mustCall(operator, &apiv1.InviteRequest{Workspace: DSM, Initiative: Orari}, invitation)
	s.mustCall(w.phone, &apiv1.EnterRequest{
		Secret: invitation.Secret, Name: w.name, Constituency: "user", Id: NewID(),
	}, &apiv1.MeView{})
	s.mustCall(operator, &commandv1.TakeNotes{
		Workspace: DSM, Session: LifeSession, Item: item,
		Edits: []*commandv1.ParagraphEdit{{Paragraph: NewID(), Text: ClearText(w.note)}},
	}, &commandv1.Receipt{})
	s.mustCall(operator, &commandv1.RecordAgreement{
		Workspace: DSM, Decision: w.agreementID, Item: item, Wording: ClearText(w.agreement),
		LastWord: eventv1.LastWord_LAST_WORD_GROUP,
	}, &commandv1.Receipt{})
	return w
}

// expectReadable reads a writing back as text. The agreement must be in the record even if its wording is lost.
func (s *site) expectReadable(w writing, want bool) {
	s.t.Helper()
	room, notes, me := &apiv1.SessionView{}, &apiv1.NotesView{}, &apiv1.MeView{}
	s.until("the meeting has "+w.agreementID, time.Minute, func() bool {
		s.mustCall(s.operator(nil), &apiv1.GetSessionRequest{Workspace: DSM, Session: LifeSession}, room)
		return strings.Contains(protojson.Format(room), w.agreementID)
	})
	s.mustCall(s.operator(nil), &apiv1.GetNotesRequest{Workspace: DSM, Session: LifeSession}, notes)
	s.mustCall(w.phone, &apiv1.GetMeRequest{}, me)

	shown := protojson.Format(room) + protojson.Format(notes)
	for _, text := range []string{w.note, w.agreement} {
		if strings.Contains(shown, text) != want {
			s.t.Errorf("%q is readable: %t, want %t", text, !want, want)
		}
	}
	if want && me.Name != w.name || !want && me.Name != "" {
		s.t.Errorf("the phone of %q is signed in as %q", w.name, me.Name)
	}
}

// The standby is away, the leader's disk is lost for good, and the standby returns. What was written meanwhile has lost
// its keys. Tavolo goes on only after the operator has accepted that, and then shows nothing in its place.
func TestTwoFaultsInARowAskBeforeLoss(t *testing.T) {
	if !*allMachineFaults {
		t.Skip("runs with -machines")
	}

	s := startSite(t, Program(t).Path)
	leader, standby := s.leader(), s.standby()
	voting := s.openVote(phonesUsual)
	s.mustCall(s.operator(nil), &commandv1.SeatParticipants{
		Workspace: DSM, Session: LifeSession, Seats: []*eventv1.ParticipantSeated{{Participant: voting.voters[0].pseudonym}},
	}, &commandv1.Receipt{})
	before := s.write("prima")

	standby.end(syscall.SIGKILL)
	alone := s.write("durante")
	s.expectReadable(alone, true)
	ExpectTexts(t, "/status without a standby", s.status(leader), standbyAwayText, "depend on one disk")
	secretID := voting.secretIDs[0]
	for _, p := range voting.voters {
		voting.castSecret(p, secretID)
	}

	leader.end(syscall.SIGKILL)
	for _, lost := range []*unit{leader.nats, leader.front, leader.single} {
		if err := os.RemoveAll(lost.data); err != nil {
			t.Fatal(err)
		}
	}

	standby.services[natsService].start()
	standby.services[frontService].start()
	standby.single.start().await("this replica is incomplete").stop()
	refused := standby.single.start("--standby-take-over").await("folder/keys-older")
	<-refused.ended
	ExpectTexts(t, "the refused start", refused.output.String(), "while it was away", "tavolo accept-loss")
	standby.expect(terminal.ExitRefused, "asks a question", "accept-loss")

	standby.single.start("--standby-take-over", "--accept-lost-keys").await("now the leader")
	s.expectReadable(before, true)
	s.expectReadable(alone, false)
	s.expectReadable(s.write("dopo"), true)
	voting.expectWholeCount(secretID)
}

// expectWholeCount closes a secret vote, and compares its totals with what the phones know.
func (v *vote) expectWholeCount(decision string) {
	s, closed, room := v.site, &commandv1.Receipt{}, &apiv1.SessionView{}
	s.mustCall(s.operator(nil), &commandv1.CloseVoting{Workspace: DSM, Decision: decision}, closed)
	s.mustCall(s.operator(nil), &apiv1.GetSessionRequest{
		Workspace: DSM, Session: LifeSession, AtLeastSequence: closed.Sequence,
	}, room)

	decisions := room.Items[0].Decisions
	v.expectTally(decisions[slices.IndexFunc(decisions, func(d *apiv1.DecisionView) bool { return d.Id == decision })])
}
