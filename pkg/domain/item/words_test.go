package item_test

import (
	"testing"
	"time"

	"google.golang.org/protobuf/proto"

	"tavolo/pkg/domain/decider/decidertest"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// These tests cover who may change a text (ownership.md, 5).

func key(name string) *eventv1.Sealed { return &eventv1.Sealed{KeyId: []byte(name), Version: 1} }

func sealedText(name string) *commandv1.Text {
	return &commandv1.Text{Form: &commandv1.Text_Sealed{Sealed: key(name)}}
}

func actorAs(participant string, capacity eventv1.Capacity) *eventv1.Actor {
	return &eventv1.Actor{Participant: participant, Capacity: capacity}
}

const (
	asParticipant = eventv1.Capacity_CAPACITY_PARTICIPANT
	asFacilitator = eventv1.Capacity_CAPACITY_FACILITATOR
)

func typedText(enteredBy string) *eventv1.ContributionRecorded {
	return &eventv1.ContributionRecorded{Session: "a:s1", Number: 1, By: "u1", Kind: statement, Seconds: 40, Text: key("first"), EnteredBy: enteredBy}
}

func correctText(enteredBy string) *commandv1.WordContribution {
	return &commandv1.WordContribution{Session: "a:s1", Number: 1, By: "u1", Text: sealedText("second"), EnteredBy: enteredBy}
}

func TestSpeakerCorrectsTextAndDestroysTheEarlierOne(t *testing.T) {
	t.Parallel()
	for _, typist := range []string{"", "u2"} {
		scenario(t).Given(proposed, typedText(typist)).When(correctText("")).
			Then(&eventv1.ContributionWorded{Session: "a:s1", Number: 1, Kind: statement, Text: key("second"), DestroyedKeys: [][]byte{[]byte("first")}})
	}
}

func TestOnlyTheTypistCorrectsATypedText(t *testing.T) {
	t.Parallel()
	scenario(t).Given(proposed, typedText("u2")).When(correctText("u2")).
		Then(&eventv1.ContributionWorded{Session: "a:s1", Number: 1, Kind: statement, Text: key("second"), EnteredBy: "u2", DestroyedKeys: [][]byte{[]byte("first")}})
	scenario(t).Given(proposed, typedText("u3")).When(correctText("u2")).Refused("item/words-of-speaker")
	scenario(t).Given(proposed, typedText("")).When(correctText("u2")).Refused("item/words-of-speaker")
}

func TestWithdrawnTextKeepsSpeakerAndDuration(t *testing.T) {
	t.Parallel()

	withdrawText := &commandv1.WithdrawContribution{Session: "a:s1", Number: 1, By: "u1"}
	withdrawn := &eventv1.ContributionWithdrawn{Session: "a:s1", Number: 1, DestroyedKeys: [][]byte{[]byte("first")}}
	given := scenario(t).Given(proposed, typedText("u2"))
	given.When(withdrawText).Then(withdrawn)
	given.When(&commandv1.WithdrawContribution{Session: "a:s1", Number: 1, By: "u2"}).Refused("item/not-their-words")
	given.When(&commandv1.WithdrawContribution{Session: "a:s1", Number: 2, By: "u1"}).Refused("item/no-such-contribution")
	after := given.Given(withdrawn)
	after.When(withdrawText).Then() // withdrawing again changes nothing

	if c := after.State().ContributionsIn("a:s1")[0]; c.Text != nil || c.Words.Sealed != nil || !c.Withdrawn || c.Seconds != 40 || c.By != "u1" || c.EnteredBy != "" {
		t.Errorf("withdrawn contribution = %+v, want only its speaker and duration", c)
	}

	after.When(correctText("u2")).Refused("item/words-of-speaker") // the person who typed the text cannot restore it
	after.When(correctText("")).Then(&eventv1.ContributionWorded{Session: "a:s1", Number: 1, Kind: statement, Text: key("second")})
}

func TestTextIsHiddenWithAReasonAndShownAgain(t *testing.T) {
	t.Parallel()

	hide := &commandv1.HideContribution{Session: "a:s1", Number: 1, Reason: sealedText("why")}
	hidden := &eventv1.ContributionHidden{Session: "a:s1", Number: 1, Reason: key("why")}
	given := scenario(t).Given(proposed, typedText(""), recorded("a:s1", 2))
	given.When(hide).Then(hidden)
	given.When(&commandv1.HideContribution{Session: "a:s1", Number: 1}).Refused("item/reason-missing")
	given.When(&commandv1.HideContribution{Session: "a:s1", Number: 2, Reason: sealedText("why")}).Refused("item/no-words-to-hide")
	given.When(&commandv1.HideContribution{Session: "a:s1", Number: 3, Reason: sealedText("why")}).Refused("item/no-such-contribution")
	given.When(&commandv1.HideContribution{Session: "a:s1", Number: 1, Show: true}).Then()
	after := given.Given(hidden)
	after.When(hide).Then()
	after.When(&commandv1.HideContribution{Session: "a:s1", Number: 1, Show: true}).Then(&eventv1.ContributionHidden{Session: "a:s1", Number: 1, Shown: true})

	if c := after.State().ContributionsIn("a:s1")[0]; !c.Hidden || !c.Words.Hidden || string(c.Reason.Sealed.GetKeyId()) != "why" || c.Text == nil {
		t.Errorf("hidden contribution = %+v, want it hidden, with its text and the reason", c)
	}
	if c := after.Given(&eventv1.ContributionHidden{Session: "a:s1", Number: 1, Shown: true}).State().ContributionsIn("a:s1")[0]; c.Hidden || c.Words.Hidden || c.Words.Sealed == nil {
		t.Errorf("contribution shown again = %+v, want its text visible", c)
	}
	if c := after.Given(&eventv1.ContributionWorded{Session: "a:s1", Number: 1, Kind: statement, Text: key("second")}).State().ContributionsIn("a:s1")[0]; c.Hidden || c.Words.Hidden {
		t.Errorf("reworded contribution = %+v, want it visible", c)
	}
}

func TestNumberOfCorrectionsStaysOnRecord(t *testing.T) {
	t.Parallel()
	later := decidertest.Now.Add(time.Hour)
	c := scenario(t).Given(
		proposed, typedText("u2"),
		decidertest.At(later, &eventv1.ContributionWorded{
			Session: "a:s1", Number: 1, Kind: statement, Text: key("second"), EnteredBy: "u2",
		}),
	).State().ContributionsIn("a:s1")[0]
	if c.Corrections != 1 || !c.CorrectedAt.Equal(later) || c.EnteredBy != "u2" {
		t.Errorf("got %d corrections, the last at %v by %q, want 1 at %v by u2", c.Corrections, c.CorrectedAt, c.EnteredBy, later)
	}
}

func TestCorrectionCannotChangeAnotherPersonsText(t *testing.T) {
	t.Parallel()

	correction := &commandv1.CorrectContributions{
		Session: "a:s1", Contributions: []*commandv1.Contribution{{By: "u1", Kind: statement, Text: sealedText("second")}},
	}
	replaced := &eventv1.ContributionsCorrected{Session: "a:s1", DestroyedKeys: [][]byte{[]byte("first")},
		Contributions: []*eventv1.ContributionRecorded{{Session: "a:s1", Number: 1, By: "u1", Kind: statement, Text: key("second")}}}
	importer := actorAs("", eventv1.Capacity_CAPACITY_IMPORT)
	for _, c := range []struct {
		name     string
		recorded proto.Message
		actor    *eventv1.Actor
		refused  string
	}{
		{"a file corrects a file", decidertest.By(importer, typedText("")), importer, ""},
		{
			"a file does not change a speaker's own text", decidertest.By(actorAs("u1", asParticipant), typedText("")), importer,
			"item/words-of-speaker",
		},
		{
			"a facilitator does not change a speaker's own text", decidertest.By(actorAs("u1", asParticipant), typedText("")),
			actorAs("u2", asFacilitator), "item/words-of-speaker",
		},
		{
			"a facilitator does not change what another typed", decidertest.By(actorAs("u3", asParticipant), typedText("u3")),
			actorAs("u2", asFacilitator), "item/words-of-speaker",
		},
		{
			"a facilitator corrects what they typed", decidertest.By(actorAs("u2", asFacilitator), typedText("u2")),
			actorAs("u2", asFacilitator), "",
		},
	} {
		o := scenario(t).Given(proposed, c.recorded).When(decidertest.Asked(c.actor, correction))
		if c.refused != "" {
			o.Refused(c.refused)
		} else {
			o.Then(replaced)
		}
	}
}

func TestImportDoesNotRestoreAWithdrawnText(t *testing.T) {
	t.Parallel()
	c := decidertest.Command(&commandv1.CorrectContributions{Session: "a:s1", Contributions: []*commandv1.Contribution{{By: "u1", Kind: advice, Text: sealedText("second")}}})
	c.Actor = actorAs("", eventv1.Capacity_CAPACITY_IMPORT)
	corrected := &eventv1.ContributionsCorrected{Session: "a:s1", Contributions: []*eventv1.ContributionRecorded{{Session: "a:s1", Number: 1, By: "u1", Kind: advice}}}
	given := scenario(t).Given(proposed, typedText(""), &eventv1.ContributionWithdrawn{
		Session: "a:s1", Number: 1, DestroyedKeys: [][]byte{[]byte("first")},
	})
	given.When(c).Then(corrected)

	if c := given.Given(corrected).State().ContributionsIn("a:s1")[0]; !c.Withdrawn {
		t.Errorf("contribution after the import = %+v, want it withdrawn", c)
	}
}
