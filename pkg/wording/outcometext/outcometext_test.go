package outcometext

import (
	"encoding/json"
	"os"
	"regexp"
	"strings"
	"testing"

	"google.golang.org/protobuf/encoding/protojson"
	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/domain/decision"
	"tavolo/pkg/text/catalogue"
	feedv1 "tavolo/proto/tavolo/feed/v1"
)

func TestOutcomesAreWordedAsInTheSharedCases(t *testing.T) {
	file, err := os.ReadFile("testdata/cases.json")
	if err != nil {
		t.Fatal(err)
	}
	var cases []struct {
		Lang, Label, Tone, Sentences string
		Summary                      json.RawMessage
		Names                        Names
	}
	if err := json.Unmarshal(file, &cases); err != nil {
		t.Fatal(err)
	}

	for _, c := range cases {
		summary := &feedv1.Summary{}
		if err := protojson.Unmarshal(c.Summary, summary); err != nil {
			t.Fatal(err)
		}
		got := Of(c.Lang, summary, c.Names)
		if got.Label != c.Label || got.Tone != c.Tone || got.SentencesIn(c.Lang) != c.Sentences {
			t.Errorf("Of(%v) = %q, %q, %q; want %q, %q, %q",
				summary, got.Label, got.Tone, got.SentencesIn(c.Lang), c.Label, c.Tone, c.Sentences)
		}
	}
}

func TestMinutesAndFeedsKeepTheReleasedWords(t *testing.T) {
	const whose = "Richiesta o parere del gruppo, per la direzione."
	for label, want := range map[string]string{"unsent": "Da inviare", "replaced": "Sostituita"} {
		summary := &feedv1.Summary{Kind: "request", Label: label, Circumstances: []string{"asked_again"}}
		for _, got := range []Words{AsPublished("it", summary, Names{}), InMinutes("it", summary, Names{})} {
			if got.Label != want || got.Whose != whose {
				t.Errorf("%s reads %q, %q; want %q, %q", label, got.Label, got.Whose, want, whose)
			}
		}
	}
}

func TestMinutesTellThePassingOnBeforeTheAnswer(t *testing.T) {
	for label, answer := range map[string]string{"done": "yes", "refused": "no"} {
		request := &feedv1.RequestSummary{Answer: answer, WrittenDown: true, Body: "Comune", PassedOnAt: &timestamppb.Timestamp{}}
		got := AfterLabelInMinutes("en", &feedv1.Summary{Kind: "request", Label: label, Request: request}, Names{}).Course
		if want := "passed on to: Comune. The answer is " + answer + ". That is the answer of Comune."; !strings.Contains(got, want) {
			t.Errorf("%s reads %q, want it to contain %q", label, got, want)
		}
	}
}

func TestOnlyItsOwnDecisionIsCalledTheGroups(t *testing.T) {
	claimsDecision := regexp.MustCompile(`(?i)approv|proposta è passata|group decided|ha deciso il gruppo|^(decided|decisa)$`)
	for _, lang := range catalogue.Languages() {
		for _, label := range decision.Labels() {
			if !catalogue.Pages.Has("outcome/" + string(label)) {
				t.Errorf("the label %s has no text", label)
			}
			if label == decision.LabelDecided { // the rules give it to the group's decisions alone
				continue
			}

			for _, kind := range []decision.Kind{decision.KindRequest, decision.KindMemberRequest, decision.KindOutside} {
				words := AsPublished(lang, &feedv1.Summary{Label: string(label), Kind: string(kind)}, Names{})
				if claimsDecision.MatchString(words.Label) || claimsDecision.MatchString(words.Sentences()) {
					t.Errorf("%s, %s in %s = %+v, want no word of a decision by the group", kind, label, lang, words)
				}
			}
		}
	}
}
