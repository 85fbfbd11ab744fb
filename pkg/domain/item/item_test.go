package item_test

import (
	"testing"
	"time"

	"google.golang.org/protobuf/proto"

	"tavolo/pkg/domain/decider"
	"tavolo/pkg/domain/decider/decidertest"
	"tavolo/pkg/domain/decision"
	"tavolo/pkg/domain/item"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

func roll(participant string) (decision.Capacity, bool) {
	return decision.Capacity{Constituency: "user"}, participant == "u1" || participant == "u2"
}

func scenario(t *testing.T) decidertest.Scenario[item.State] {
	return decidertest.For(t, decidertest.Rules[item.State]{
		Decide: func(s *item.State, cmd *commandv1.Command) ([]*eventv1.Event, error) {
			return item.Decide(s, cmd, roll, decidertest.Now)
		},
		Evolve: item.Evolve,
	})
}

const (
	statement = eventv1.ContributionKind_CONTRIBUTION_KIND_STATEMENT
	advice    = eventv1.ContributionKind_CONTRIBUTION_KIND_ADVICE
	accepted  = eventv1.Reply_REPLY_ACCEPTED
)

var (
	sealed    = &eventv1.Sealed{KeyId: []byte("key"), Version: 1, Ciphertext: []byte("words")}
	words     = &commandv1.Text{Form: &commandv1.Text_Sealed{Sealed: sealed}}
	inClear   = &commandv1.Text{Form: &commandv1.Text_Clear{Clear: "because"}}
	proposed  = &eventv1.ItemProposed{Title: sealed, ProposedBy: "u1"}
	admitted  = &eventv1.ItemAdmitted{Reason: sealed}
	refused   = &eventv1.ItemRefused{Reason: sealed}
	withdrawn = &eventv1.ItemWithdrawn{}
	admit     = &commandv1.AdmitItem{Reason: words}
	refuse    = &commandv1.RefuseItem{Reason: words}
	withdraw  = &commandv1.WithdrawItem{}
)

func recorded(session string, number uint32) *eventv1.ContributionRecorded {
	return &eventv1.ContributionRecorded{Session: session, Number: number, By: "u1", Kind: statement}
}

func record(contributions ...*commandv1.Contribution) *commandv1.RecordContributions {
	return &commandv1.RecordContributions{Session: "a:s1", Contributions: contributions}
}

func TestItemIsProposedOnceByAMember(t *testing.T) {
	t.Parallel()
	propose := &commandv1.ProposeItem{Item: "a:i1", Title: words, ProposedBy: "u1"}
	scenario(t).When(propose).Then(proposed)
	scenario(t).Given(proposed).When(propose).Refused("item/already-proposed")
	scenario(t).When(&commandv1.ProposeItem{Item: "a:i1", ProposedBy: "x9"}).Refused("item/not-enrolled")
	scenario(t).When(&commandv1.ProposeItem{Item: "a:i1"}).Then(&eventv1.ItemProposed{})
}

func TestUnproposedItemRefusesCommands(t *testing.T) {
	t.Parallel()
	scenario(t).When(admit).Refused("item/unknown")
	scenario(t).When(record(&commandv1.Contribution{By: "u1", Kind: statement})).Refused("item/unknown")
}

func TestAdmittingOrRefusingNeedsAReason(t *testing.T) {
	t.Parallel()
	scenario(t).Given(proposed).When(refuse).Then(refused)
	scenario(t).Given(proposed).When(&commandv1.RefuseItem{}).Refused("item/reason-missing")
	scenario(t).Given(proposed).When(&commandv1.RefuseItem{Reason: inClear}).Refused("item/reason-missing")
	scenario(t).Given(proposed).When(&commandv1.AdmitItem{}).Refused("item/reason-missing")
}

func TestTheLifeOfAnItem(t *testing.T) {
	t.Parallel()

	speak := record(&commandv1.Contribution{By: "u1", Kind: statement})
	given := map[string]decidertest.Scenario[item.State]{
		"proposed": scenario(t).Given(proposed), "admitted": scenario(t).Given(proposed, admitted),
		"refused": scenario(t).Given(proposed, refused), "withdrawn": scenario(t).Given(proposed, withdrawn),
	}

	for phase, allows := range map[string]struct{ admit, refuse, withdraw, speak bool }{
		"proposed":  {true, true, true, true},
		"admitted":  {false, false, true, true},
		"refused":   {true, false, false, false},
		"withdrawn": {},
	} {
		for _, step := range []struct {
			allowed        bool
			command, event proto.Message
			refusal        string
		}{
			{allows.admit, admit, admitted, "item/not-proposed"},
			{allows.refuse, refuse, refused, "item/not-proposed"},
			{allows.withdraw, withdraw, withdrawn, "item/not-proposed"},
			{allows.speak, speak, recorded("a:s1", 1), "item/not-on-any-agenda"},
		} {
			if outcome := given[phase].When(step.command); step.allowed {
				outcome.Then(step.event)
			} else {
				outcome.Refused(step.refusal)
			}
		}
	}

	scenario(t).Given(proposed, withdrawn).When(admit).Refused("item/not-proposed")
	scenario(t).Given(proposed, refused).When(speak).Refused("item/not-on-any-agenda")
}

func TestContributionsAreNumberedPerSession(t *testing.T) {
	t.Parallel()
	contribution := &commandv1.Contribution{By: "u1", Kind: statement}
	scenario(t).Given(proposed, recorded("a:s1", 1), recorded("a:s2", 1), recorded("a:s2", 2)).When(record(contribution, contribution)).Then(recorded("a:s1", 2), recorded("a:s1", 3))
}

func TestContributionNeedsASpeakerAndAKind(t *testing.T) {
	t.Parallel()
	given := scenario(t).Given(proposed)
	given.When(record()).Refused("item/nothing-said")
	given.When(record(&commandv1.Contribution{Kind: statement})).Refused("item/nobody-said-it")
	given.When(record(&commandv1.Contribution{By: "x9", Kind: statement})).Refused("item/not-enrolled")
	given.When(record(&commandv1.Contribution{By: "u1", Kind: statement, EnteredBy: "x9"})).Refused("item/not-enrolled")
	given.When(record(&commandv1.Contribution{By: "u1"})).Refused("item/contribution-without-kind")
}

func TestAnswerRefersToAnEarlierContribution(t *testing.T) {
	t.Parallel()
	given := scenario(t).Given(proposed, recorded("a:s1", 1))
	given.When(record(&commandv1.Contribution{By: "u2", Kind: statement, Answers: 1, Reply: accepted})).
		Then(&eventv1.ContributionRecorded{Session: "a:s1", Number: 2, By: "u2", Kind: statement, Answers: 1, Reply: accepted})
	given.When(record(&commandv1.Contribution{By: "u2", Kind: statement, Answers: 2})).Refused("item/answers-nothing")
	given.When(record(&commandv1.Contribution{By: "u2", Kind: statement, Reply: accepted})).Refused("item/reply-without-answer")
	scenario(t).Given(proposed, recorded("a:s2", 1)).When(record(&commandv1.Contribution{By: "u2", Kind: statement, Answers: 1})).Refused("item/answers-nothing")
}

func TestCorrectionReplacesOneSessionsContributions(t *testing.T) {
	t.Parallel()
	correct := &commandv1.CorrectContributions{Session: "a:s1", Contributions: []*commandv1.Contribution{{By: "u2", Kind: advice, Text: words, Seconds: 30}}}
	corrected := &eventv1.ContributionsCorrected{Session: "a:s1", Contributions: []*eventv1.ContributionRecorded{{Session: "a:s1", Number: 1, By: "u2", Kind: advice, Text: sealed, Seconds: 30}}}
	given := scenario(t).Given(proposed, recorded("a:s1", 1), recorded("a:s1", 2), recorded("a:s2", 1))
	given.When(correct).Then(corrected)
	given.When(&commandv1.CorrectContributions{Session: "a:s1"}).Then(&eventv1.ContributionsCorrected{Session: "a:s1"})
	given.When(&commandv1.CorrectContributions{Session: "a:s1", Contributions: []*commandv1.Contribution{{By: "u1"}}}).Refused("item/contribution-without-kind")

	s := given.Given(corrected).State()
	if contributions := s.ContributionsIn("a:s1"); len(contributions) != 1 || contributions[0].By != "u2" || contributions[0].Words.Commit != "c5" || len(s.ContributionsIn("a:s2")) != 1 {
		t.Errorf("contributions = %v, want the corrected one of u2 in a:s1, and that of a:s2", s.Contributions)
	}
}

func TestDescribeItemReplacesTitleAndProposer(t *testing.T) {
	t.Parallel()
	described := &eventv1.ItemDescribed{Title: sealed, ProposedBy: "u2"}
	scenario(t).Given(proposed).When(&commandv1.DescribeItem{Title: words, ProposedBy: "u2"}).Then(described)
	scenario(t).Given(proposed).When(&commandv1.DescribeItem{ProposedBy: "x9"}).Refused("item/not-enrolled")
	if s := scenario(t).Given(proposed, described).State(); s.ProposedBy != "u2" || s.ProposedSeq != 2 || s.Phase != item.Proposed {
		t.Errorf("got proposer %q from commit %d in phase %v, want u2 from 2, proposed", s.ProposedBy, s.ProposedSeq, s.Phase)
	}
}

func TestEstimatedTimeIsADayAtMost(t *testing.T) {
	t.Parallel()
	scenario(t).When(&commandv1.ProposeItem{Title: words, Minutes: 1440}).Then(&eventv1.ItemProposed{Title: sealed, Minutes: 1440})
	scenario(t).When(&commandv1.ProposeItem{Minutes: 1441}).Refused("item/too-long")
	scenario(t).Given(proposed).When(&commandv1.DescribeItem{Minutes: 1441}).Refused("item/too-long")
	scenario(t).Given(proposed).When(&commandv1.DescribeItem{Minutes: 20}).Then(&eventv1.ItemDescribed{Minutes: 20})

	if s := scenario(t).Given(&eventv1.ItemProposed{Minutes: 5}, &eventv1.ItemDescribed{Minutes: 20}).State(); s.Minutes != 20 {
		t.Errorf("Minutes = %d, want 20", s.Minutes)
	}
}

func TestEarlierTitlesStayVisible(t *testing.T) {
	t.Parallel()
	later := decidertest.Now.Add(time.Hour)
	s := scenario(t).Given(proposed, &eventv1.ItemDescribed{Title: sealed}, decidertest.At(later, &eventv1.ItemDescribed{Title: sealed})).State()
	if len(s.Wordings) != 2 || s.Wordings[0].Title.Commit != "c1" || s.Wordings[1].Title.Commit != "c2" || !s.Wordings[1].Until.Equal(later) || s.Title.Commit != "c3" {
		t.Errorf("got the earlier titles %+v and the title %+v, want those of c1 and c2, and c3", s.Wordings, s.Title)
	}
}

func TestReasonIsThatOfTheLastChange(t *testing.T) {
	t.Parallel()
	if s := scenario(t).Given(proposed, refused).State(); s.Reason.Commit != "c2" || s.Reason.Field != "reason" {
		t.Errorf("Reason after the refusal = %+v, want the reason of c2", s.Reason)
	}
	if s := scenario(t).Given(proposed, refused, admitted).State(); s.Reason.Commit != "c3" {
		t.Errorf("Reason after the admission = %+v, want that of c3", s.Reason)
	}
}

func TestAttachmentNumbersAreNotReused(t *testing.T) {
	t.Parallel()

	link := &commandv1.LinkAttachment{Title: words, Url: words, By: "u1"}

	linked := func(number uint32) *eventv1.AttachmentLinked {
		return &eventv1.AttachmentLinked{Number: number, Title: sealed, Url: sealed, By: "u1"}
	}

	remove, removed := &commandv1.RemoveAttachment{Number: 1}, &eventv1.AttachmentRemoved{Number: 1}
	scenario(t).Given(proposed).When(link).Then(linked(1))
	scenario(t).Given(proposed, linked(1)).When(link).Then(linked(2))
	scenario(t).Given(proposed, linked(1)).When(remove).Then(removed)
	scenario(t).Given(proposed, linked(1), removed).When(remove).Refused("item/no-such-attachment")
	scenario(t).Given(proposed, linked(1), removed).When(link).Then(linked(2))
	scenario(t).Given(proposed).When(&commandv1.LinkAttachment{Title: words, Url: words, By: "x9"}).Refused("item/not-enrolled")
	scenario(t).Given(proposed).When(&commandv1.LinkAttachment{Title: words, Url: inClear}).Refused("item/attachment-incomplete")
	scenario(t).Given(proposed).When(&commandv1.LinkAttachment{Url: words}).Refused("item/attachment-incomplete")

	s := scenario(t).Given(proposed, linked(1), linked(2), removed).State()
	if len(s.Attachments) != 1 || s.Attachments[0].Number != 2 || s.Attachments[0].URL.Field != "url" || s.Attachments[0].Title.Field != "title" || s.Attachments[0].URL.Commit != "c3" {
		t.Errorf("Attachments = %+v, want only number 2, from c3", s.Attachments)
	}
}

func TestItemRefusesOtherCommands(t *testing.T) {
	t.Parallel()
	scenario(t).Given(proposed).When(&commandv1.OpenSession{}).Refused("item/not-its-command")
}

func TestCloneIsIndependent(t *testing.T) {
	t.Parallel()

	given := scenario(t).Given(proposed, recorded("a:s1", 1), recorded("a:s1", 2), handRaised("u1"), handRaised("u2"), &eventv1.AttachmentLinked{Number: 1}, &eventv1.AttachmentLinked{Number: 2})
	s := given.State()
	for _, f := range []*eventv1.Event{
		decidertest.At(decidertest.Now, recorded("a:s1", 3)),
		decidertest.At(decidertest.Now, &eventv1.ContributionsCorrected{Session: "a:s1"}),
		decidertest.At(decidertest.Now, &eventv1.ContributionWorded{Session: "a:s1", Number: 1, Kind: advice, Text: sealed}),
		decidertest.At(decidertest.Now, &eventv1.HandLowered{Session: "a:s1", Participant: "u1"}),
		decidertest.At(decidertest.Now, &eventv1.FloorGiven{Session: "a:s1", Participant: "u1"}),
		decidertest.At(decidertest.Now, &eventv1.AttachmentRemoved{Number: 1}),
		decidertest.At(decidertest.Now, &eventv1.ItemDescribed{}),
	} {
		item.Evolve(s.Clone(), decider.Fact{Seq: 99, Event: f})
		if diff := decidertest.Differ(given.State(), s); diff != "" {
			t.Errorf("folding %s into the clone changed the original:\n%s", f.Name(), diff)
		}
	}
}
