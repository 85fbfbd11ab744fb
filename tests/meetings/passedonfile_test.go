package meetings

import (
	"net/http"
	"testing"

	apiv1 "tavolo/proto/tavolo/api/v1"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	. "tavolo/tests/systemtest"
)

func TestFileForAnotherServerLacksARefusedName(t *testing.T) {
	t.Parallel()

	e := openNotedMeeting(t)
	statement := &commandv1.Contribution{
		By: e.ids["Ada"], Kind: eventv1.ContributionKind_CONTRIBUTION_KIND_STATEMENT, Text: ClearText("Olga era ricoverata."),
	}
	e.send(e.devices["Marta"], &commandv1.RecordContributions{
		Workspace: DSM, Session: notedSession, Item: tripItem, Contributions: []*commandv1.Contribution{statement},
	}, &commandv1.CloseSession{Workspace: DSM, Session: notedSession})

	e.devices["Mino"].ExpectPage(notedFile+"json", nil, http.StatusOK, "era ricoverata.", "!Olga")
	e.devices["Marta"].ExpectPage(notedFile+"json?without_capacities", nil, http.StatusOK, "era ricoverata.", "!Olga", "!constituency")
}

func TestFileWithTwoSidesOfAVoterIsRefused(t *testing.T) {
	t.Parallel()

	e, id := openNotedMeeting(t), agreementID(0)
	marta := e.devices["Marta"]
	declare := func(side string) *commandv1.DeclareCapacity {
		return &commandv1.DeclareCapacity{
			Workspace: DSM, Initiative: Orari, Session: notedSession, Participant: e.ids["Ada"], Constituency: side,
		}
	}
	export := func(request *apiv1.ExportMinutesRequest) string {
		request.Workspace, request.Session, request.AtLeastSequence = DSM, notedSession, e.sequence
		return marta.Call(request, &apiv1.ExportMinutesResponse{})
	}

	e.send(e.devices["Ada"], declare("user"))
	e.send(marta, &commandv1.PoseDecision{Workspace: DSM, Decision: id, Item: tripItem, Question: ClearText("Andiamo al lago?")})
	e.holdVote(id, eventv1.Ratification_RATIFICATION_NONE, eventv1.Choice_CHOICE_FOR)
	ExpectCode(t, "the file with one side", export(&apiv1.ExportMinutesRequest{}), "")

	e.send(marta, &commandv1.CloseSession{Workspace: DSM, Session: notedSession}, &commandv1.ReopenSession{Workspace: DSM, Session: notedSession})
	e.send(e.devices["Ada"], declare("family"))
	ExpectCode(t, "the file with two", export(&apiv1.ExportMinutesRequest{}), "session/two-sides-in-file")
	ExpectCode(t, "the file without sides", export(&apiv1.ExportMinutesRequest{WithoutCapacities: true}), "")
	ExpectCode(t, "the file for a correction", export(&apiv1.ExportMinutesRequest{WithLaterChanges: true}), "")
}
