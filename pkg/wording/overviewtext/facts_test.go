package overviewtext

import (
	"testing"

	"google.golang.org/protobuf/types/known/timestamppb"

	apiv1 "tavolo/proto/tavolo/api/v1"
)

func TestWhoWasThere_NeverCountsUnknownAsNone(t *testing.T) {
	t.Parallel()

	for want, users := range map[string]*apiv1.UsersAttendance{
		"": nil,
		"Service users were *5 of 12* people who came. At each of the 9 recorded meetings there were between 2 and 5.": {
			People: 5, Fewest: 2, Most: 5,
		},
		"Service users were *at least 5 of 12* people who came. At 6 of 9 meetings there were 3. " +
			"*At 2 of 9 meetings there were none.* For 1 meeting of 9, their number is not known.": {
			People: 5, Fewest: 3, Most: 3, MeetingsWithout: 2, UncertainMeetings: 1,
		},
		"No service user is recorded among the 12 people who came. " +
			"*At 8 of 9 meetings there were none.* For 1 meeting of 9, their number is not known.": {
			MeetingsWithout: 8, UncertainMeetings: 1,
		},
		"The record does not say which of those who came were service users.": {UncertainMeetings: 9},
	} {
		if got := marked(english.WhoWasThere(&apiv1.MeetingAttendance{Meetings: 9, People: 12, Users: users})); got != want {
			t.Errorf("WhoWasThere = %q, want %q", got, want)
		}
	}
}

func TestWhoProposed_CallsUnknownProposersUnknown(t *testing.T) {
	t.Parallel()

	for want, items := range map[string]*apiv1.UsersProposals{
		"": {},
		"Service users proposed *8 of 14 items*. Of these, *5 were adopted or accepted*, *2 were turned down or dropped* and 1 has no result.": {
			AllItems: 14, Raised: 8, Passed: 5, Failed: 2,
		},
		"Service users proposed *0 of 14 items*.":                                                    {AllItems: 14},
		"For 14 of 14 items, the proposer or their side is unknown.":                                 {AllItems: 14, Unattributed: 14},
		"Others proposed *5 of 14 items*. For 9 of 14 items, the proposer or their side is unknown.": {AllItems: 14, Unattributed: 9},
	} {
		if got := marked(english.WhoProposed(items)); got != want {
			t.Errorf("WhoProposed = %q, want %q", got, want)
		}
	}
}

func TestManagement_OwesOnlyItsOwnWaits(t *testing.T) {
	t.Parallel()

	writer := english
	writer.From = now.AddDate(-1, 0, 0)
	since := func(months int, label string) *apiv1.Quote {
		return &apiv1.Quote{At: timestamppb.New(now.AddDate(0, -months, 0)), Label: label}
	}

	for want, page := range map[string]*apiv1.FirstPage{
		"": {},
		"It answered *5 of 5 requests*: it accepted 3 and accepted 2 in part. *2 of 5 accepted requests* are recorded as done.": {
			Requests: &apiv1.RequestCounts{Sent: 5, Yes: 3, InPart: 2, Done: 2},
		},
		"It answered *2 of 3 requests*: it accepted 1 and refused 1. *No accepted request is recorded as done.* One request has had no answer *for 7 months*. " +
			"A request that was passed on to another body has been waiting *for 9 months*.": {
			Requests:     &apiv1.RequestCounts{Sent: 3, Yes: 1, No: 1, Waiting: 1, PassedOn: 1},
			LongestWaits: []*apiv1.Quote{since(9, "passed_on"), since(7, "waiting")},
		},
		"1 request was passed on to another body. An earlier request that was passed on to another body has been waiting *for 22 months*.": {
			Requests: &apiv1.RequestCounts{PassedOn: 1}, LongestWaits: []*apiv1.Quote{since(22, "passed_on")},
		},
		"The oldest open request has waited *for 9 months* for an answer from the management or another body.": {
			LongestWaits: []*apiv1.Quote{since(9, "")},
		},
		"An earlier request has been waiting *for 19 months*. " +
			"An earlier request that was passed on to another body has been waiting *for 23 months*.": {
			LongestWaits: []*apiv1.Quote{since(23, "passed_on"), since(22, "passed_on"), since(21, "passed_on")},
			NextSteps:    []*apiv1.NextStep{{Code: "answer", Decision: since(19, "waiting")}},
		},
		"An earlier request has been waiting *for 22 months*.": {LongestWaits: []*apiv1.Quote{since(22, "waiting")}},
	} {
		if got := marked(writer.Management(page)); got != want {
			t.Errorf("Management = %q, want %q", got, want)
		}
	}
}

func TestNoSentenceSaysThatNoneWasConfirmed(t *testing.T) {
	t.Parallel()

	for confirmed, wantSentence := range map[uint32]bool{0: false, 3: true} {
		parts := []*apiv1.RowPart{{Kind: "decisive", Decisions: 8, Confirmed: &confirmed}}
		got := Writer{Language: "en"}.Confirmed(&apiv1.FirstPage{Rows: []*apiv1.MatterRow{{Parts: parts}}})
		if (got != "") != wantSentence {
			t.Errorf("with %d confirmed, Confirmed = %q, want a sentence: %t", confirmed, got, wantSentence)
		}
	}
}

func TestLimitsOfTheRecordHaveTheirTotals(t *testing.T) {
	t.Parallel()

	page := &apiv1.FirstPage{MatterAssumed: 2, Rows: []*apiv1.MatterRow{{Decisions: 4}, {Decisions: 1}}}
	for want, got := range map[string]string{
		"For 4 of 10 decisions, Tavolo assumes the matter from their group.": english.Uncounted(page, page),
		"3 of 7 decisions were written down later, not at their meeting.":    english.WrittenLater(&apiv1.Basis{Decisions: 7, WrittenLater: 3}),
	} {
		if got != want {
			t.Errorf("sentence = %q, want %q", got, want)
		}
	}
}
