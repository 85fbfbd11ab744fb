package decisions

import (
	"cmp"
	"strings"

	"tavolo/pkg/domain/decision"
	"tavolo/pkg/domain/disclosure"
	"tavolo/pkg/formats/doc"
	"tavolo/pkg/text/usertext"
	"tavolo/pkg/wording/outcometext"
	eventv1 "tavolo/proto/tavolo/event/v1"
	feedv1 "tavolo/proto/tavolo/feed/v1"
)

// RuleAndFinalDecider returns one line that summarizes the voting rule and says who makes the final decision. It
// returns "" if the decision has no rule yet.
func (b Builder) RuleAndFinalDecider() string {
	charter := b.Decision.Charter
	rule := charter.GetRule()
	if rule == nil {
		return ""
	}

	notes := b.terms().Sentences(string(b.Locale), b.Constituencies)
	summary := strings.Join(append([]string{b.ruleSummary(rule) + "."}, notes...), " ") + " "

	var finalDecider string
	switch {
	case b.isOutside():
		return b.Words().Whose
	case charter.OnlyAdvises:
		return summary + b.ratificationKind() + "."
	case charter.Ratification == eventv1.Ratification_RATIFICATION_LEGALITY:
		return summary + b.Say("page/last-check", "who", b.addresseeLabel(charter.Confirmer))
	case decision.NeedsConfirmation(charter):
		finalDecider = b.addresseeLabel(charter.Confirmer)
	case rule.Method == eventv1.Method_METHOD_SOLE:
		finalDecider = b.Name(rule.Holder)
	default:
		finalDecider = b.Say("page/opened-group")
	}

	return summary + b.Say("page/last-word", "who", finalDecider)
}

func (b Builder) ruleSummary(rule *eventv1.Rule) string {
	if rule.Method == eventv1.Method_METHOD_CONSTITUENCIES {
		var requiredGroupNames []string
		for _, bloc := range rule.Constituencies {
			requiredGroupNames = append(requiredGroupNames, b.Constituencies(bloc.Of))
		}
		if rule.Threshold != nil {
			requiredGroupNames = append(requiredGroupNames, b.Say("page/all-together"))
		}
		return b.Say("page/needs-sides", "who", strings.Join(requiredGroupNames, "; "))
	}

	tieCanPass := rule.Tie == eventv1.Tie_TIE_CHAIR || rule.Tie == eventv1.Tie_TIE_LOT
	if disclosure.IsSimpleMajority(rule) && !tieCanPass && !b.terms().Has(feedv1.RuleNote_RULE_NOTE_VETO) {
		return b.Say("page/needs-more-for")
	}
	if share := rule.Threshold.GetFraction(); share != nil {
		return b.Label(rule.Method) + " (" + fractionText(share) + ")"
	}
	return b.Label(rule.Method)
}

// addresseeLabel names those who answer, with the member who does so for them. Public pages get no title or name.
func (b Builder) addresseeLabel(confirmerID string) string {
	usualTitle := b.Say("page/management")
	if b.Decision.Charter.GetToOtherBody() {
		usualTitle = b.Words().To
	}
	if b.Anonymous {
		return usualTitle
	}

	title := cmp.Or(usertext.Isolate(b.Decision.Ratifier), usualTitle)
	if confirmerID == "" {
		return title
	}
	return title + " (" + b.Name(confirmerID) + ")"
}

// RemovedMembersWarning says how many people were removed from the group shortly before the vote. It returns "" if
// nobody was removed.
func (b Builder) RemovedMembersWarning() string {
	if len(b.Decision.Removed) == 0 {
		return ""
	}
	return b.Say("page/removed-before", "n", len(b.Decision.Removed))
}

// ConfirmationStatus renders how far a request has come. It returns nil if no answer is expected.
func (b Builder) ConfirmationStatus(words outcometext.Words) []doc.Block {
	if b.Decision.Request == nil {
		return nil
	}
	return append([]doc.Block{doc.Notice(words.Label + ". " + words.Course)}, b.reasonPanel()...)
}

// reasonPanel quotes the reason of the answer, or the latest news. Members also read a reason that may not leave the
// group.
func (b Builder) reasonPanel() []doc.Block {
	words, request := b.Words(), b.Decision.Request
	labelKey, reason := "page/latest-news", words.Reason
	if request.GetAnsweredAt() != nil {
		labelKey = "page/answer-reason"
	}
	if !b.Anonymous {
		reason = cmp.Or(request.GetReason(), reason)
	}
	if reason == "" {
		return nil
	}

	line, class := append(doc.Strong(b.Say(labelKey)+" "), doc.UserText(reason)...), "panel"
	if b.label() == decision.LabelRefused {
		class = "panel stop"
	}
	return []doc.Block{{Para: &doc.Para{Line: line, Class: class}}}
}
