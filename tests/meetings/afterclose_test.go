package meetings

import (
	"net/http"
	"testing"

	"google.golang.org/protobuf/proto"

	"tavolo/pkg/domain/decider/decidertest"
	apiv1 "tavolo/proto/tavolo/api/v1"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	. "tavolo/tests/systemtest"
)

func TestReopeningHidesNoChangeOfAnOutcome(t *testing.T) {
	t.Parallel()

	for name, change := range map[string]func(*notedMeeting) proto.Message{
		"corrected": func(e *notedMeeting) proto.Message { return correcting(e.showOfHands("Restiamo qui.", "Ada")) },
		"taken back": func(*notedMeeting) proto.Message {
			return &commandv1.TakeBackOutcome{Workspace: DSM, Decision: agreementID(0)}
		},
		"struck": func(*notedMeeting) proto.Message {
			return &commandv1.StrikeDecision{Workspace: DSM, Decision: agreementID(0), Reason: ClearText("Sbagliata")}
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()

			e := openNotedMeeting(t)
			end := &commandv1.CloseSession{Workspace: DSM, Session: notedSession}
			e.send(e.devices["Marta"], e.showOfHands("Andiamo al lago.", "Ada"), end,
				&commandv1.ReopenSession{Workspace: DSM, Session: notedSession}, change(e), end)

			e.devices["Ada"].ExpectPage(notedMinutes+"?lang=it", nil, http.StatusOK, "dopo l&#39;incontro")
			changes := e.room(e.devices["Ada"]).LateChanges
			if len(changes) != 1 || changes[0].Before.GetWording() != "Andiamo al lago." {
				t.Errorf("late changes = %v, want one with the earlier wording", changes)
			}
		})
	}
}

func TestStruckVoteIsALateChange(t *testing.T) {
	t.Parallel()

	for name, isApproved := range map[string]bool{"draft minutes": false, "approved minutes": true} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()

			e, id := openNotedMeeting(t), agreementID(0)
			marta := e.devices["Marta"]
			e.send(marta, &commandv1.PoseDecision{Workspace: DSM, Decision: id, Item: tripItem, Question: ClearText("Andiamo al lago?")})
			e.holdVote(id, eventv1.Ratification_RATIFICATION_NONE, eventv1.Choice_CHOICE_FOR)
			e.send(marta, &commandv1.CloseSession{Workspace: DSM, Session: notedSession})
			if isApproved {
				e.openNextMeeting(0)
				e.send(marta, &commandv1.AdoptMinutes{
					Workspace: DSM, Session: notedSession, InSession: marchSession, Read: decidertest.LatestMinutes(),
				})
			}

			e.send(marta, &commandv1.StrikeDecision{Workspace: DSM, Decision: id, Reason: ClearText("Sbagliata")})
			changes := e.room(e.devices["Ada"]).LateChanges
			if len(changes) != 1 || changes[0].Kind != apiv1.LateChangeKind_LATE_CHANGE_KIND_OUTCOME_TAKEN_BACK {
				t.Errorf("late changes = %v, want that the outcome was taken back", changes)
			}
			e.devices["Ada"].ExpectPage(notedMinutes+"?lang=it", nil, http.StatusOK, "Un esito è stato tolto")
		})
	}
}
