package meetings

import (
	"encoding/csv"
	"fmt"
	"net/http"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	apiv1 "tavolo/proto/tavolo/api/v1"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	. "tavolo/tests/systemtest"
)

// holdUnevenMeeting adds 15 service users and a relative, who all take part in research. The first five users and the
// relative agree three times, the next five once, and everyone hears of one decision by the management.
func (e *notedMeeting) holdUnevenMeeting() (people []string) {
	enrolment := &commandv1.EnrolParticipants{Workspace: DSM, Initiative: Orari}
	for i := range 16 {
		side := "user"
		if i == 0 {
			side = "family"
		}
		enrolment.Enrolments = append(enrolment.Enrolments, &commandv1.Enrolment{
			Ref: ClearText(fmt.Sprint("u", i)), Constituency: side,
			Consents: []*eventv1.ConsentStated{{Consent: "research", Given: true}},
		})
	}
	e.send(e.operator, enrolment)

	seats := &commandv1.SeatParticipants{Workspace: DSM, Session: notedSession}
	for _, member := range e.operator.Initiative().Participants[len(e.ids):] {
		people = append(people, member.Participant)
		seats.Seats = append(seats.Seats, &eventv1.ParticipantSeated{Participant: member.Participant})
	}
	e.send(e.operator, seats)
	for _, id := range e.ids {
		e.send(e.operator, refuseResearch(id))
	}

	for n, present := range [][]string{people[:6], people[:6], people[:11]} {
		e.send(e.devices["Marta"], &commandv1.RecordAgreement{
			Workspace: DSM, Decision: agreementID(n), Item: tripItem, Wording: ClearText("Si va al lago"),
			LastWord: eventv1.LastWord_LAST_WORD_GROUP, Present: present, Matter: eventv1.Matter_MATTER_GROUP,
		})
	}
	e.send(e.devices["Marta"], &commandv1.RecordOutsideDecision{
		Workspace: DSM, Decision: agreementID(3), Item: tripItem, Wording: ClearText("Si va al mare"),
		Hearing: commandv1.Hearing_HEARING_HEARD_FIRST, Matter: eventv1.Matter_MATTER_PLANS,
	}, &commandv1.CloseSession{Workspace: DSM, Session: notedSession})

	return people
}

func refuseResearch(participant string) *commandv1.StateConsents {
	return &commandv1.StateConsents{
		Workspace: DSM, Initiative: Orari, Participant: participant, Consents: []*eventv1.ConsentStated{{Consent: "research"}},
	}
}

func TestEvaluatorsReadEachPersonsRoles(t *testing.T) {
	t.Parallel()

	e := openNotedMeeting(t)
	people := e.holdUnevenMeeting()
	evaluator := e.operator.Evaluator("Eva")
	request := &apiv1.ListPersonRolesRequest{Workspace: DSM, Initiative: Orari}

	list := MustCallAs[apiv1.ListPersonRolesResponse](evaluator, request)
	got := map[string]int{}
	for _, p := range list.People {
		ExpectCode(t, "the person", p.Who, fmt.Sprint("persona ", p.Number))
		got[fmt.Sprintf("%d decisive, %d heard, %d missed", p.Decisive, p.Consultative, p.Missed)]++
	}
	want := map[string]int{
		"3 decisive, 1 heard, 0 missed": 6, "1 decisive, 1 heard, 2 missed": 5, "0 decisive, 1 heard, 3 missed": 5,
	}
	if d := cmp.Diff(want, got); d != "" {
		t.Errorf("people by their roles (-want +got):\n%s", d)
	}

	ExpectCode(t, "a member's request", e.devices["Ada"].Call(request, &apiv1.ListPersonRolesResponse{}), "evidence/figures-by-side")

	// A proposal that the management decided is not the group's approval.
	year := MustCallAs[apiv1.OwnYear](e.devices["Ada"],
		&apiv1.GetOwnYearRequest{Workspace: DSM, Initiative: Orari, Participant: e.ids["Ada"]})
	ExpectCode(t, "Ada's proposal", year.Proposals[0].State, "elsewhere")

	e.send(e.operator, refuseResearch(people[15]))
	archive, _, _ := evaluator.Page("/v1/workspaces/"+DSM+"/export/tavolo-data.zip", nil)
	files, _ := RecomputeArchive(t, []byte(archive))

	marks := string(ReadFile(t, filepath.Join(files, "data", "marks.csv")))
	ExpectCode(t, "people in the package", fmt.Sprint(peopleBySide(t, marks)), "map[user:14]")
	for who, want := range map[string]string{"users:broad": "map[family:1 user:14]", "constituency:family": "map[family:1]"} {
		marks := evaluator.ExpectPage("/v1/workspaces/"+DSM+"/export/marks.csv?who="+who, nil, http.StatusOK)
		ExpectCode(t, "people of "+who, fmt.Sprint(peopleBySide(t, marks)), want)
	}
	for _, who := range []string{"group:all", "constituency:undeclared"} {
		evaluator.ExpectPage("/v1/workspaces/"+DSM+"/export/marks.csv?who="+who, nil, http.StatusBadRequest)
	}
}

// peopleBySide counts the people in marks.csv, and checks that each row has the year of its day.
func peopleBySide(t *testing.T, file string) map[string]int {
	t.Helper()

	rows, err := csv.NewReader(strings.NewReader(file)).ReadAll()
	if err != nil {
		t.Fatal(err)
	}

	counts, isCounted := map[string]int{}, map[string]bool{}
	for _, row := range rows[1:] {
		cell := func(heading string) string { return row[slices.Index(rows[0], heading)] }
		ExpectCode(t, "the year", cell("year"), cell("closed_on")[:4])
		if !isCounted[cell("person")] {
			counts[cell("side")]++
			isCounted[cell("person")] = true
		}
	}
	return counts
}
