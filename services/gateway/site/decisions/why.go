package decisions

import (
	"math"
	"math/big"
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"time"

	"tavolo/pkg/catalogue"
	"tavolo/pkg/domain/evidence"
	"tavolo/pkg/typed"
	apiv1 "tavolo/proto/tavolo/api/v1"
	feedv1 "tavolo/proto/tavolo/feed/v1"
	"tavolo/services/gateway/rpc"
	"tavolo/services/gateway/site"
	"tavolo/services/gateway/site/doc"
)

// showRoleExplanations serves the explanation of a role in a decision. The parameter ?who= selects the person or group.
// By default the page explains the roles of the reader and of service users.
func showRoleExplanations(r *site.Request) error {
	input, err := loadForMember(r)
	if err != nil {
		return err
	}

	var subjectIDs []string
	if requested := r.URL.Query().Get("who"); requested != "" {
		subjectIDs = []string{requested}
	} else {
		for _, judgement := range rolesInDisplayOrder(input.Roles) {
			isServiceUsers := judgement.Who == evidence.Strict
			isReader := judgement.Participant != "" && judgement.Participant == input.Me
			if isServiceUsers || isReader {
				subjectIDs = append(subjectIDs, subjectID(judgement))
			}
		}
		slices.Reverse(subjectIDs) // the reader comes first
	}

	var explanations []*apiv1.WhyResponse
	for _, who := range subjectIDs {
		request := &apiv1.WhyRequest{Workspace: input.Workspace, Decision: input.Decision.Id, Who: who}
		explanation, err := rpc.Why.Call(r.Context(), r.API, request)
		if err != nil {
			return err
		}
		explanations = append(explanations, explanation)
	}

	return r.Show(http.StatusOK, roleExplanationsPage(r.Locale(), input, explanations))
}

// subjectID returns the id for ?who= in the URL that explains a person's or a stakeholder group's role. A person is
// identified by their pseudonym, because their short id in judgement.Who (such as "u4") often reveals their group.
func subjectID(judgement *apiv1.Judgement) string {
	if judgement.Participant != "" {
		return judgement.Participant
	}
	return judgement.Who
}

// roleExplanationsPage builds the page that explains why some people or stakeholder groups had their role in a decision.
// Links to the explanations of all roles follow, and then the supporting events in a collapsed section.
func roleExplanationsPage(loc doc.Locale, input Input, explanations []*apiv1.WhyResponse) doc.Document {
	b := newBuilder(loc, input)
	page := doc.Document{Title: loc.Plain("page/to-why")}
	wording, state := doc.OwnWords(feedv1.Wording(b.Decision)), doc.Strong(b.DecisionState(b.Decision))
	page.Add(doc.Paragraph(wording.Add(" – ", state...)))

	var evidenceTables []doc.Block
	for i, explanation := range explanations {
		subjectName := b.Subject(explanation.Judgement)
		page.Add(doc.NewSection("why-"+doc.Itoa(i), doc.Plain(subjectName), b.roleExplanation(explanation)...))
		evidenceTables = append(evidenceTables, b.evidenceTable(subjectName, explanation))
	}

	var roleLinks []doc.Line
	for _, judgement := range slices.DeleteFunc(rolesInDisplayOrder(b.Roles), b.isFormerMemberWithoutRole) {
		query := url.Values{"who": {subjectID(judgement)}}
		address := decisionPath(input.Workspace, b.Decision.Id) + "/why?" + query.Encode()
		link := doc.Line{{Text: b.Subject(judgement), Href: address}}
		roleLinks = append(roleLinks, link.Add(": ", b.RoleName(judgement.Role)...))
	}
	page.Add(loc.Section("everyone", "page/why-everyone", loc.BulletsOr(roleLinks, "page/no-roles-yet")))

	if len(evidenceTables) > 0 {
		page.Add(doc.Block{Fold: &doc.Collapsible{Title: loc.Say("page/details-codes"), Blocks: evidenceTables}})
	}
	doc.SetLevels(page.Blocks, 2) // sections start at <h2>

	return page
}

// roleExplanation renders why a person or group had their role in a decision: the reason, what prevented a decisive
// role, the relevant figures, and the events that prove it.
func (b Builder) roleExplanation(response *apiv1.WhyResponse) []doc.Block {
	judgement := response.Judgement
	blocks := []doc.Block{
		{Para: &doc.Para{Line: b.RoleName(judgement.Role), Class: "lead"}},
		doc.Paragraph(doc.Plain(b.detailedRoleReason(judgement))),
	}
	// A standing rule is the group's usual way of deciding. Own isolates right-to-left text.
	if source := response.StandingRule.GetSource(); source != "" {
		blocks = append(blocks, b.Paragraph("page/why-standing", "source", typed.Own(source)))
	}

	var remedies []doc.Line
	for _, obstacle := range response.Obstacles {
		remedies = append(remedies, b.Plain("remedy/"+obstacle.Remedy))
	}
	if len(remedies) > 0 {
		blocks = append(blocks, b.Paragraph("why/in-the-way"), doc.Bullets(remedies))
		if response.DecisiveWithout { // without the obstacles, the role would have been decisive
			blocks = append(blocks, b.Paragraph("why/otherwise-decisive"))
		}
	}

	for _, calculation := range response.Calculations {
		text := b.votesNeededText(calculation, b.Subject(judgement))
		blocks = append(blocks, doc.Paragraph(doc.Plain(text)))
	}
	if response.RuleRecordedAfter { // after voting had opened
		blocks = append(blocks, b.Note("page/why-rule-late", "when", b.Moment(response.RuleRecordedAt)))
	}
	if figures := b.influenceFigures(response); len(figures) > 0 {
		blocks = append(blocks, doc.Bullets(figures))
	}

	if len(response.Proof) == 0 {
		return append(blocks, b.Paragraph("page/why-no-proof"))
	}
	return append(blocks, b.Paragraph("why/proof"), doc.Bullets(b.evidenceLines(response.Proof)))
}

// votesNeededText compares the votes of the stakeholder group named groupName with the number that the rule required.
func (b Builder) votesNeededText(calc *apiv1.Calculation, groupName string) string {
	totalVotes, otherGroup := calc.All, calc.Constituency
	if totalVotes == 1 { // one person decides alone
		deciderGroupName := groupName
		if otherGroup != "" {
			deciderGroupName = b.Constituency(otherGroup)
		}
		return b.Say("page/why-votes-alone", "side", deciderGroupName)
	}

	text := b.Say("page/why-votes-needed", "whose", groupName, "votes", calc.Votes, "all", totalVotes, "needed", calc.Needed)
	if countedGroups := calc.Of; len(countedGroups) > 0 { // the threshold counts only these groups' votes
		text = b.Say("page/why-votes-of", "sides", b.Constituencies(countedGroups)) + " " + text
	}
	// Say how many people of the other group would have enough votes on their own.
	if headCount, theirVotes := calc.People, calc.Have; headCount > 0 {
		text += " " + b.Say("page/why-votes-others", "n", headCount, "have", theirVotes, "side", b.Constituency(otherGroup))
	}

	return text
}

// influenceFigures returns a sentence for each available measure of a person's or group's influence on the decision,
// such as voting power, the margin of the vote and speaking time.
func (b Builder) influenceFigures(response *apiv1.WhyResponse) (lines []doc.Line) {
	judgement, figures := response.Judgement, response.Strength
	addIf := func(applies bool, key string, pairs ...any) {
		if applies {
			lines = append(lines, b.Plain(key, pairs...))
		}
	}

	// Omit the voting power of someone who can block the proposal, because a small number would mislead.
	if power, isDefined := new(big.Rat).SetString(judgement.Power); isDefined && !judgement.CanStop {
		addIf(power.Sign() == 0, "page/why-power-zero")
		addIf(power.Sign() > 0, "page/why-power", "hundred", b.Decimal(roundedPercent(power)))
	}

	// A voter is pivotal if voting differently would have changed the outcome.
	addIf(judgement.Pivotal == "true", "page/why-pivotal")
	addIf(judgement.Pivotal == "false", "page/why-not-pivotal")
	addIf(judgement.PivotalWithheld, "page/why-pivotal-withheld")
	addIf(figures.GetMargin() > 0, "page/why-margin", "n", figures.GetMargin())
	addIf(figures.GetSecondsAll() > 0, "page/why-spoke",
		"time", b.Duration(figures.GetSeconds()), "all", b.Duration(figures.GetSecondsAll()))
	addIf(figures.GetAdviceGiven() > 0, "page/why-advice",
		"given", figures.GetAdviceGiven(), "answered", figures.GetAdviceAnswered())

	return lines
}

// roundedPercent converts a positive fraction to a whole percentage. Below 1% it keeps one significant digit, such as
// 0.3, and it never returns less than 0.01.
func roundedPercent(share *big.Rat) float64 {
	fraction, _ := share.Float64()
	if fraction >= 0.01 {
		return math.Round(100 * fraction)
	}

	oneDigitText := strconv.FormatFloat(100*fraction, 'g', 1, 64)
	percent, _ := strconv.ParseFloat(oneDigitText, 64) // cannot fail
	return max(percent, 0.01)
}

// evidenceLines describes the event log commits that determined someone's role in a decision. Each line has the time
// and the events of one commit. Consecutive identical lines are listed once.
func (b Builder) evidenceLines(commits []*apiv1.Proof) (lines []doc.Line) {
	var previousText string
	for _, commit := range commits {
		var descriptions []string
		for _, eventName := range commit.Events {
			if catalogue.Pages.Has("event/" + eventName) {
				descriptions = append(descriptions, b.Say("event/"+eventName))
			}
		}
		for _, ballotOrigin := range commit.Ballots { // how the commit's ballots were recorded
			descriptions = append(descriptions, b.Label(ballotOrigin))
		}

		text := b.Moment(commit.OccurredAt) + ": " + strings.Join(descriptions, "; ")
		recordingDelay := commit.RecordedAt.AsTime().Sub(commit.OccurredAt.AsTime())
		if recordingDelay > time.Hour { // imported minutes or a correction
			text += " (" + b.Say("page/why-recorded", "when", b.Moment(commit.RecordedAt)) + ")"
		}
		if text != previousText {
			lines = append(lines, doc.Plain(text))
			previousText = text
		}
	}

	return lines
}

// evidenceTable lists the event log commits that determined someone's role in a decision, with their sequence numbers
// and event names. The caption cites the rule that assigned the role, such as "R4".
func (b Builder) evidenceTable(subjectName string, response *apiv1.WhyResponse) doc.Block {
	table := b.Table("page/details-codes", "page/code-commit", "page/code-events")
	table.Caption = subjectName + ": R" + doc.Itoa(response.Judgement.Rule) + " · " + response.Judgement.Reason
	for _, commit := range response.Proof {
		table.AddRow(doc.Number(commit.Sequence), doc.Plain(strings.Join(commit.Events, ", ")))
	}

	return doc.Block{Table: table}
}
