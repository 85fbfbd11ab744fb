package meetings

import (
	"fmt"
	"net/http"
	"net/url"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"google.golang.org/protobuf/testing/protocmp"
	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/testkit/testclock"
	apiv1 "tavolo/proto/tavolo/api/v1"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	. "tavolo/tests/systemtest"
)

func (e *notedMeeting) exported(session string) string {
	return string(MustCallAs[apiv1.ExportMinutesResponse](e.devices["Marta"],
		&apiv1.ExportMinutesRequest{Workspace: DSM, Session: session}).File)
}

func (e *notedMeeting) importFile(name, file string) *commandv1.Receipt {
	e.t.Helper()
	return MustCallAs[commandv1.Receipt](e.devices["Marta"],
		&apiv1.ImportMinutesRequest{Name: name, File: []byte(file), Because: "Un refuso."})
}

// sidesAndRoles returns the seats of a meeting, and the roles in each of its decisions.
func (e *notedMeeting) sidesAndRoles(session string) map[string]string {
	marta, found := e.devices["Marta"], map[string]string{}
	for _, seat := range MustCallAs[apiv1.SessionView](marta, &apiv1.GetSessionRequest{Workspace: DSM, Session: session}).Seats {
		found["seats"] += fmt.Sprintln(seat.Participant, seat.Constituency, seat.EmployedByDepartment)
	}
	for _, decision := range MustCallAs[apiv1.ListRolesResponse](marta, &apiv1.ListRolesRequest{Workspace: DSM, Session: session}).Decisions {
		view := MustCallAs[apiv1.DecisionView](marta, &apiv1.GetDecisionRequest{Workspace: DSM, Decision: session + ":" + decision.Id})
		found[decision.Id] = fmt.Sprintln(decision.Matter, decision.Summary.Label, view.SmallCells)
		for _, role := range decision.Roles {
			found[decision.Id] += fmt.Sprintln(role.Who, role.Role, role.Reason, role.Flags)
		}
	}
	return found
}

// changeGroup changes the department's region, and the group's description and rule.
func (e *notedMeeting) changeGroup() {
	e.send(e.operator,
		&commandv1.DescribeWorkspace{Workspace: DSM, Name: ClearText("DSM"), Region: "Toscana"},
		&commandv1.DescribeInitiative{
			Workspace: DSM, Initiative: Orari, Title: ClearText("Consulta"), Scope: eventv1.Scope_SCOPE_STRATEGIC_PLANNING,
		},
		&commandv1.SetStandingRule{
			Workspace: DSM, Initiative: Orari, Rule: &eventv1.Rule{Method: eventv1.Method_METHOD_UNANIMITY},
			LastWord: eventv1.LastWord_LAST_WORD_ADVICE, Source: ClearText("Statuto"), Since: timestamppb.New(testclock.Now()),
		})
}

func becomesPeerSupporter(participant string) *commandv1.DeclareCapacity {
	return &commandv1.DeclareCapacity{
		Workspace: DSM, Initiative: Orari, Participant: participant, Constituency: "psw", EmployedByDepartment: true,
	}
}

func TestFileChangesOnlyWhatItChanges(t *testing.T) {
	t.Parallel()

	const session = Orari + ":vecchio"
	e := openNotedMeeting(t)
	e.send(e.operator, &apiv1.ImportMinutesRequest{Name: "vecchio.yaml", File: []byte(wrongYear)})
	for _, person := range e.operator.Initiative().Participants {
		e.ids[person.Name] = person.Participant
	}
	e.changeGroup()
	e.send(e.operator, becomesPeerSupporter(e.ids["Lia"]), becomesPeerSupporter(e.ids["Tea"]),
		&commandv1.EndMembership{Workspace: DSM, Initiative: Orari, Participant: e.ids["Ugo"], Reason: ClearText("Trasferito.")})

	today := func() []any {
		group := e.operator.Initiative()
		return []any{group.Initiative.Title, group.Initiative.Scope, group.Participants, group.StandingRules}
	}
	meeting, group := e.sidesAndRoles(session), today()
	compare := func(correction string) {
		t.Helper()
		if d := cmp.Diff(meeting, e.sidesAndRoles(session)); d != "" {
			t.Fatalf("the meeting after %s (-want +got):\n%s", correction, d)
		}
		if d := cmp.Diff(group, today(), protocmp.Transform()); d != "" {
			t.Fatalf("the group after %s (-want +got):\n%s", correction, d)
		}
	}

	e.importFile("vecchio.json", strings.Replace(e.exported(session), "Si cammina", "Si corre", 1))
	compare("a word")

	e.importFile("vecchio.json", strings.Replace(e.exported(session), `"d1"`, `"d2"`, 1))
	meeting["d2"] = meeting["d1"]
	delete(meeting, "d1")
	compare("a new decision")

	e.devices["Marta"].ExpectPage("/w/"+DSM+"/s/"+session+"/minutes/day",
		url.Values{"command": {NewID()}, "when": {"2025-03-05"}, "text": {"Era il 2025."}}, http.StatusOK, "2025")
	compare("the day")

	e.importFile("vecchio.json", strings.Replace(e.exported(session), `"user"`, `"family"`, 1))
	if meeting = e.sidesAndRoles(session); !strings.Contains(meeting["seats"], e.ids["Lia"]+" family") {
		t.Errorf("got the seats %s, want Lia as a family member", meeting["seats"])
	}
	compare("a side")
}

func TestExportOfHeldMeetingChangesNothing(t *testing.T) {
	t.Parallel()

	for name, usual := range map[string]struct {
		method   eventv1.Method
		lastWord eventv1.LastWord
	}{
		"talks until it agrees": {eventv1.Method_METHOD_AGREEMENT, eventv1.LastWord_LAST_WORD_GROUP},
		"votes and decides":     {eventv1.Method_METHOD_MAJORITY, eventv1.LastWord_LAST_WORD_GROUP},
		"talks and advises":     {eventv1.Method_METHOD_AGREEMENT, eventv1.LastWord_LAST_WORD_ADVICE},
		"votes and asks":        {eventv1.Method_METHOD_MAJORITY, eventv1.LastWord_LAST_WORD_MANAGEMENT},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()

			e := openNotedMeeting(t)
			marta, second := e.devices["Marta"], e.showOfHands("Si parte alle otto.")
			second.Decision, second.Hands = agreementID(1), nil
			e.send(e.operator, &commandv1.SetSmallCells{Workspace: DSM, Threshold: 7})
			e.operator.AddByName("Assente", "family")
			e.send(marta, &commandv1.SetStandingRule{
				Workspace: DSM, Initiative: Orari, Rule: &eventv1.Rule{Method: usual.method, Quorum: &eventv1.Quorum{Count: 2}},
				LastWord: usual.lastWord, Source: ClearText("Regolamento"),
			})
			e.send(marta, e.showOfHands("Andiamo al lago.", "Ada"))
			e.send(e.devices["Olga"], becomesPeerSupporter(e.ids["Olga"]))
			e.send(marta, second, &commandv1.CloseSession{Workspace: DSM, Session: notedSession})
			e.send(e.devices["Ada"], becomesPeerSupporter(e.ids["Ada"]))
			e.changeGroup()

			before := e.sidesAndRoles(notedSession)
			forCorrection := &apiv1.ExportMinutesRequest{Workspace: DSM, Session: notedSession, WithLaterChanges: true}
			file := string(MustCallAs[apiv1.ExportMinutesResponse](marta, forCorrection).File)
			if e.importFile("sera.json", file).GetCorrection() {
				t.Error("the unchanged export was recorded as a correction")
			}

			e.importFile("sera.json", strings.NewReplacer("al lago", "al mare", "alle otto", "alle nove", "febbraio", "marzo").Replace(file))
			if d := cmp.Diff(before, e.sidesAndRoles(notedSession)); d != "" {
				t.Errorf("the meeting after three corrected words (-want +got):\n%s", d)
			}
		})
	}
}

func TestFileKeepsInstantAndWriterOfHands(t *testing.T) {
	t.Parallel()

	e := openNotedMeeting(t)
	e.send(e.devices["Marta"], e.showOfHands("Andiamo al lago.", "Ada"), &commandv1.CloseSession{Workspace: DSM, Session: notedSession})
	facts := func() []string {
		vote := e.agreement(0)
		facts := []string{vote.ClosedAt.AsTime().String()}
		for _, ballot := range vote.Ballots {
			facts = append(facts, fmt.Sprintln(ballot.Participant, ballot.Origin, ballot.EnteredBy))
		}
		return facts
	}

	before := facts()
	e.importFile("sera.json", strings.ReplaceAll(e.exported(notedSession), "al lago", "al mare"))
	if d := cmp.Diff(before, facts()); d != "" {
		t.Errorf("the vote after a corrected word (-want +got):\n%s", d)
	}
	e.devices["Ada"].ExpectPage(notedMinutes+"?lang=en", nil, http.StatusOK, "al mare", "Corrected after the meeting")
}

func TestFileThatRewordsFormalVoteIsShown(t *testing.T) {
	t.Parallel()

	e, id := openNotedMeeting(t), agreementID(0)
	e.send(e.devices["Marta"],
		&commandv1.PoseDecision{Workspace: DSM, Decision: id, Item: tripItem, Question: ClearText("Andiamo al lago?")},
		&commandv1.WriteCharter{Workspace: DSM, Decision: id, Charter: &eventv1.Charter{
			Rule:       &eventv1.Rule{Method: eventv1.Method_METHOD_MAJORITY},
			Electorate: &eventv1.Electorate{Rule: eventv1.ElectorateRule_ELECTORATE_RULE_HERE},
		}},
		&commandv1.OpenVoting{Workspace: DSM, Decision: id},
		&commandv1.CastBallots{Workspace: DSM, Decision: id, Ballots: []*eventv1.BallotCast{
			{Participant: e.ids["Ada"], Choice: eventv1.Choice_CHOICE_FOR},
		}},
		&commandv1.CloseVoting{Workspace: DSM, Decision: id}, &commandv1.CloseSession{Workspace: DSM, Session: notedSession})

	e.importFile("sera.json", strings.ReplaceAll(e.exported(notedSession), "al lago", "al mare"))
	e.devices["Ada"].ExpectPage(notedMinutes+"?lang=en", nil, http.StatusOK, "The wording was changed after the vote.")
	if !hasFinding(e.operator.Evaluator("Eva"), "outcome_changed") {
		t.Error("the evaluator has no finding outcome_changed")
	}
}

func TestNewIDInPastMinutesShedsNoDoubt(t *testing.T) {
	t.Parallel()

	e := openNotedMeeting(t)
	e.send(e.operator, &commandv1.DescribeWorkspace{Workspace: DSM, Name: ClearText("DSM")})
	e.importFile("vecchio.yaml", wrongYear)
	e.send(e.devices["Ada"], &commandv1.DoubtOutcome{Workspace: DSM, Decision: Orari + ":vecchio:d1", Participant: e.ids["Ada"]})

	renamed := strings.Replace(e.exported(Orari+":vecchio"), `"d1"`, `"d2"`, 1)
	code := e.devices["Marta"].Call(&apiv1.ImportMinutesRequest{Name: "vecchio.yaml", File: []byte(renamed), Because: "Un refuso."}, &commandv1.Receipt{})
	if code != "minutes/refused" {
		t.Errorf("the import ends with %q, want minutes/refused", code)
	}
}

func TestFacilitatorImportsTieSettledByLot(t *testing.T) {
	t.Parallel()

	e := openNotedMeeting(t)
	e.send(e.operator, &commandv1.DescribeWorkspace{Workspace: DSM, Name: ClearText("DSM")})
	e.importFile("vecchio.yaml", strings.NewReplacer("method: agreement", "method: majority, tie: lot",
		"x1, standing", "x1, ballot: for, standing", "x2, standing", "x2, ballot: against, standing",
		"acts: [{kind: implemented}]", "lot: {drawn: [for]}").Replace(wrongYear))

	vote := MustCallAs[apiv1.DecisionView](e.operator, &apiv1.GetDecisionRequest{Workspace: DSM, Decision: Orari + ":vecchio:d1"})
	if vote.Outcome != eventv1.Outcome_OUTCOME_ADOPTED || vote.OutcomeReason != eventv1.OutcomeReason_OUTCOME_REASON_TIE_LOT {
		t.Errorf("the vote is %v by %v, want it adopted by the lot", vote.Outcome, vote.OutcomeReason)
	}
}
