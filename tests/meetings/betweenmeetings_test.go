package meetings

import (
	"net/http"
	"slices"
	"testing"

	"github.com/google/go-cmp/cmp"
	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/domain/decider/decidertest"
	"tavolo/pkg/domain/italy"
	"tavolo/pkg/testkit/testclock"
	apiv1 "tavolo/proto/tavolo/api/v1"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	. "tavolo/tests/systemtest"
)

// What a group does between two meetings must not make the minutes of the first untrue.

const followingSession, partySession = Orari + ":dopo", Orari + ":festa"

func (e *notedMeeting) sessionView(id string) *apiv1.SessionView {
	e.t.Helper()
	return MustCallAs[apiv1.SessionView](e.devices["Marta"], &apiv1.GetSessionRequest{Workspace: DSM, Session: id})
}

func (e *notedMeeting) expectUnfinished(session string, want ...string) {
	e.t.Helper()
	view := MustCallAs[apiv1.ProposalsView](e.devices["Ada"], &apiv1.ListProposalsRequest{Workspace: DSM, Session: session})

	var got []string
	for _, item := range view.Unfinished {
		got = append(got, item.Title)
	}
	if d := cmp.Diff(want, got); d != "" {
		e.t.Errorf("unfinished items for %s (-want +got):\n%s", session, d)
	}
}

func retitle(title, proposer, inSession string) *commandv1.DescribeItem {
	return &commandv1.DescribeItem{Workspace: DSM, Item: tripItem, Title: ClearText(title), ProposedBy: proposer, InSession: inSession}
}

func TestMinutesTellATasksDayFromTheDeadline(t *testing.T) {
	t.Parallel()

	e := openNotedMeeting(t)
	marta, course := e.devices["Marta"], e.showOfHands("Un corso da gennaio a marzo")
	course.Hands, course.Due = nil, italy.Day(testclock.Now().AddDate(0, 4, 0))
	takeTask := &commandv1.TakeTask{
		Workspace: DSM, Initiative: Orari, Text: ClearText("Chiedere i prezzi"), Participant: e.ids["Ada"],
		Due: italy.Day(testclock.Now().AddDate(0, 0, 28)), Session: notedSession, Item: tripItem, Decision: course.Decision,
	}
	e.send(marta, course, takeTask, &commandv1.CloseSession{Workspace: DSM, Session: notedSession})

	const deadline = "To be done by 17 March"
	marta.ExpectPage(notedMinutes, nil, http.StatusOK, "Ada, by 15 December", deadline)
	marta.ExpectPage(notedMinutes+"/outside", nil, http.StatusOK, deadline)
	marta.ExpectPage("/w/"+DSM+"/d/"+course.Decision, nil, http.StatusOK, deadline)
}

func TestMinutesKeepTheTitleOfTheirClose(t *testing.T) {
	t.Parallel()

	e := openNotedMeeting(t)
	marta, ada := e.devices["Marta"], e.devices["Ada"]
	approval := &commandv1.ApproveMinutes{Workspace: DSM, Session: notedSession, Participant: e.ids["Ada"]}
	expectApprovals := func(want int) {
		t.Helper()
		if got := len(e.sessionView(notedSession).ApprovedBy); got != want {
			t.Errorf("%d members approve, want %d", got, want)
		}
	}
	e.send(marta, retitle("Il lagho", e.ids["Ada"], notedSession),
		&commandv1.PostponeItem{Workspace: DSM, Session: notedSession, Item: tripItem},
		&commandv1.CloseSession{Workspace: DSM, Session: notedSession})

	e.send(ada, approval)
	e.send(marta, retitle("Gita al lago", e.ids["Ada"], notedSession))
	expectApprovals(0)

	e.send(ada, approval)
	e.send(marta, &commandv1.PrepareSession{Workspace: DSM, Session: followingSession},
		&commandv1.SetAgenda{Workspace: DSM, Session: followingSession, Items: []string{tripItem}},
		retitle("Vacanze al mare", e.ids["Piero"], followingSession))
	expectApprovals(1)
	ExpectCode(t, "the next agenda", e.sessionView(followingSession).Items[0].Title, "Vacanze al mare")
	ExpectCode(t, "the earlier proposer", e.sessionView(notedSession).Items[0].ProposedBy, e.ids["Ada"])

	changes := e.sessionView(followingSession).ChangesToApprove
	if len(changes) == 0 || changes[0].ItemTitle != "Gita al lago" {
		t.Errorf("changes to approve = %v, want one under the title of their minutes", changes)
	}

	expectTitles := func() {
		t.Helper()
		ada.ExpectPage(notedMinutes, nil, http.StatusOK, "Gita al lago", "!Vacanze al mare", "!lagho")
		ada.ExpectPage(notedMinutes+"/outside", nil, http.StatusOK, "Vacanze al mare", "!Gita al lago")
	}
	expectTitles()
	e.send(marta, &commandv1.OpenSession{Workspace: DSM, Session: followingSession},
		&commandv1.AdoptMinutes{
			Workspace: DSM, Session: notedSession, InSession: followingSession, Read: decidertest.LatestMinutes(),
		})
	expectTitles()

	wordings := MustCallAs[apiv1.ListWordingsResponse](e.operator,
		&apiv1.ListWordingsRequest{Workspace: DSM, Initiative: Orari, OfSession: notedSession}).Wordings
	i := slices.IndexFunc(wordings, func(w *apiv1.ErasableWording) bool { return w.Text == "Gita al lago" })
	if i < 0 {
		t.Fatalf("erasable wordings = %v, want the earlier title", wordings)
	}
	e.send(e.operator, &commandv1.ForgetWording{
		Workspace: DSM, Initiative: Orari, Wordings: wordings[i].Ids, Reason: ClearText("Offende"),
	})
	Until(t, "the minutes have today's title", func() bool {
		request := &apiv1.GetSessionRequest{Workspace: DSM, Session: notedSession, ForMinutes: true}
		return MustCallAs[apiv1.SessionView](ada, request).Items[0].Title == "Vacanze al mare"
	})
}

func TestReopenedMeetingKeepsItsEndAndTitles(t *testing.T) {
	t.Parallel()

	e := openNotedMeeting(t)
	marta, closeMeeting := e.devices["Marta"], &commandv1.CloseSession{Workspace: DSM, Session: notedSession}
	reopen := &commandv1.ReopenSession{Workspace: DSM, Session: notedSession}
	e.send(marta, retitle("Ravenna", "", notedSession), closeMeeting, retitle("Rimini", "", ""))
	end := e.sessionView(notedSession).Session.ClosedAt.AsTime()

	e.send(marta, reopen)
	if got := e.sessionView(notedSession).EarlierEndAt.AsTime(); !got.Equal(end) {
		t.Errorf("earlier end = %v, want %v", got, end)
	}
	e.send(marta, closeMeeting)
	marta.ExpectPage(notedMinutes, nil, http.StatusOK, "Ravenna", "!Rimini")

	e.send(marta, reopen, retitle("Ferrara", "", notedSession), closeMeeting)
	marta.ExpectPage(notedMinutes, nil, http.StatusOK, "Ferrara", "!Rimini")
	marta.ExpectPage(notedMinutes+"/outside", nil, http.StatusOK, "Rimini", "!Ferrara", "!Ravenna")
}

func TestOldNotebookRestoresNoReplacedTitle(t *testing.T) {
	t.Parallel()

	e := openNotedMeeting(t)
	marta, anew := e.devices["Marta"], retitle("Rimini", e.ids["Ada"], followingSession)
	anew.Purpose = eventv1.ItemPurpose_ITEM_PURPOSE_DECIDE
	expectItem := func(session, title, proposer string, purpose eventv1.ItemPurpose) {
		t.Helper()
		item := e.sessionView(session).Items[0]
		if d := cmp.Diff([]any{title, e.ids[proposer], purpose}, []any{item.Title, item.ProposedBy, item.Purpose}); d != "" {
			t.Errorf("item in %s (-want +got):\n%s", session, d)
		}
	}
	e.send(marta, retitle("Ravenna", "", notedSession), &commandv1.CloseSession{Workspace: DSM, Session: notedSession},
		&commandv1.PrepareSession{Workspace: DSM, Session: followingSession},
		&commandv1.SetAgenda{Workspace: DSM, Session: followingSession, Items: []string{tripItem}}, anew)

	e.send(marta, retitle("Ravenna", e.ids["Piero"], notedSession))
	expectItem(notedSession, "Ravenna", "Piero", 0)
	expectItem(followingSession, "Rimini", "Piero", anew.Purpose)
	marta.ExpectPage(notedMinutes+"/outside", nil, http.StatusOK, "Rimini", "!Ravenna")

	e.send(marta, anew, retitle("Ferrara", e.ids["Piero"], notedSession))
	expectItem(notedSession, "Ferrara", "Piero", 0)
	expectItem(followingSession, "Rimini", "Ada", anew.Purpose)
	marta.ExpectPage(notedMinutes+"/outside", nil, http.StatusOK, "Rimini", "!Ferrara")
}

func TestWithdrawnItemKeepsNoEarlierTitle(t *testing.T) {
	t.Parallel()

	e := openNotedMeeting(t)
	marta := e.devices["Marta"]
	e.send(marta, retitle("La mia crisi", "", notedSession), &commandv1.CloseSession{Workspace: DSM, Session: notedSession},
		retitle("Un caso", "", ""))
	marta.ExpectPage(notedMinutes, nil, http.StatusOK, "La mia crisi")

	e.send(marta, &commandv1.WithdrawItem{Workspace: DSM, Item: tripItem})
	marta.ExpectPage(notedMinutes, nil, http.StatusOK, "!La mia crisi")
}

func TestPublicEventIsNotTheNextMeeting(t *testing.T) {
	t.Parallel()

	const toast, calledOff = Orari + ":brindisi", Orari + ":neve"
	inDays := func(n int) *timestamppb.Timestamp { return timestamppb.New(testclock.Now().AddDate(0, 0, n)) }
	e := openNotedMeeting(t)
	marta := e.devices["Marta"]
	e.send(marta, e.showOfHands("Chiediamo i prezzi"),
		&commandv1.PostponeItem{Workspace: DSM, Session: notedSession, Item: tripItem},
		&commandv1.CloseSession{Workspace: DSM, Session: notedSession},
		&commandv1.PrepareSession{
			Workspace: DSM, Session: partySession, Kind: eventv1.SessionKind_SESSION_KIND_PUBLIC_EVENT, StartsAt: inDays(1),
		},
		&commandv1.PrepareSession{Workspace: DSM, Session: calledOff, StartsAt: inDays(2)},
		&commandv1.SetAgenda{Workspace: DSM, Session: calledOff, Items: []string{tripItem, coffeeItem}},
		&commandv1.CallOffSession{Workspace: DSM, Session: calledOff},
		&commandv1.PrepareSession{Workspace: DSM, Session: followingSession, StartsAt: inDays(3)})

	minutes := MustCallAs[apiv1.SessionView](marta, &apiv1.GetSessionRequest{Workspace: DSM, Session: notedSession, ForMinutes: true})
	ExpectCode(t, "the next meeting in the minutes", minutes.MinutesFrame.Next.GetId(), followingSession)
	if party := e.sessionView(partySession); party.PreviousMinutes != nil || len(party.OpenPoints) > 0 {
		t.Errorf("the party has the minutes %v and the points %v, want neither", party.PreviousMinutes, party.OpenPoints)
	}
	e.expectUnfinished(partySession, "Gita", "Caffè")
	e.expectUnfinished(followingSession, "Gita", "Caffè")

	e.send(marta, &commandv1.ProposeItem{Workspace: DSM, Item: toast, Title: ClearText("Brindisi")},
		&commandv1.SetAgenda{Workspace: DSM, Session: partySession, Items: []string{toast, coffeeItem}},
		&commandv1.OpenSession{Workspace: DSM, Session: partySession}, &commandv1.CloseSession{Workspace: DSM, Session: partySession})
	ExpectCode(t, "the minutes to approve", e.sessionView(followingSession).PreviousMinutes.GetId(), notedSession)
	e.expectUnfinished(followingSession, "Gita", "Brindisi", "Caffè")

	notes := takeNotes("Si va a maggio.")
	notes.Session = followingSession
	e.send(marta, &commandv1.SetAgenda{Workspace: DSM, Session: followingSession, Items: []string{tripItem}})
	e.expectUnfinished(followingSession, "Brindisi", "Caffè")
	e.send(marta, &commandv1.OpenSession{Workspace: DSM, Session: followingSession}, notes,
		&commandv1.CloseSession{Workspace: DSM, Session: followingSession},
		&commandv1.PrepareSession{Workspace: DSM, Session: Orari + ":ultimo"})
	e.expectUnfinished(Orari+":ultimo", "Brindisi", "Caffè")
}
