package letter

import (
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/formats/doc"
	"tavolo/pkg/text/usertext"
	apiv1 "tavolo/proto/tavolo/api/v1"
	feedv1 "tavolo/proto/tavolo/feed/v1"
)

func testRecord() record {
	now := time.Date(2027, time.January, 12, 9, 0, 0, 0, time.UTC)
	earlier := timestamppb.New(now.AddDate(0, -2, 0))
	request := func(id, due string, terms *feedv1.RequestSummary) *apiv1.RequestInLetter {
		summary := &feedv1.Summary{Wording: id, Kind: "request", Label: "unsent", Request: terms, DecidedAt: earlier}
		if terms.SentAt != nil {
			summary.Label = "waiting"
		}
		return &apiv1.RequestInLetter{Id: id, ItemTitle: "Hours", AnswerDue: due, Reminder: terms.SentAt != nil, Summary: summary}
	}

	return record{LettersResponse: &apiv1.LettersResponse{
		Now: timestamppb.New(now), Department: "Valleverde", Group: "Faro",
		Letters: []*apiv1.LetterView{{Requests: []string{"late", "sent"}}},
		Requests: []*apiv1.RequestInLetter{
			request("dormant", "2027-02-11", &feedv1.RequestSummary{Dormant: true}),
			request("late", "2027-01-11", &feedv1.RequestSummary{SentAt: earlier}),
			request("sent", "2027-01-12", &feedv1.RequestSummary{SentAt: earlier}),
			request("handed", "2027-01-12", &feedv1.RequestSummary{SentAt: earlier}),
			request("new", "2027-02-11", &feedv1.RequestSummary{}),
			request("question", "2027-01-19", &feedv1.RequestSummary{OpenQuestion: true}),
			request("bus", "2027-02-11", &feedv1.RequestSummary{ToOtherBody: true, Body: "the Town"}),
			request("bench", "2027-02-11", &feedv1.RequestSummary{ToOtherBody: true, Body: "The town "}),
			request("doctor", "2027-02-11", &feedv1.RequestSummary{ToOtherBody: true, Body: "Dr […]"}),
			request("other", "2027-02-11", &feedv1.RequestSummary{ToOtherBody: true, Body: "Dr […]"}),
		},
	}}
}

func TestLetterHasOneAddresseesRequests(t *testing.T) {
	for _, c := range []struct{ from, ticked, want string }{
		{"", "", "new question late"},
		{"dormant", "", "new question late"},
		{"new", "dormant handed sent bus", "dormant new question late handed"},
		{"bench", "", "bus bench"},
		{"doctor", "", "doctor"},
	} {
		var ids []string
		for _, request := range testRecord().selectFor(c.from, strings.Fields(c.ticked)).included {
			ids = append(ids, request.Id)
		}
		if got := strings.Join(ids, " "); got != c.want {
			t.Errorf("letter from %q with %q ticked has %q, want %q", c.from, c.ticked, got, c.want)
		}
	}
}

func TestReminderIsOfferedAgainAfterThirtyDays(t *testing.T) {
	for daysAgo, want := range map[int]bool{0: false, 29: false, 30: true} {
		rec := testRecord()
		sentAt := timestamppb.New(rec.Now.AsTime().AddDate(0, 0, -daysAgo))
		rec.Letters = append([]*apiv1.LetterView{{Reminders: []string{"late"}, SentAt: sentAt}}, rec.Letters...)
		if got := findRequest(rec.selectFor("", nil).included, "late") != nil; got != want {
			t.Errorf("offered %d days after a reminder = %t, want %t", daysAgo, got, want)
		}
	}
}

func TestLetterGivesEachRequestItsDayAndSlip(t *testing.T) {
	rec := testRecord()
	letter := writer{"en", rec.Now.AsTime()}.letter(rec, &apiv1.LetterView{}, rec.selectFor("", nil).included)

	var hasBoxes []bool
	for i, day := range []string{"11 February 2027", "19 January 2027", "was due by 11 January 2027"} {
		if note := letter.Requests[i].Note; !strings.Contains(note, day) {
			t.Errorf("note %d = %q, want %q in it", i, note, day)
		}
		hasBoxes = append(hasBoxes, letter.Requests[i].Slip[0][0].HasBox)
	}
	if diff := cmp.Diff([]bool{true, false, true}, hasBoxes); diff != "" {
		t.Errorf("slips with boxes (-want +got):\n%s", diff)
	}
}

func TestReprintOnlyAddsPostscripts(t *testing.T) {
	rec := testRecord()
	calledOff, reworded := findRequest(rec.Requests, "new"), findRequest(rec.Requests, "question")
	write := func() *doc.Letter {
		return writer{"en", rec.Now.AsTime()}.letter(rec, &apiv1.LetterView{}, []*apiv1.RequestInLetter{calledOff, reworded})
	}

	want := write()
	want.Requests = append(want.Requests,
		doc.LetterRequest{ID: "new", Title: "The group no longer asks for this: “" + usertext.Isolate("new") + "”"},
		doc.LetterRequest{ID: "question", Title: doc.Locale("en").Say("page/letter-reworded-since", "request", "question")})
	calledOff.Withdrawn, reworded.Reworded = true, true
	if diff := cmp.Diff(want, write()); diff != "" {
		t.Errorf("reprint (-want +got):\n%s", diff)
	}
}
