package minutes

import (
	"strings"
	"testing"

	"google.golang.org/protobuf/proto"

	"tavolo/pkg/formats/doc/doctest"
	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	feedv1 "tavolo/proto/tavolo/feed/v1"
)

// The first page of the minutes names the chosen option and its votes,
// because "adopted" does not say which option won.
func TestMinutesNameTheChosenOption(t *testing.T) {
	t.Parallel()

	rule := func(m eventv1.Method) *eventv1.Charter { return &eventv1.Charter{Rule: &eventv1.Rule{Method: m}} }
	places := rule(eventv1.Method_METHOD_RANKED)
	places.Rule.Places = 2
	few := &apiv1.BoxView{Telling: eventv1.Telling_TELLING_OUTCOME}
	const adopted, rejected = eventv1.Outcome_OUTCOME_ADOPTED, eventv1.Outcome_OUTCOME_REJECTED
	const undecided = eventv1.Outcome_OUTCOME_NO_DECISION
	labels := map[eventv1.Outcome]string{adopted: "decided", rejected: "rejected", undecided: "no_decision"}

	for name, c := range map[string]struct {
		decision *apiv1.DecisionView
		place    [3]uint32
		votes    [3]uint64
		tied     bool
		want     []string
		unwanted string
	}{
		"one": {
			&apiv1.DecisionView{Outcome: adopted, Charter: rule(eventv1.Method_METHOD_ONE)}, [3]uint32{1}, [3]uint64{3, 1, 0},
			false, []string{"**Scelto**", "**Sabato** (3 voti)", "È stato scelto: **Sabato** (3 voti)", "| Voti |"}, "Approvata",
		},
		"dots": {
			&apiv1.DecisionView{Outcome: adopted, Charter: rule(eventv1.Method_METHOD_DOTS)}, [3]uint32{1}, [3]uint64{1, 0, 0},
			false, []string{"**Sabato** (1 punto)", "| Punti |"}, "Voti |",
		},
		"ranked": {
			&apiv1.DecisionView{Outcome: adopted, Charter: rule(eventv1.Method_METHOD_RANKED)}, [3]uint32{1}, [3]uint64{2, 1, 0},
			false, []string{"- **Sabato**\n", "| Quante altre ne batte |"}, "voti)",
		},
		"places": {
			&apiv1.DecisionView{Outcome: adopted, Charter: places}, [3]uint32{2, 1}, [3]uint64{2, 3, 0}, false,
			[]string{"**Domenica** e **Sabato**", "| Voti nell'ultimo conteggio |"}, "ne batte",
		},
		"none": {
			&apiv1.DecisionView{Outcome: rejected, Charter: rule(eventv1.Method_METHOD_ONE)}, [3]uint32{}, [3]uint64{0, 1, 2},
			false, []string{"**Nessuna di queste opzioni è stata scelta**"}, "Respinta",
		},
		"level": {
			&apiv1.DecisionView{
				Outcome: undecided, OutcomeReason: eventv1.OutcomeReason_OUTCOME_REASON_TIE_DEFERRED,
				Charter: rule(eventv1.Method_METHOD_ONE),
			},
			[3]uint32{}, [3]uint64{1, 1, 0}, true,
			[]string{"Nessuna decisione. I voti erano pari. Sono in parità: Sabato e Domenica."}, "Nessuna di queste opzioni",
		},
		"advice": {
			&apiv1.DecisionView{Outcome: undecided, OutcomeReason: eventv1.OutcomeReason_OUTCOME_REASON_NO_RULE, Charter: &eventv1.Charter{}}, [3]uint32{}, [3]uint64{}, false, []string{"| Opzione | Pareri |", "| Sabato | 2 |"}, "Voti |",
		},
		"few": {
			&apiv1.DecisionView{Outcome: adopted, Charter: rule(eventv1.Method_METHOD_ONE), Box: few}, [3]uint32{1}, [3]uint64{},
			false, []string{"- **Sabato**\n", "Si dice solo il risultato, senza numeri."}, "0 voti",
		},
		"few, yes": {
			&apiv1.DecisionView{Outcome: adopted, Charter: rule(eventv1.Method_METHOD_MAJORITY), Box: few}, [3]uint32{},
			[3]uint64{}, false, []string{"**Votato: sì**", "Si dice solo il risultato, senza numeri."}, "Opzione",
		},
		"few, on slips": {
			&apiv1.DecisionView{
				Outcome: adopted, Box: few,
				Charter: &eventv1.Charter{Rule: &eventv1.Rule{Method: eventv1.Method_METHOD_MAJORITY}, Secret: true, OnSlips: true},
			},
			[3]uint32{}, [3]uint64{}, false,
			[]string{"Il voto è stato segreto, su carta. Si dice solo il risultato, senza numeri."}, "A favore 0",
		},
		"lot, yes or no": {&apiv1.DecisionView{Outcome: rejected, OutcomeReason: eventv1.OutcomeReason_OUTCOME_REASON_TIE_LOT,
			Charter: rule(eventv1.Method_METHOD_MAJORITY),
			Lot: &apiv1.LotView{
				Seed: "s7", Hash: "ab12", Among: []string{"for", "against"},
			}}, [3]uint32{}, [3]uint64{}, false,
			[]string{"**Respinta**", "I voti a favore e contro erano pari, e ha deciso la sorte.", "«s7 against»", "ab12"},
			"Opzione"},
	} {
		t.Run(name, func(t *testing.T) {
			input := demoInput(t)
			view := input.Session.Items[0].Decisions[0]
			id := view.Id
			proto.Reset(view)
			proto.Merge(view, c.decision)
			view.Summary = &feedv1.Summary{Label: labels[view.Outcome]}

			view.Id, view.Question, view.Phase = id, "Quando?", apiv1.DecisionPhase_DECISION_PHASE_CLOSED
			if c.decision.Charter.GetRule().GetMethod() != eventv1.Method_METHOD_MAJORITY {
				for i, title := range []string{"Sabato", "Domenica", ""} {
					view.Options = append(view.Options, &apiv1.OptionView{
						Id: []string{"a", "b", "none"}[i], Title: title, Place: c.place[i], Votes: c.votes[i], Tied: c.tied && i < 2,
					})
				}
			}

			if name == "advice" {
				view.Options[0].Advised, view.Options[1].Advised = 2, 1
			}

			input.Session.Items, input.Roles = input.Session.Items[:1], nil
			input.Session.Items[0].Decisions = input.Session.Items[0].Decisions[:1]
			page := doctest.Markdown(t, buildMinutes("it", input))
			doctest.WantTexts(t, "minutes", page, c.want...)
			doctest.WantNoTexts(t, "minutes", page, c.unwanted)

			if c.place[0] > 0 {
				html := doctest.HTML(t, "it", buildMinutes("it", input))
				doctest.WantTexts(t, "page", html, `<span class="text"><strong>Sabato</strong></span>`)
			}
			if strings.HasPrefix(name, "few") { // withheld figures must not appear as 0
				doctest.WantNoTexts(t, "minutes", page, "| Opzione |")
			}
		})
	}
}
