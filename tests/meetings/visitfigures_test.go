package meetings

import (
	"fmt"
	"net/http"
	"strings"
	"testing"
	"time"

	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/domain/italy"
	"tavolo/pkg/testkit/testclock"
	apiv1 "tavolo/proto/tavolo/api/v1"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	. "tavolo/tests/systemtest"
)

func firstPage(reader *Browser, knownAt *timestamppb.Timestamp) *apiv1.FirstPage {
	request := &apiv1.ListHeadlinesRequest{Workspace: DSM, Period: &apiv1.EvidencePeriod{CaughtUp: true, KnownAt: knownAt}}
	return MustCallAs[apiv1.ListHeadlinesResponse](reader, request).Headlines[0].FirstPage
}

// expectGroupRow compares the row of the group's own activities, such as "decisive: decisive 3 (3)", where the number
// in brackets counts confirmed decisions.
func expectGroupRow(t *testing.T, when string, page *apiv1.FirstPage, want string) {
	t.Helper()

	got := page.Rows[2].Word + ":"
	for _, part := range page.Rows[2].Parts {
		got += fmt.Sprintf(" %s %d (%d)", part.Kind, part.Decisions, part.GetConfirmed())
	}
	if got != want {
		t.Errorf("the row %s = %q, want %q", when, got, want)
	}
}

func TestVisitConfirmsOnlyWhatWasRecordedBefore(t *testing.T) {
	t.Parallel()

	e := openNotedMeeting(t)
	eva := e.admit("Dora", apiv1.Grant_GRANT_ADMINISTER).Evaluator("Eva")
	e.agreeAbout(onGroup, 0, 1, 2)
	expectGroupRow(t, "before the visit", firstPage(eva, nil), "not_confirmed: decisive 3 (0)")

	beforeVisit := timestamppb.New(testclock.Now())
	Until(t, "the record's clock has moved on", func() bool { return testclock.Now().Sub(beforeVisit.AsTime()) > time.Millisecond })
	e.send(eva, newVisit(onGroup))
	expectGroupRow(t, "after the visit", firstPage(eva, nil), "decisive: decisive 3 (3)")

	earlier := firstPage(eva, beforeVisit)
	expectGroupRow(t, "as known before the visit", earlier, "not_confirmed: decisive 3 (0)")
	if len(earlier.Visits) > 0 {
		t.Errorf("visits as known before = %v, want none", earlier.Visits)
	}

	e.agreeAbout(onGroup, 3)
	expectGroupRow(t, "with a later decision", firstPage(eva, nil), "decisive: decisive 4 (3)")

	lastMonth := italy.Day(testclock.Now().AddDate(0, -1, 0))
	minutes := strings.NewReplacer("{id: soli}", "{id: "+Orari+"}", "2026-03-05", lastMonth,
		"charter: {", "charter: {matter: group, ").Replace(usersAloneMinutes)
	e.send(e.operator, &apiv1.ImportMinutesRequest{Name: "a.yaml", File: []byte(minutes)})
	expectGroupRow(t, "with an earlier decision that was imported later", firstPage(eva, nil), "decisive: decisive 5 (3)")

	e.send(eva, &commandv1.WithdrawVisit{Workspace: DSM, Initiative: Orari, Number: 1})
	withdrawn := firstPage(eva, nil)
	expectGroupRow(t, "after the withdrawal", withdrawn, "not_confirmed: decisive 5 (0)")
	if len(withdrawn.Visits) > 0 {
		t.Errorf("visits after the withdrawal = %v, want none", withdrawn.Visits)
	}
}

func TestVisitConfirmsNothingRecordedAfterItsSheet(t *testing.T) {
	t.Parallel()

	e := openNotedMeeting(t)
	eva, now := e.operator.Evaluator("Eva"), testclock.Now()
	minutes := strings.NewReplacer("{id: soli}", "{id: "+Orari+"}", "2026-03-05", italy.Day(now.AddDate(0, -1, 0)),
		"charter: {", "charter: {matter: group, ").Replace(usersAloneMinutes)
	e.send(e.operator, &apiv1.ImportMinutesRequest{Name: "a.yaml", File: []byte(minutes)})

	backdated := newVisit(onGroup)
	backdated.Day = italy.DayAfter(now, -21)
	e.send(eva, backdated)
	if got := firstPage(eva, nil).Rows[2].Parts[0].GetConfirmed(); got != 0 {
		t.Errorf("a visit three weeks before the import confirms %d decisions, want 0", got)
	}

	e.agreeAbout(onGroup, 0, 1)
	withOldSheet := filledVisitForm(NewID())
	withOldSheet.Set("service", "not-asked")
	eva.ExpectPage(visitPage, withOldSheet, http.StatusOK, "The visit is recorded.")
	expectGroupRow(t, "after a visit with last night's sheet", firstPage(eva, nil), "not_confirmed: decisive 3 (0)")

	withNewSheet := newVisit(onGroup)
	withNewSheet.SheetMadeAt = timestamppb.New(testclock.Now())
	e.send(e.operator.Evaluator("Ugo"), withNewSheet)
	expectGroupRow(t, "after a visit with a new sheet", firstPage(eva, nil), "decisive: decisive 3 (3)")
}

func TestVisitConfirmsNoLaterCorrectionInTheNotebook(t *testing.T) {
	t.Parallel()

	e := openNotedMeeting(t)
	eva := e.operator.Evaluator("Eva")
	e.agreeAbout(onGroup, 0, 1, 2, 3)
	e.agreeAbout(eventv1.Matter_MATTER_SERVICE, 4)
	e.send(eva, newVisit(onGroup))
	expectGroupRow(t, "after the visit", firstPage(eva, nil), "decisive: decisive 4 (4)")

	e.send(e.devices["Marta"], correcting(&commandv1.RecordAgreement{
		Workspace: DSM, Decision: agreementID(0), Item: tripItem, Wording: ClearText("Andiamo al mare."),
	}))
	expectGroupRow(t, "after a new wording", firstPage(eva, nil), "decisive: decisive 4 (3)")

	e.send(e.devices["Marta"], correcting(&commandv1.RecordAgreement{
		Workspace: DSM, Decision: agreementID(4), Item: tripItem, Matter: onGroup,
	}))
	expectGroupRow(t, "with a decision from another matter", firstPage(eva, nil), "decisive: decisive 5 (3)")
}

func TestVisitClearsNeitherDenialNorAnotherNo(t *testing.T) {
	t.Parallel()

	e := openNotedMeeting(t)
	eva, ugo := e.operator.Evaluator("Eva"), e.operator.Evaluator("Ugo")
	e.agreeAbout(onGroup, 0, 1, 2, 3)
	e.answer(0, false, "Ada")
	e.openNextMeeting(4)
	e.send(eva, newVisit(onGroup))
	expectGroupRow(t, "with a denial", firstPage(eva, nil), "decisive: decisive 3 (3) questioned 1 (0)")

	contradicting := newVisit()
	contradicting.Denied = append(contradicting.Denied, onGroup)
	e.send(ugo, contradicting)
	e.send(e.operator.Evaluator("Vera"), newVisit(onGroup))
	if got := firstPage(eva, nil).Rows[2].Word; got != "questioned" {
		t.Errorf("the row after a no and a later yes = %s, want questioned", got)
	}

	e.send(ugo, &commandv1.WithdrawVisit{Workspace: DSM, Initiative: Orari, Number: 2})
	expectGroupRow(t, "after the no is withdrawn", firstPage(eva, nil), "decisive: decisive 3 (3) questioned 1 (0)")
}

func TestProgramsReadNoNamesUnderAVisit(t *testing.T) {
	t.Parallel()

	e := openNotedMeeting(t)
	eva := e.admit("Dorotea", apiv1.Grant_GRANT_ADMINISTER).Evaluator("Evelina")
	e.agreeAbout(onGroup, 0, 1, 2)
	e.send(eva, newVisit(onGroup))

	for _, reader := range []*Browser{eva, e.devices["Dorotea"]} {
		ExpectTexts(t, "a person's first page", firstPage(reader, nil).String(), "Evelina", "Dorotea", "Universit")
	}

	program := e.program(apiv1.TokenRight_TOKEN_RIGHT_FIGURES)
	ExpectTexts(t, "a program's first page", firstPage(program, nil).String(),
		italy.Day(testclock.Now()), "!Evelina", "!Dorotea", "!Universit")
}
