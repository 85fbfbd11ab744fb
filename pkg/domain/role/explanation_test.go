package role_test

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"

	"pgregory.net/rapid"

	"tavolo/pkg/domain/role"
	"tavolo/pkg/formats/minutesfile"
	"tavolo/pkg/readmodel/outcomesummary"
	"tavolo/pkg/testkit/longrun"
	"tavolo/pkg/text/catalogue"
	"tavolo/pkg/wording/roletext"
	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// The sentences of pkg/wording/roletext are tested here, because the cases of the rules are.

// notFromMinutes need a meeting held in Tavolo, the table of people, or a member's view. The tests of pkg/wording/roletext have them.
var notFromMinutes = []string{
	"page/part-they-asked-again", "page/part-they-questioned-before", "page/part-they-not-at-meeting",
	"page/part-they-excused", "page/part-they-not-in-room", "page/part-they-advice-unused",
	"page/part-they-few-secret-ballots", "page/settled-rule-replaced",
}

// rareSeeds draw what the quick run would miss, such as a no and a yes in one file, or a sole decider's claimed consensus.
var rareSeeds = []int{2265, 2732, 6754, 8804}

func TestExplanationsAreTrueOfTheRecord(t *testing.T) {
	t.Parallel()

	reached, reported := map[string]bool{}, map[string]bool{}
	check := func(name string, c *role.Case) {
		for _, party := range c.Parties() {
			judgement, _ := role.JudgeOf(c, party.Who)
			reached[fmt.Sprint(judgement.Rule, judgement.Reason)] = true
			for _, sentence := range explanationOf(c, party, judgement) {
				reached[sentence] = true
				if holds := truth[sentence]; (holds == nil || !holds(story{c, party})) && !reported[sentence] {
					reported[sentence] = true
					t.Errorf("%q is untrue of %s (%s), or has no condition, in %s", sentence, party.Who, formatRole(judgement), name)
				}
			}
		}
	}

	for i, worked := range reasonCases {
		check(worked.name, reasonCase(t, i))
	}
	for seed := range 15000 {
		if seed >= longrun.Choose(1500, 15000) && !slices.Contains(rareSeeds, seed) {
			continue
		}
		f := rapid.Custom(drawAnyWay).Example(seed)
		c := caseOf(t, f)
		c.OnlyRoles = true
		addWhatFilesLack(c, seed)
		check(fmt.Sprintf("seed %d: %s", seed, formatMinutes(f)), c)
	}

	for _, row := range rowsToReach() {
		if !reached[row] {
			t.Errorf("no case reaches %q", row)
		}
	}
}

func rowsToReach() []string {
	rows := slices.Collect(maps.Keys(truth))
	for _, rule := range role.Rules {
		for _, given := range rule.Gives {
			rows = append(rows, fmt.Sprint(rule.ID, given.Reason))
		}
	}
	for _, key := range catalogue.Pages.Codes("en") {
		isRow := strings.HasPrefix(key, "page/part-they-") || strings.HasPrefix(key, "page/settled-")
		if isRow && !slices.Contains(notFromMinutes, key) {
			rows = append(rows, strings.TrimSuffix(catalogue.Pages.Say("en", key, "whose", "the management's"), "."))
		}
	}
	return rows
}

// explanationOf returns each sentence without its full stop, and then each obstacle.
func explanationOf(c *role.Case, party role.Party, j role.Judgement) []string {
	why := &apiv1.WhyResponse{
		Judgement: &apiv1.Judgement{Who: j.Who, Role: string(j.Role), Rule: uint32(j.Rule), Reason: string(j.Reason), Flags: j.Flags},
		Summary:   outcomesummary.Of(c.Decision),
	}
	var obstacles []role.Obstacle
	obstacles, why.DecisiveWithout = c.Obstacles(party)
	for _, obstacle := range obstacles {
		why.Obstacles = append(why.Obstacles, &apiv1.Obstacle{Remedy: obstacle.Remedy})
	}

	sentences := strings.Split(strings.TrimSuffix(roletext.Explain("en", roletext.OfWhy(why)).String(), "."), ". ")
	shown, wouldBeDecisive := roletext.Obstacles("en", roletext.OfWhy(why), why)
	for _, obstacle := range shown {
		fact, _, _ := strings.Cut(obstacle.Text, ";")
		sentences = append(sentences, fact)
	}
	if wouldBeDecisive {
		sentences = append(sentences, "would have been decisive")
	}
	return sentences
}

// drawAnyWay adds agreements, outside decisions, opinions and answers to the votes of the invariants.
func drawAnyWay(t *rapid.T) *minutesfile.File {
	if chance(t, "options", 1, 10) {
		return drawOptionMinutes(t)
	}

	f := drawMinutes(t)
	d := &f.Items[0].Decisions[0]
	switch rapid.SampledFrom([]string{"vote", "agreement", "vote", "agreement", "elsewhere"}).Draw(t, "way") {
	case "agreement":
		withoutBallots(d, &minutesfile.Rule{Method: minutesfile.MethodAgreement}, minutesfile.StandingConsent)
		d.Electorate[0].Present, d.Electorate[1].Present = true, true
		drawRequest(t, d)
	case "elsewhere":
		rule := &minutesfile.Rule{Method: minutesfile.MethodElsewhere, ByManagement: rapid.Bool().Draw(t, "management")}
		withoutBallots(d, rule, rapid.SampledFrom([]minutesfile.Standing{minutesfile.StandingConsulted, minutesfile.StandingInformed}).Draw(t, "heard"))
		d.Acts = nil
	}
	return f
}

func withoutBallots(d *minutesfile.Decision, rule *minutesfile.Rule, standing minutesfile.Standing) {
	*d = minutesfile.Decision{ID: d.ID, Charter: &minutesfile.Charter{Rule: rule}, Electorate: d.Electorate, Acts: d.Acts}
	d.Acts = slices.DeleteFunc(d.Acts, func(a minutesfile.Act) bool { return a.Objector != "" })
	d.Electorate = slices.DeleteFunc(d.Electorate, func(e minutesfile.Elector) bool { return e.Participant[0] == 'b' })
	for i, e := range d.Electorate {
		d.Electorate[i] = minutesfile.Elector{Participant: e.Participant, Standing: standing, Weight: 1, Present: e.Present}
	}
}

func drawRequest(t *rapid.T, d *minutesfile.Decision) {
	switch rapid.SampledFrom([]string{"", "request", "opinion", "legality"}).Draw(t, "kind") {
	case "":
		return
	case "legality":
		d.Charter.Ratification = minutesfile.RatificationLegality
		return
	case "request":
		d.Charter.Ratification = minutesfile.RatificationMerit
	case "opinion":
		d.Charter.OnlyAdvises = true
	}

	if d.Charter.ToOtherBody = d.Charter.OnlyAdvises && rapid.Bool().Draw(t, "other body"); d.Charter.ToOtherBody {
		d.Charter.Ratifier = "Comune"
	}
	step := rapid.SampledFrom([]string{"", "yes", "part", "no", "answered", "called off"}).Draw(t, "step")
	same, at := step != "no", sessionEnd.AddDate(0, 0, 3)
	d.Charter.OpenQuestion = d.Charter.OnlyAdvises && step == "answered"
	if step == "called off" {
		d.Acts = []minutesfile.Act{{Kind: minutesfile.ActCalledOff, At: at, WrittenAt: at}}
	} else if step != "" {
		d.Acts = []minutesfile.Act{{Kind: minutesfile.ActFinalAct, By: "dir", SameAsOutcome: &same, InPart: step == "part", At: at}}
	}
}

func addWhatFilesLack(c *role.Case, seed int) {
	if seed%5 == 0 {
		c.Decision.Sources = []*eventv1.ConsultedSource{{Answered: 2, Respondents: []string{"v2", "b0"}}}
	}
	if seed%11 == 0 && c.Decision.IsAgreement() && c.Decision.IsAdopted() {
		c.Decision.AnswersCounted = &eventv1.AgreementAnswersCounted{Answers: &eventv1.AgreementAnswers{AnyDenied: true}}
	}
}
