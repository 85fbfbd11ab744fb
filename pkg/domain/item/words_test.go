package item_test

import (
	"testing"
	"time"

	"google.golang.org/protobuf/proto"

	"tavolo/pkg/decider/decidertest"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// These tests cover who may change a text (ownership.md, 5).

func key(name string) *eventv1.Sealed { return &eventv1.Sealed{KeyId: []byte(name), Version: 1} }

func keyed(name string) *commandv1.Text {
	return &commandv1.Text{Form: &commandv1.Text_Sealed{Sealed: key(name)}}
}

func from(participant string, capacity eventv1.Capacity) *eventv1.Actor {
	return &eventv1.Actor{Participant: participant, Capacity: capacity}
}

const (
	takesPart   = eventv1.Capacity_CAPACITY_PARTICIPANT
	facilitates = eventv1.Capacity_CAPACITY_FACILITATOR
)

// turnSeconds returns a contribution of u1, typed by enteredBy or by u1.
func turnSeconds(enteredBy string) *eventv1.ContributionRecorded {
	return &eventv1.ContributionRecorded{Session: "a:s1", Number: 1, By: "u1", Kind: statement, Seconds: 40, Text: key("first"), EnteredBy: enteredBy}
}

func mend(enteredBy string) *commandv1.WordContribution {
	return &commandv1.WordContribution{Session: "a:s1", Number: 1, By: "u1", Text: keyed("second"), EnteredBy: enteredBy}
}

func TestWhoSaidItCorrectsItAndTheKeyOfTheEarlierWordingIsNamed(t *testing.T) {
	t.Parallel()
	for _, typed := range []string{"", "u2"} {
		scenario(t).Given(proposed, turnSeconds(typed)).When(mend("")).
			Then(&eventv1.ContributionWorded{Session: "a:s1", Number: 1, Kind: statement, Text: key("second"), DestroyedKeys: [][]byte{[]byte("first")}})
	}
}

func TestWhoTypedItMendsTheTypingAndNobodyElseDoes(t *testing.T) {
	t.Parallel()
	scenario(t).Given(proposed, turnSeconds("u2")).When(mend("u2")).
		Then(&eventv1.ContributionWorded{Session: "a:s1", Number: 1, Kind: statement, Text: key("second"), EnteredBy: "u2", DestroyedKeys: [][]byte{[]byte("first")}})
	scenario(t).Given(proposed, turnSeconds("u3")).When(mend("u2")).Refused("item/words-of-speaker")
	scenario(t).Given(proposed, turnSeconds("")).When(mend("u2")).Refused("item/words-of-speaker")
}

func TestWordsTakenBackLeaveThatSomebodySpokeAndForHowLong(t *testing.T) {
	t.Parallel()

	back := &commandv1.WithdrawContribution{Session: "a:s1", Number: 1, By: "u1"}
	withdrawn := &eventv1.ContributionWithdrawn{Session: "a:s1", Number: 1, DestroyedKeys: [][]byte{[]byte("first")}}
	given := scenario(t).Given(proposed, turnSeconds("u2"))
	given.When(back).Then(withdrawn)
	given.When(&commandv1.WithdrawContribution{Session: "a:s1", Number: 1, By: "u2"}).Refused("item/not-their-words")
	given.When(&commandv1.WithdrawContribution{Session: "a:s1", Number: 2, By: "u1"}).Refused("item/no-such-contribution")
	after := given.Given(withdrawn)
	after.When(back).Then() // withdrawing again changes nothing

	if c := after.State().In("a:s1")[0]; c.Text != nil || c.Words.Sealed != nil || !c.Withdrawn || c.Seconds != 40 || c.By != "u1" || c.EnteredBy != "" {
		t.Errorf("what is left: %+v", c)
	}

	after.When(mend("u2")).Refused("item/words-of-speaker") // the person who typed the text cannot restore it
	after.When(mend("")).Then(&eventv1.ContributionWorded{Session: "a:s1", Number: 1, Kind: statement, Text: key("second")})
}

func TestWordsThatHarmSomebodyAreHiddenWithAReasonAndCanBeShownAgain(t *testing.T) {
	t.Parallel()

	hide := &commandv1.HideContribution{Session: "a:s1", Number: 1, Reason: keyed("why")}
	hidden := &eventv1.ContributionHidden{Session: "a:s1", Number: 1, Reason: key("why")}
	given := scenario(t).Given(proposed, turnSeconds(""), said("a:s1", 2))
	given.When(hide).Then(hidden)
	given.When(&commandv1.HideContribution{Session: "a:s1", Number: 1}).Refused("item/reason-missing")
	given.When(&commandv1.HideContribution{Session: "a:s1", Number: 2, Reason: keyed("why")}).Refused("item/no-words-to-hide")
	given.When(&commandv1.HideContribution{Session: "a:s1", Number: 3, Reason: keyed("why")}).Refused("item/no-such-contribution")
	given.When(&commandv1.HideContribution{Session: "a:s1", Number: 1, Show: true}).Then()
	after := given.Given(hidden)
	after.When(hide).Then()
	after.When(&commandv1.HideContribution{Session: "a:s1", Number: 1, Show: true}).Then(&eventv1.ContributionHidden{Session: "a:s1", Number: 1, Shown: true})

	if c := after.State().In("a:s1")[0]; !c.Hidden || !c.Words.Hidden || string(c.Reason.Sealed.GetKeyId()) != "why" || c.Text == nil {
		t.Errorf("hidden: %+v", c)
	}
	if c := after.Given(&eventv1.ContributionHidden{Session: "a:s1", Number: 1, Shown: true}).State().In("a:s1")[0]; c.Hidden || c.Words.Hidden || c.Words.Sealed == nil {
		t.Errorf("shown again: %+v", c)
	}
	if c := after.Given(&eventv1.ContributionWorded{Session: "a:s1", Number: 1, Kind: statement, Text: key("second")}).State().In("a:s1")[0]; c.Hidden || c.Words.Hidden {
		t.Errorf("said in other words, they are shown: %+v", c)
	}
}

func TestNumberOfCorrectionsStaysOnRecord(t *testing.T) {
	t.Parallel()
	later := decidertest.Now.Add(time.Hour)
	c := scenario(t).Given(
		proposed, turnSeconds("u2"),
		decidertest.At(later, &eventv1.ContributionWorded{
			Session: "a:s1", Number: 1, Kind: statement, Text: key("second"), EnteredBy: "u2",
		}),
	).State().In("a:s1")[0]
	if c.Corrections != 1 || !c.CorrectedAt.Equal(later) || c.EnteredBy != "u2" {
		t.Errorf("%d corrections, the last at %v by %q", c.Corrections, c.CorrectedAt, c.EnteredBy)
	}
}

func TestCorrectionCannotChangeAnotherPersonsText(t *testing.T) {
	t.Parallel()

	again := func(actor *eventv1.Actor) *commandv1.Command {
		c := decidertest.Command(&commandv1.CorrectContributions{Session: "a:s1", Contributions: []*commandv1.Contribution{{By: "u1", Kind: statement, Text: keyed("second")}}})
		c.Actor = actor
		return c
	}

	replaced := &eventv1.ContributionsCorrected{Session: "a:s1", DestroyedKeys: [][]byte{[]byte("first")},
		Contributions: []*eventv1.ContributionRecorded{{Session: "a:s1", Number: 1, By: "u1", Kind: statement, Text: key("second")}}}
	file := from("", eventv1.Capacity_CAPACITY_IMPORT)
	for _, c := range []struct {
		name     string
		recorded proto.Message
		actor    *eventv1.Actor
		refused  string
	}{
		{"a file corrects a file", decidertest.By(file, turnSeconds("")), file, ""},
		{
			"a file does not change what somebody wrote", decidertest.By(from("u1", takesPart), turnSeconds("")), file,
			"item/words-of-speaker",
		},
		{
			"who leads does not change what somebody wrote", decidertest.By(from("u1", takesPart), turnSeconds("")),
			from("u2", facilitates), "item/words-of-speaker",
		},
		{
			"who leads does not change what another typed", decidertest.By(from("u3", takesPart), turnSeconds("u3")),
			from("u2", facilitates), "item/words-of-speaker",
		},
		{
			"who leads corrects what they typed", decidertest.By(from("u2", facilitates), turnSeconds("u2")),
			from("u2", facilitates), "",
		},
	} {
		o := scenario(t).Given(proposed, c.recorded).When(again(c.actor))
		if c.refused != "" {
			o.Refused(c.refused)
		} else {
			o.Then(replaced)
		}
	}
}

func TestImportDoesNotRestoreAWithdrawnText(t *testing.T) {
	t.Parallel()
	c := decidertest.Command(&commandv1.CorrectContributions{Session: "a:s1", Contributions: []*commandv1.Contribution{{By: "u1", Kind: advice, Text: keyed("second")}}})
	c.Actor = from("", eventv1.Capacity_CAPACITY_IMPORT)
	corrected := &eventv1.ContributionsCorrected{Session: "a:s1", Contributions: []*eventv1.ContributionRecorded{{Session: "a:s1", Number: 1, By: "u1", Kind: advice}}}
	given := scenario(t).Given(proposed, turnSeconds(""), &eventv1.ContributionWithdrawn{
		Session: "a:s1", Number: 1, DestroyedKeys: [][]byte{[]byte("first")},
	})
	given.When(c).Then(corrected)

	if c := given.Given(corrected).State().In("a:s1")[0]; !c.Withdrawn {
		t.Errorf("after the file: %+v", c)
	}
}
