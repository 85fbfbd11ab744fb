package rulenotes_test

import (
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"google.golang.org/protobuf/proto"
	"pgregory.net/rapid"

	"tavolo/pkg/domain/decision"
	"tavolo/pkg/domain/session"
	"tavolo/pkg/text/catalogue"
	"tavolo/pkg/wording/rulenotes"
	eventv1 "tavolo/proto/tavolo/event/v1"
	feedv1 "tavolo/proto/tavolo/feed/v1"
)

const (
	someDoNotVote = feedv1.RuleNote_RULE_NOTE_SOME_DO_NOT_VOTE
	veto          = feedv1.RuleNote_RULE_NOTE_VETO
	weightsDiffer = feedv1.RuleNote_RULE_NOTE_WEIGHTS_DIFFER
	isNo          = feedv1.RuleNote_RULE_NOTE_ABSTENTION_IS_NO
	mayBeNo       = feedv1.RuleNote_RULE_NOTE_ABSTENTION_MAY_BE_NO
)

// ordinaryVote is a simple majority of two service users and two professionals, who are all at the meeting.
func ordinaryVote() (*decision.State, *session.State) {
	vote := &decision.State{Phase: decision.Closed, Charter: &eventv1.Charter{
		Rule:       &eventv1.Rule{Method: eventv1.Method_METHOD_MAJORITY},
		Electorate: &eventv1.Electorate{Rule: eventv1.ElectorateRule_ELECTORATE_RULE_HERE},
	}}
	meeting := &session.State{}
	for i, side := range []string{"user", "user", "professional", "professional"} {
		id := string(rune('a' + i))
		vote.Electors = append(vote.Electors, &eventv1.Elector{
			Participant: id, Constituency: side, Standing: eventv1.Standing_STANDING_BINDING_VOTE, Weight: 1, Present: true,
		})
		meeting.Seats = append(meeting.Seats, session.Seat{Participant: id})
	}
	return vote, meeting
}

func TestNotesFollowTheVoters(t *testing.T) {
	t.Parallel()

	list := func(v *decision.State) { v.Charter.Electorate.Rule = eventv1.ElectorateRule_ELECTORATE_RULE_LISTED }
	for name, c := range map[string]struct {
		change func(*decision.State, *session.State)
		want   []feedv1.RuleNote
	}{
		"ordinary": {change: func(*decision.State, *session.State) {}},
		"an adviser": {func(v *decision.State, _ *session.State) {
			v.Electors[0].Standing = eventv1.Standing_STANDING_CONSULTED
		}, []feedv1.RuleNote{someDoNotVote}},
		"an adviser under a rule that names sides": {change: func(v *decision.State, _ *session.State) {
			v.Electors[0].Standing, v.Charter.Electorate.Constituencies = eventv1.Standing_STANDING_CONSULTED, []string{"professional"}
		}},
		"a recused person with a veto and a weight": {func(v *decision.State, _ *session.State) {
			v.Electors[0].Recused, v.Electors[0].Standing, v.Electors[0].Weight = true, eventv1.Standing_STANDING_VETO, 3
		}, []feedv1.RuleNote{someDoNotVote}},
		"a person who is kept out": {func(v *decision.State, _ *session.State) {
			v.Planned = []*eventv1.Elector{{Participant: "e", Standing: eventv1.Standing_STANDING_NONE}}
		}, []feedv1.RuleNote{someDoNotVote}},
		"a person who came after the close": {change: func(_ *decision.State, m *session.State) {
			m.Seats = append(m.Seats, session.Seat{Participant: "e"})
		}},
		"a list without an attendee": {func(v *decision.State, _ *session.State) {
			list(v)
			v.Electors = v.Electors[1:]
		}, []feedv1.RuleNote{someDoNotVote}},
		"a list without an absent member": {change: func(v *decision.State, m *session.State) {
			list(v)
			m.Seats = append(m.Seats, session.Seat{Participant: "e", Absent: true})
		}},
		"a list with a duplicate that was merged later": {change: func(v *decision.State, m *session.State) {
			list(v)
			m.Seats[0].MergedInto = "e"
			m.Seats = append(m.Seats, session.Seat{Participant: "e"})
		}},
		"minutes that name no voter": {change: func(v *decision.State, _ *session.State) {
			v.Charter.Electorate, v.Electors = nil, nil
		}},
		"a planned veto": {func(v *decision.State, _ *session.State) {
			v.Electors[0].Standing = eventv1.Standing_STANDING_VETO
			v.Phase, v.Planned, v.Electors = decision.Posed, v.Electors, nil
		}, []feedv1.RuleNote{veto}},
		"one greater weight": {func(v *decision.State, _ *session.State) {
			v.Electors[0].Weight = 2
		}, []feedv1.RuleNote{weightsDiffer}},
		"equal weights": {change: func(v *decision.State, _ *session.State) {
			for _, elector := range v.Electors {
				elector.Weight = 2
			}
		}},
		"a majority of those present": {func(v *decision.State, _ *session.State) {
			v.Charter.Rule.Base = eventv1.Base_BASE_PRESENT
		}, []feedv1.RuleNote{isNo}},
		"a required yes": {func(v *decision.State, _ *session.State) {
			v.Charter.Rule.RequiresFor = []string{"a"}
		}, []feedv1.RuleNote{veto, mayBeNo}},
		"an agreement with a guest": {change: func(v *decision.State, _ *session.State) {
			v.Charter.Rule.Method, v.Electors[0].Standing = eventv1.Method_METHOD_AGREEMENT, eventv1.Standing_STANDING_INFORMED
		}},
	} {
		vote, meeting := ordinaryVote()
		c.change(vote, meeting)
		if diff := cmp.Diff(c.want, rulenotes.Of(vote.Charter.Rule, vote, meeting)); diff != "" {
			t.Errorf("notes with %s (-want +got):\n%s", name, diff)
		}
	}
}

func drawVote(t *rapid.T) (*decision.State, *session.State) {
	threshold := rapid.SampledFrom([]*eventv1.Threshold{
		nil, {Of: &eventv1.Threshold_Majority{Majority: true}}, {Of: &eventv1.Threshold_Votes{Votes: 2}},
		{Of: &eventv1.Threshold_Fraction{Fraction: &eventv1.Fraction{Numerator: 2, Denominator: 3}}},
	})
	base := rapid.Map(rapid.Int32Range(0, 3), func(n int32) eventv1.Base { return eventv1.Base(n) })
	rarely := func(name string) bool { return rapid.IntRange(0, 5).Draw(t, name) == 5 }

	vote, meeting := ordinaryVote()
	rule := vote.Charter.Rule
	rule.Method = eventv1.Method(rapid.Int32Range(1, int32(eventv1.Method_METHOD_CONSTITUENCIES)).Draw(t, "method"))
	rule.Threshold, rule.Base = threshold.Draw(t, "threshold"), base.Draw(t, "base")
	if rule.Method == eventv1.Method_METHOD_CONSTITUENCIES {
		for _, side := range []string{"user", "professional"} {
			rule.Constituencies = append(rule.Constituencies,
				&eventv1.ConstituencyRule{Of: []string{side}, Threshold: threshold.Draw(t, side), Base: base.Draw(t, side)})
		}
	}

	if rarely("named veto") {
		rule.Veto = []string{"a"}
	}
	if rarely("veto") {
		vote.Electors[0].Standing = eventv1.Standing_STANDING_VETO
	}
	if rarely("required yes") {
		rule.RequiresFor = []string{"a"}
	}
	if rarely("people in favour") {
		rule.MinMembersFor = 3
	}
	if rarely("weight") {
		vote.Electors[2].Weight = 3
	}
	return vote, meeting
}

// The count is the oracle for what the notes say of the first voter's abstention and no.
func TestNotesAgreeWithTheCount(t *testing.T) {
	t.Parallel()

	const yes, no, abstain = eventv1.Choice_CHOICE_FOR, eventv1.Choice_CHOICE_AGAINST, eventv1.Choice_CHOICE_ABSTAIN
	choices := []eventv1.Choice{yes, no, abstain}

	rapid.Check(t, func(t *rapid.T) {
		vote, meeting := drawVote(t)
		terms := rulenotes.Terms{Notes: rulenotes.Of(vote.Charter.Rule, vote, meeting)}
		passes := func(electors []*eventv1.Elector, ballots ...eventv1.Choice) bool {
			result := decision.NewPoll(vote.Charter.Rule, electors).Outcome(func(i int) eventv1.Choice { return ballots[i] })
			return result.Outcome == eventv1.Outcome_OUTCOME_ADOPTED
		}

		for n := range 27 {
			b, c, d := choices[n%3], choices[n/3%3], choices[n/9]
			withAbstention, withNo := passes(vote.Electors, abstain, b, c, d), passes(vote.Electors, no, b, c, d)
			switch {
			case terms.Has(isNo) && withAbstention != withNo:
				t.Fatalf("beside %v %v %v, an abstention passes: %t, and a no: %t; want the same", b, c, d, withAbstention, withNo)
			case terms.IsAbstentionNeutral() && withAbstention != passes(vote.Electors[1:], b, c, d):
				t.Fatalf("beside %v %v %v, an abstention changes the result, although it is called neutral", b, c, d)
			case terms.Has(veto) && withNo:
				t.Fatalf("beside %v %v %v, the proposal passes against a veto", b, c, d)
			}
		}
	})
}

func TestNotesIgnoreExchangedSides(t *testing.T) {
	t.Parallel()

	rapid.Check(t, func(t *rapid.T) {
		vote, meeting := drawVote(t)
		want := rulenotes.Of(vote.Charter.Rule, vote, meeting)

		first, third := proto.CloneOf(vote.Electors[0]), proto.CloneOf(vote.Electors[2])
		vote.Electors[0].Constituency, vote.Electors[2].Constituency = third.Constituency, first.Constituency
		if diff := cmp.Diff(want, rulenotes.Of(vote.Charter.Rule, vote, meeting)); diff != "" {
			t.Errorf("notes after the exchange (-want +got):\n%s", diff)
		}
	})
}

func TestEveryNoteHasItsOwnSentence(t *testing.T) {
	t.Parallel()

	for _, lang := range catalogue.Languages() {
		var seen []string
		for number, name := range feedv1.RuleNote_name {
			if number == 0 {
				continue
			}

			got := rulenotes.Terms{Notes: []feedv1.RuleNote{feedv1.RuleNote(number)}}.Sentences(lang, nil)
			if len(got) != 1 || slices.Contains(seen, got[0]) || strings.ContainsAny(got[0], "/…0123456789") {
				t.Fatalf("%s in %s = %q, want one sentence of its own, without a number", name, lang, got)
			}
			seen = append(seen, got[0])
		}
	}
}
