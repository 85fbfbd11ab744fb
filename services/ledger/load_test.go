package ledger_test

import (
	"testing"

	"google.golang.org/protobuf/proto"

	"tavolo/pkg/domain/decider"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	"tavolo/services/ledger"
)

// A ledger whose fold still has the pause must not take the next pause for a repetition.
func TestTwoLedgersRecordEveryChange(t *testing.T) {
	t.Parallel()

	f := startTwoLedgers(t)
	f.openMeetings(1)

	for i := range 30 {
		for _, cmd := range []*commandv1.Command{
			newCommand(&commandv1.PauseSession{Workspace: "dsm", Session: "a:0"}),
			newCommand(&commandv1.ResumeSession{Workspace: "dsm", Session: "a:0"}),
		} {
			if receipt := f.mustSend(cmd); receipt.Commits != 1 {
				t.Fatalf("pause %d: a change was confirmed with %d commits, want 1", i, receipt.Commits)
			}
		}
	}
}

func sealedText(key byte) *commandv1.Text {
	return &commandv1.Text{Form: &commandv1.Text_Sealed{Sealed: &eventv1.Sealed{KeyId: []byte{key}}}}
}

func (f *fixture) sendTo(l *ledger.Ledger, bodies ...proto.Message) error {
	batch := &commandv1.CommandBatch{}
	for _, body := range bodies {
		cmd := newCommand(body)
		cmd.Actor = &eventv1.Actor{Capacity: eventv1.Capacity_CAPACITY_FACILITATOR}
		batch.Commands = append(batch.Commands, cmd)
	}
	_, err := l.Handle(f.t.Context(), batch)
	return err
}

func (f *fixture) mustSendTo(l *ledger.Ledger, bodies ...proto.Message) {
	f.t.Helper()
	if err := f.sendTo(l, bodies...); err != nil {
		f.t.Fatal(err)
	}
}

func seat(people ...string) *commandv1.SeatParticipants {
	seating := &commandv1.SeatParticipants{Workspace: "dsm", Session: "a:0"}
	for _, person := range people {
		seating.Seats = append(seating.Seats, &eventv1.ParticipantSeated{Participant: person})
	}
	return seating
}

// A correction without a trace would destroy the key of the words that were sent.
func TestRuleSeesLetterThatAnotherLedgerRecorded(t *testing.T) {
	t.Parallel()

	f := startTwoLedgers(t)
	f.openMeetings(1)
	request := &commandv1.RecordAgreement{
		Workspace: "dsm", Decision: "a:0:r", Item: "a:i", Wording: sealedText(1), LastWord: eventv1.LastWord_LAST_WORD_ADVICE,
	}
	agenda := &commandv1.SetAgenda{Workspace: "dsm", Session: "a:0", Items: []string{request.Item}}
	f.mustSendTo(f.ledger, agenda, seat("u1", "u2"))
	f.mustSendTo(f.second, request)
	f.mustSendTo(f.second, &commandv1.SendLetter{
		Workspace: "dsm", Initiative: "a", Letter: newID(), Requests: []string{request.Decision}, LinkHash: make([]byte, 32),
	})

	correction := proto.CloneOf(request)
	correction.Wording, correction.Corrects = sealedText(2), true
	f.mustSendTo(f.ledger, correction)

	var restatements []*eventv1.Restatement
	for _, recorded := range f.commits() {
		for _, event := range recorded.Commit.Events {
			if how := event.GetDecisionCorrected().GetRestatement(); how != nil {
				restatements = append(restatements, how)
			}
		}
	}
	if len(restatements) != 1 || restatements[0].WithoutTrace {
		t.Errorf("corrections = %v, want one that leaves a trace", restatements)
	}
}

func TestCommandsSeeGroupAsAnotherLedgerLeftIt(t *testing.T) {
	t.Parallel()

	f := startTwoLedgers(t)
	f.openMeetings(1)
	f.mustSendTo(f.ledger, seat("u1"))

	f.mustSendTo(f.second, &commandv1.EnrolParticipants{
		Workspace: "dsm", Initiative: "a", Enrolments: []*commandv1.Enrolment{{Participant: "u3", Constituency: "user"}},
	})
	if err := f.sendTo(f.ledger, seat("u2"), seat("u3")); err != nil {
		t.Errorf("a batch that seats the newcomer = %v, want it accepted", err)
	}

	f.mustSendTo(f.second, &commandv1.CloseSession{Workspace: "dsm", Session: "a:0"})
	f.mustSendTo(f.second, &commandv1.EndInitiative{Workspace: "dsm", Initiative: "a", Reason: sealedText(1)})
	err := f.sendTo(f.ledger, &commandv1.ProposeItem{Workspace: "dsm", Item: "a:late", Title: sealedText(2)})
	if decider.CodeOf(err) != "initiative/ended" {
		t.Errorf("a proposal after the group's end = %v, want initiative/ended", err)
	}
}
