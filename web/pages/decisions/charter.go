package decisions

import (
	"cmp"
	"slices"

	"tavolo/pkg/domain/decision"
	"tavolo/pkg/domain/followup"
	"tavolo/pkg/formats/doc"
	"tavolo/pkg/text/catalogue"
	"tavolo/pkg/text/usertext"
	"tavolo/pkg/wording/outcometext"
	"tavolo/pkg/wording/rulenotes"
	"tavolo/pkg/wording/ruletext"
	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// Charter renders the rules that were fixed before the vote, such as the voting method, the threshold, the quorum and
// who must ratify the result.
func (b Builder) Charter() doc.Block {
	voteSettings, rule := b.Decision.Charter, b.Decision.Charter.GetRule()
	if rule == nil {
		return b.Empty("page/no-rule")
	}
	if b.hadNoVote() {
		return b.charterWithoutVote()
	}

	ballotSecrecy := b.Say("page/ballots-open")
	switch {
	case voteSettings.OnSlips:
		ballotSecrecy = b.Say("page/ballots-slips")
	case voteSettings.Secret:
		ballotSecrecy = b.Say("page/ballots-secret")
	case b.isVoteWithoutNames(): // the notebook does not ask how such a vote was held
		ballotSecrecy = ""
	}

	var printedCodeNotes []string
	if !b.Anonymous { // the notes name the voters who got a printed voting code
		printedCodeNotes = describePaperCodes(b.People, b.Decision)
	}

	secrecyWarning := ""
	if len(b.Decision.Comparable) > 0 { // comparing the result with a similar earlier vote could expose a ballot
		secrecyWarning = b.Say("page/comparable")
	}

	// A standing rule is the group's default voting rule. Its Source is free text that says where the rule comes from.
	standingRuleOrigin := b.quoteWithoutAuthor(b.Decision.GetStandingRule().GetSource())

	return doc.Facts(
		b.Fact("page/method", b.Label(rule.Method)),
		b.FactLines("page/options", b.optionTitles()),
		b.FactLines("page/conditions", b.optionConditions(rule)),
		b.FactLines("page/standing-rule", doc.OptionalLine(standingRuleOrigin)),
		b.FactLines("page/who-votes", b.voterLines()),
		b.Fact("page/holder", b.optionalName(rule.Holder)),
		b.FactLines("page/threshold", b.thresholdLines(rule)),
		b.FactLines("page/conditions", b.extraConditions(rule)),
		b.FactLines("page/quorum", b.requiredQuorum(rule)),
		b.Fact("page/tie", b.tieRuleText(rule)),
		b.FactLines("page/ratification", []doc.Line{b.ratificationLine(b.ratificationKind())}),
		b.Fact("page/precommitted", b.optionalName(voteSettings.PrecommittedBy)),
		b.Fact("page/ballots", ballotSecrecy),
		b.Fact("page/comparable-name", secrecyWarning),
		b.FactLines("page/codes", plainLines(printedCodeNotes)),
		b.Fact("page/role-promised", b.Label(voteSettings.RolePromised)),
		b.Fact("page/role-asked", b.Label(voteSettings.RoleAsked)),
		b.Fact("page/implementer", b.optionalName(voteSettings.Implementer)),
		b.Fact("page/due", b.FormatDay(voteSettings.Due)),
	)
}

// Public pages omit the ratifier, because that free text may be a person's name.
func (b Builder) ratificationLine(kind string) doc.Line {
	if ratifier := b.quoteWithoutAuthor(b.Decision.Ratifier); ratifier != nil {
		return append(doc.Plain(kind+": "), ratifier...)
	}
	return doc.Plain(kind)
}

func (b Builder) optionalName(participantID string) string {
	if participantID == "" {
		return ""
	}
	return b.Name(participantID)
}

func usesThreshold(rule *eventv1.Rule) bool {
	return rule.Method == eventv1.Method_METHOD_MAJORITY || rule.Method == eventv1.Method_METHOD_CONSTITUENCIES
}

func (b Builder) thresholdLines(rule *eventv1.Rule) (lines []doc.Line) {
	for _, bloc := range rule.Constituencies {
		namesOfGroupsInBloc := b.Constituencies(bloc.Of)
		thresholdText := ruletext.Threshold(string(b.Locale), bloc.Threshold, bloc.Base)
		lines = append(lines, doc.Plain(namesOfGroupsInBloc+": "+thresholdText))
	}

	isPlainMajority := rule.Method == eventv1.Method_METHOD_MAJORITY
	alsoHasOverallThreshold := rule.Method == eventv1.Method_METHOD_CONSTITUENCIES && rule.Threshold != nil
	if isPlainMajority || alsoHasOverallThreshold {
		lines = append(lines, doc.Plain(ruletext.Threshold(string(b.Locale), rule.Threshold, rule.Base)))
	}
	if rule.Method == eventv1.Method_METHOD_UNANIMITY && rule.Base != eventv1.Base_BASE_UNSPECIFIED && b.hasRuleNotes() {
		lines = append(lines, doc.Plain(catalogue.Rules.Say(string(b.Locale), "rule/base", "base", b.Label(rule.Base))))
	}

	return lines
}

func (b Builder) extraConditions(rule *eventv1.Rule) []doc.Line {
	lang, terms := string(b.Locale), b.terms()
	terms.ApprovingSides = nil // they stand beside the options

	vetoHolders, requiredSupporters := b.Names(rule.Veto), b.Names(rule.RequiresFor)
	if b.Anonymous && b.hasRuleNotes() { // a placeholder for each person would tell their number
		vetoHolders = ""
		if requiredSupporters != "" {
			requiredSupporters = rulenotes.NamedPeople(lang)
		}
	}

	named := ruletext.Conditions(lang, vetoHolders, requiredSupporters, rule.MinMembersFor)
	return plainLines(append(terms.Conditions(lang, b.Constituencies), named...))
}

// Some rules allow a "second call", which repeats the vote after a missed quorum. The quorum of the second call is then
// described too.
func (b Builder) requiredQuorum(rule *eventv1.Rule) (lines []doc.Line) {
	if rule.Call == decision.SecondCall {
		lines = append(lines, doc.Plain(b.Say("outcome_reason/second_call")+"."))
	}

	lines = append(lines, b.quorumLines(rule.Quorum)...)
	// Describe a repeated vote only if there is a quorum to miss. A bloc's minimum attendance is no such quorum.
	describesRepeatedVote := len(lines) > 0 && rule.SecondCall != nil
	lines = b.completeQuorumLines(rule, lines)
	if !describesRepeatedVote {
		return lines
	}

	lines = append(lines, b.Plain("page/second-call"))
	if delayMinutes := rule.SecondCall.AfterMinutes; delayMinutes > 0 {
		lines = append(lines, b.Plain("page/second-call-after", "n", delayMinutes))
	}

	secondQuorum := b.quorumLines(rule.SecondCall.Quorum)
	if len(secondQuorum) == 0 {
		secondQuorum = []doc.Line{b.Plain("page/quorum-none-now")}
	}

	return append(lines, secondQuorum...)
}

func (b Builder) quorumLines(quorum *eventv1.Quorum) []doc.Line {
	return plainLines(ruletext.Quorum(string(b.Locale), quorum, b.Constituency))
}

func (b Builder) completeQuorumLines(rule *eventv1.Rule, lines []doc.Line) []doc.Line {
	for _, bloc := range rule.Constituencies {
		if bloc.MinPresent > 0 && len(bloc.Of) > 0 {
			lines = append(lines, doc.Plain(ruletext.Present(string(b.Locale), b.Constituencies(bloc.Of), bloc.MinPresent)))
		}
	}

	if len(lines) > 0 {
		return lines
	}
	if b.Decision.Phase == apiv1.DecisionPhase_DECISION_PHASE_CLOSED {
		return []doc.Line{b.Plain("page/quorum-none")}
	}

	return []doc.Line{b.Plain("page/quorum-none-now")}
}

func (b Builder) tieRuleText(rule *eventv1.Rule) string {
	if decision.AmongOptions(rule.Method) && b.hasRuleNotes() {
		return b.Label(rule.Tie)
	}
	if !usesThreshold(rule) {
		return ""
	}

	tieBreak := cmp.Or(rule.Tie, eventv1.Tie_TIE_STATUS_QUO)
	text := b.Label(tieBreak)
	if tieBreak == eventv1.Tie_TIE_CHAIR && rule.Chair != "" && !b.Anonymous {
		text += " (" + b.Name(rule.Chair) + ")"
	}

	return text
}

// FollowUpActions lists what was done about the decision, oldest first: for example objections, ratification and
// implementation.
func (b Builder) FollowUpActions() []doc.Block {
	var items []doc.Line
	for _, followUp := range b.Decision.Acts {
		if b.Anonymous && slices.Contains(objectionKinds, followUp.Act.GetKind()) {
			continue // an objection reveals a person's vote, so public pages omit it
		}
		items = append(items, b.followUpLine(followUp))
	}
	return []doc.Block{b.BulletsOr(items, "page/no-acts")}
}

// objectionKinds lists the kinds of follow-up actions that concern an objection. Public pages omit these actions and
// their number, because an objection reveals an individual's vote.
var objectionKinds = []eventv1.ActKind{
	eventv1.ActKind_ACT_KIND_OBJECTION_RAISED, eventv1.ActKind_ACT_KIND_OBJECTION_INTEGRATED,
	eventv1.ActKind_ACT_KIND_OBJECTION_WITHDRAWN, eventv1.ActKind_ACT_KIND_OBJECTION_DISMISSED,
}

func (b Builder) followUpLine(view *apiv1.ActView) doc.Line {
	line := doc.Line{}
	if view.At != nil {
		line = line.Add(b.Date(view.At) + ": ")
	}

	return append(line, b.FollowUp(view)...)
}

// FollowUp describes a follow-up action on the decision, without its date.
func (b Builder) FollowUp(view *apiv1.ActView) doc.Line {
	title := b.Label(view.Act.GetKind()) + "."
	switch {
	case view.Step == followup.StepDone && b.callsReported(view):
		title = b.Say("page/step-done-reported")
	case b.isStep(view):
		title = outcometext.Step(string(b.Locale), view.Step, "")
	}
	return append(doc.Strong(title), b.followUpDetails(view)...)
}

// followUpDetails describes who took a follow-up action on the decision, with what effect and why. Each sentence starts
// with a space, so that the result can be appended to a line.
func (b Builder) followUpDetails(view *apiv1.ActView) (line doc.Line) {
	followUp := view.Act
	addSentence := func(text string) { line = line.Add(" " + text) }
	if !b.Anonymous {
		if followUp.GetBy() != "" {
			addSentence(b.Say("page/act-by", "who", b.Name(followUp.By)))
		}
		if followUp.GetObjector() != "" {
			addSentence(b.Say("page/act-objector", "who", b.Name(followUp.Objector)))
		}
		if followUp.GetOwner() != "" {
			addSentence(b.Say("page/act-owner", "who", b.Name(followUp.Owner)))
		}
	}

	if view.OtherBody != "" {
		addSentence(b.Say("page/step-body", "who", usertext.Isolate(view.OtherBody)))
	}
	switch {
	case followUp.GetByElectorate() && b.KeepsFormerWords:
		addSentence(b.Say("page/by-electorate"))
	case followUp.GetByElectorate(): // the record does not say that the same people took part
		addSentence(b.Say("page/by-group-itself"))
	}

	switch followUp.GetKind() {
	case eventv1.ActKind_ACT_KIND_FINAL_ACT:
		switch {
		case b.isStep(view): // its title says yes or no
		case followUp.SameAsOutcome:
			addSentence(b.Say("page/act-same"))
		default:
			addSentence(b.Say("page/act-other"))
		}
	case eventv1.ActKind_ACT_KIND_OBJECTION_DISMISSED:
		if followUp.AllowedByRule {
			addSentence(b.Say("page/act-allowed"))
		} else {
			addSentence(b.Say("page/act-not-allowed"))
		}
	}

	if followUp.GetDue() != "" {
		addSentence(b.Say("page/act-due", "day", b.FormatDay(followUp.Due)))
	}

	reasonAuthor := followUp.GetBy()
	if followUp.GetKind() == eventv1.ActKind_ACT_KIND_OBJECTION_RAISED {
		reasonAuthor = followUp.GetObjector() // By may be a proxy holder or facilitator who only entered the objection
	}
	if quotedReason := b.Quote(reasonAuthor, view.Reason); quotedReason != nil {
		line = line.Add(" "+b.Say("page/because")+" ", quotedReason...)
	}

	return line
}

func describePaperCodes(people doc.People, decision *apiv1.DecisionView) (descriptions []string) {
	for _, code := range decision.PaperCodes {
		recipient, issuer := people.Name(code.Participant), people.Name(code.GivenBy)
		if code.GivenBy == "" {
			issuer = people.Say("page/code-by-operator")
		}
		textKey := "page/code-given"
		if code.Ended {
			textKey = "page/code-ended"
		}
		issuedAt := people.Moment(code.At)
		descriptions = append(descriptions, people.Say(textKey, "who", recipient, "by", issuer, "when", issuedAt))
	}

	return descriptions
}

func (b Builder) charterWithoutVote() doc.Block {
	charter := b.Decision.Charter
	var quorum, lastWord []doc.Line
	if !b.isOutside() {
		quorum = b.quorumLines(charter.Rule.Quorum)
		lastWord = []doc.Line{b.ratificationLine(b.ratificationKind())}
	}

	return doc.Facts(
		b.Fact("page/method", b.methodName()),
		b.FactLines("page/standing-rule", doc.OptionalLine(b.quoteWithoutAuthor(b.Decision.GetStandingRule().GetSource()))),
		b.FactLines("page/quorum", quorum),
		b.FactLines("page/ratification", lastWord),
		b.Fact("page/implementer", b.optionalName(charter.Implementer)),
		b.Fact("page/due", b.FormatDay(charter.Due)),
	)
}
