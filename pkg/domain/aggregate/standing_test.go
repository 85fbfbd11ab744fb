package aggregate_test

import (
	"bytes"
	"testing"

	"google.golang.org/protobuf/proto"

	"tavolo/pkg/domain/aggregate"
	"tavolo/pkg/domain/decider"
	"tavolo/pkg/domain/decider/decidertest"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// key returns a sealed text whose key has a readable id.
func key(id string) *eventv1.Sealed { return &eventv1.Sealed{KeyId: []byte(id)} }

func folded(kind aggregate.Kind, facts ...proto.Message) *aggregate.Aggregate {
	a := aggregate.New(aggregate.Key{Kind: kind})
	for _, fact := range facts {
		a.Evolve(decider.Fact{Event: decidertest.At(decidertest.Now, fact)})
	}
	return a
}

func TestStandingText(t *testing.T) {
	t.Parallel()

	closedVote := func(version string, facts ...proto.Message) []proto.Message {
		return append(append([]proto.Message{&eventv1.DecisionPosed{Question: key("question" + version)}}, facts...),
			&eventv1.VotingOpened{}, &eventv1.VotingClosed{})
	}
	answer := func(id string, isYes bool) *eventv1.ActRecorded {
		return &eventv1.ActRecorded{Kind: eventv1.ActKind_ACT_KIND_FINAL_ACT, SameAsOutcome: isYes, Reason: key(id)}
	}
	first := append(closedVote("1",
		&eventv1.CharterWritten{Options: []*eventv1.Option{{Id: "a", Title: key("a1")}, {Id: "b", Title: key("b1")}}},
		&eventv1.ProposalAmended{Text: key("amendment")}),
		answer("no", false), &eventv1.InquiryMade{Text: key("inquiry")})
	after := func(facts ...proto.Message) *aggregate.Aggregate {
		return folded(aggregate.Decision, append(first[:len(first):len(first)], facts...)...)
	}

	second := closedVote("2", &eventv1.CharterWritten{Options: []*eventv1.Option{{Id: "b", Title: key("b2")}}})
	corrected := after(append([]proto.Message{&eventv1.DecisionCorrected{}}, second...)...)
	struck := after(&eventv1.DecisionStruck{})
	posedAgain := after(&eventv1.DecisionStruck{}, second[0])
	answeredAgain := after(&eventv1.ActTakenBack{Kind: eventv1.ActKind_ACT_KIND_FINAL_ACT}, answer("yes", true))
	meeting := folded(aggregate.Session, &eventv1.SessionPrepared{Title: key("old"), Place: key("here")},
		&eventv1.DocumentAdded{Number: 1, Title: key("photo")}, &eventv1.SessionDescribed{Title: key("new")})
	topic := folded(aggregate.Item, &eventv1.ItemProposed{Title: key("old")},
		&eventv1.AttachmentLinked{Title: key("link")}, &eventv1.ItemDescribed{Title: key("new")})
	group := folded(aggregate.Initiative, &eventv1.InitiativeOpened{Title: key("old")},
		&eventv1.InitiativeDescribed{Title: key("new")})

	for name, test := range map[string]struct {
		in                *aggregate.Aggregate
		field, text, want string
	}{
		"present wording":    {after(), "question", "question1", "question1"},
		"corrected wording":  {corrected, "question", "question1", "question2"},
		"corrected option":   {corrected, "title", "b1", "b2"},
		"removed option":     {corrected, "title", "a1", ""},
		"removed amendment":  {corrected, "text", "amendment", "question2"},
		"kept inquiry":       {corrected, "text", "inquiry", "inquiry"},
		"struck wording":     {struck, "question", "question1", ""},
		"struck inquiry":     {struck, "text", "inquiry", ""},
		"no outcome yet":     {posedAgain, "question", "question1", ""},
		"replaced answer":    {answeredAgain, "reason", "no", ""},
		"title of a meeting": {meeting, "title", "old", "new"},
		"removed place":      {meeting, "place", "here", ""},
		"title of a photo":   {meeting, "title", "photo", "photo"},
		"title of an item":   {topic, "title", "old", "new"},
		"title of a link":    {topic, "title", "link", "link"},
		"title of a group":   {group, "title", "old", "new"},
	} {
		standing, isOutdated := test.in.StandingText(decider.Words{Field: test.field, Sealed: key(test.text)})
		if got := string(standing.Sealed.GetKeyId()); got != test.want || isOutdated != (test.want != test.text) {
			t.Errorf("%s: got %q, outdated %v; want %q", name, got, isOutdated, test.want)
		}
	}
}

func TestKeysTakenBack(t *testing.T) {
	t.Parallel()

	const answered = eventv1.ActKind_ACT_KIND_FINAL_ACT
	request := folded(aggregate.Decision,
		&eventv1.DecisionPosed{Question: key("struck")}, &eventv1.DecisionStruck{},
		&eventv1.DecisionPosed{Question: key("wording")}, &eventv1.CharterWritten{Ratifier: key("addressee")},
		&eventv1.ActRecorded{Kind: answered, InSession: "csm:s1", Reason: key("reason")})
	group := folded(aggregate.Initiative, &eventv1.TaskTaken{Number: 1, Text: key("first")},
		&eventv1.TaskTaken{Number: 2, Text: key("other")}, &eventv1.TaskTaken{Number: 1, Text: key("second")})

	for name, test := range map[string]struct {
		in   *aggregate.Aggregate
		fact proto.Message
		want string
	}{
		"taken back":        {request, &eventv1.DecisionStruck{TakenBack: true}, "wording addressee reason"},
		"struck":            {request, &eventv1.DecisionStruck{}, ""},
		"undone answer":     {request, &eventv1.ActTakenBack{Kind: answered}, "reason"},
		"corrected answer":  {request, &eventv1.ActTakenBack{Kind: answered, Corrected: true}, ""},
		"task taken back":   {group, &eventv1.TaskEnded{Number: 1, TakenBack: true}, "first second"},
		"task that is done": {group, &eventv1.TaskEnded{Number: 1}, ""},
	} {
		keys := test.in.KeysTakenBack(decidertest.At(decidertest.Now, test.fact))
		if got := string(bytes.Join(keys, []byte(" "))); got != test.want {
			t.Errorf("%s: got keys %q, want %q", name, got, test.want)
		}
	}
}
