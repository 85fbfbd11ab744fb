package summary

import (
	"strconv"
	"strings"
	"testing"
	"time"

	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/formats/publiclist"
	apiv1 "tavolo/proto/tavolo/api/v1"
	feedv1 "tavolo/proto/tavolo/feed/v1"
)

var monday = time.Date(2026, time.March, 9, 6, 0, 0, 0, time.UTC)

func entry(id, label string) *feedv1.Entry {
	return &feedv1.Entry{
		Kind: feedv1.EntryKind_ENTRY_KIND_RECORDED, Workspace: "dsm", Decision: id, Page: "/w/dsm/d/" + id + "/page", Question: "Question " + id,
		Summary: &feedv1.Summary{Kind: "decision", Label: label},
	}
}

func overdueSince(id, lastDay string) *apiv1.GroupDecision {
	summary := &feedv1.Summary{Wording: "Question " + id, Label: "overdue", Due: lastDay}
	return &apiv1.GroupDecision{Workspace: "dsm", Decision: &apiv1.DecisionSummary{Id: id, Summary: summary}}
}

func quietWeek() News {
	meeting := &apiv1.PublicMeeting{Session: "g:s", StartsAt: timestamppb.New(monday.Add(33 * time.Hour))}
	return News{
		Filter: &feedv1.PublicFilter{Workspace: "dsm"}, Since: monday.AddDate(0, 0, -7), Now: monday,
		Departments: []*apiv1.WorkspaceView{{Id: "dsm", Name: "DSM Nord", Initiatives: []*apiv1.InitiativeSummary{{Id: "g", Title: "Comitato"}}}},
		Overdue:     []*apiv1.GroupDecision{overdueSince("g:s:old", "2026-02-01")},
		Waiting: []*apiv1.GroupDecision{{Workspace: "dsm", Decision: &apiv1.DecisionSummary{Id: "g:s:waits", Summary: &feedv1.Summary{
			Wording: "Question g:s:waits", Label: "waiting",
			Request: &feedv1.RequestSummary{SentAt: timestamppb.New(monday.AddDate(0, 0, -40))},
		}}}},
		Meetings: []publiclist.Meeting{{PublicMeeting: meeting, Workspace: "dsm"}},
	}
}

func write(t *testing.T, news News) Message {
	t.Helper()
	message, err := news.Write("en", "/stop")
	if err != nil {
		t.Fatal(err)
	}
	return message
}

func TestWrite_IsEmptyWhenNothingHappened(t *testing.T) {
	if message := write(t, quietWeek()); message != (Message{}) {
		t.Errorf("Write = %q, want nothing", message)
	}
}

func TestWrite_IsEmptyAfterOnlyASendingOrAnErasure(t *testing.T) {
	for _, kind := range []feedv1.EntryKind{
		feedv1.EntryKind_ENTRY_KIND_SENT, feedv1.EntryKind_ENTRY_KIND_SENDING_TAKEN_BACK,
		feedv1.EntryKind_ENTRY_KIND_TEXT_ERASED,
	} {
		news := quietWeek()
		news.Entries = []*feedv1.Entry{entry("g:s:waits", "waiting")}
		news.Entries[0].Kind = kind

		if message := write(t, news); message != (Message{}) {
			t.Errorf("Write after %v = %q, want nothing", kind, message)
		}
	}
}

func TestWrite_DatesOnlyEarlierDecisions(t *testing.T) {
	news := quietWeek()
	news.Entries = []*feedv1.Entry{entry("g:s:a", "decided"), entry("g:s:b", "decided")}
	news.Entries[0].ClosedAt = timestamppb.New(monday.AddDate(-2, 0, 0))
	news.Entries[1].ClosedAt = timestamppb.New(monday.AddDate(0, 0, -1))

	if text := write(t, news).Text; !strings.Contains(text, "9 March 2024") || strings.Contains(text, "8 March 2026") {
		t.Errorf("Write = %q, want only the day of the earlier decision", text)
	}
}

func TestWrite_ReportsARestore(t *testing.T) {
	news := quietWeek()
	news.Entries = []*feedv1.Entry{{Kind: feedv1.EntryKind_ENTRY_KIND_RECORD_RESTORED}}
	if text := write(t, news).Text; !strings.Contains(text, "may be lost") {
		t.Errorf("Write = %q, want it to say that entries may be lost", text)
	}
}

func TestWrite_TellsEachDecisionOnceInItsSection(t *testing.T) {
	news := quietWeek()
	news.Overdue = append(news.Overdue, overdueSince("g:s:late", "2026-03-04"))
	news.Entries = []*feedv1.Entry{
		entry("g:s:a", "done"), entry("g:s:b", "rejected"), entry("g:s:c", "decided"), entry("g:s:a", "decided"),
	}

	message := write(t, news)
	if want := "Public decisions: DSM Nord"; message.Subject != want {
		t.Errorf("subject = %q, want %q", message.Subject, want)
	}

	for _, text := range []string{message.Text, message.HTML} {
		rest := text
		for _, want := range []string{
			"since 2 March 2026", "Comitato", "Decided", "Question g:s:c", "Rejected", "Question g:s:b", "Overdue",
			"Question g:s:late", "done by 4 March 2026", "Carried out", "Question g:s:a", "Waiting for an answer",
			"Question g:s:waits", "has waited for 40 days", "Next meetings", "10 March 2026", "16:00", "/stop",
		} {
			_, after, found := strings.Cut(rest, want)
			if !found {
				t.Fatalf("the summary lacks %q at its place:\n%s", want, text)
			}
			rest = after
		}
		if strings.Count(text, "Question g:s:a") != 1 || strings.Count(text, "Comitato") != 1 || strings.Contains(text, "g:s:old") {
			t.Errorf("the summary repeats a decision, the group or an old delay:\n%s", text)
		}
	}
}

func TestWrite_NamesTheChosenOptionInLaterNews(t *testing.T) {
	news := quietWeek()
	news.Entries = []*feedv1.Entry{entry("g:s:a", "done")}
	news.Entries[0].Kind, news.Entries[0].Chosen = feedv1.EntryKind_ENTRY_KIND_FOLLOWED_UP, []string{"The lake"}
	if text := write(t, news).Text; !strings.Contains(text, "The lake") {
		t.Errorf("Write = %q, want the chosen option in it", text)
	}
}

func TestWrite_CountsWhatItLeavesOut(t *testing.T) {
	news := quietWeek()
	for i := range maxDecisionsPerSection + 2 {
		news.Entries = append(news.Entries, entry("g:s:"+strconv.Itoa(i), "adopted"))
	}
	if text := write(t, news).Text; !strings.Contains(text, "The page lists 2 more.") {
		t.Errorf("Write = %q, want it to count two decisions that it leaves out", text)
	}
}

func TestWrite_KeepsUsersTextAsText(t *testing.T) {
	const typed = "<img src=x> & \"so\"\nStop here:"
	news := quietWeek()
	news.Entries = []*feedv1.Entry{entry("g:s:a", "decided")}
	news.Entries[0].Question, news.Filter.Words, news.Meetings[0].Place = typed, typed, typed
	news.Departments[0].Initiatives[0].Title, news.Waiting[0].Decision.Summary.Wording = typed, typed

	message := write(t, news)
	if strings.Contains(message.HTML, "<img") || strings.Count(message.HTML, "&lt;img src=x&gt; &amp;") != 6 {
		t.Errorf("want the text escaped in all six places:\n%s", message.HTML)
	}
	if strings.Contains(message.Subject+message.Text, "\nStop here") {
		t.Errorf("a user's text begins a line:\n%s", message.Text)
	}
}

func TestNextDue_IsMondayOrTheFirstInItaly(t *testing.T) {
	for _, c := range []struct {
		frequency feedv1.Frequency
		now, want string
	}{
		{feedv1.Frequency_FREQUENCY_WEEKLY, "2026-03-09T05:59:00Z", "2026-03-09T06:00:00Z"},
		{feedv1.Frequency_FREQUENCY_WEEKLY, "2026-03-23T06:00:00Z", "2026-03-30T05:00:00Z"},
		{feedv1.Frequency_FREQUENCY_MONTHLY, "2026-12-01T06:00:00Z", "2027-01-01T06:00:00Z"},
	} {
		now, _ := time.Parse(time.RFC3339, c.now)
		if got := NextDue(c.frequency, now).UTC().Format(time.RFC3339); got != c.want {
			t.Errorf("NextDue(%v, %s) = %s, want %s", c.frequency, c.now, got, c.want)
		}
	}
}
