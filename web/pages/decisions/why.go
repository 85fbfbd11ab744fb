package decisions

import (
	"cmp"
	"math"
	"math/big"
	"net/url"
	"slices"
	"strconv"
	"strings"

	"google.golang.org/protobuf/proto"

	"tavolo/pkg/domain/role"
	"tavolo/pkg/formats/doc"
	"tavolo/pkg/readmodel/evidence"
	"tavolo/pkg/text/usertext"
	"tavolo/pkg/wording/roletext"
	apiv1 "tavolo/proto/tavolo/api/v1"
	feedv1 "tavolo/proto/tavolo/feed/v1"
	"tavolo/services/gateway/files"
	"tavolo/services/gateway/rpc"
	"tavolo/services/gateway/site"
	"tavolo/web/pages/internal/tabs"
	"tavolo/web/pages/people"
)

// showRoleExplanations serves the page that explains why someone had their role in a decision, such as "decisive" or
// "consultative". The parameter ?who= selects the person or stakeholder group. By default the page explains the roles
// of the reader, and of service users or the group.
func showRoleExplanations(r *site.Request) error {
	input, err := loadForMember(r)
	if err != nil {
		return err
	}

	filter, err := files.ParseExportRequest(files.WithOnlyFilters(r.Request))
	if err != nil {
		return err
	}
	period := proto.CloneOf(filter.Period)
	if !evidence.IsUserGroup(period.Who) { // it names the subject of this page
		period.Who = evidence.Strict
	}
	if input.ForEvaluators, err = loadEvaluatorsNotices(r, input, period); err != nil {
		return err
	}
	if r.URL.Query().Has("person") {
		return showPersonProof(r, input, filter.Period)
	}

	var roleHolderIDs []string
	if requested := r.URL.Query().Get("who"); requested != "" {
		if !role.IsGroup(requested) && r.Caller().Evaluates(r.InitiativeOf(input.Decision.Id)) {
			return r.Redirect(tabs.Links{Workspace: r.Workspace()}.Page(tabs.People))
		}
		roleHolderIDs = []string{requested}
	} else {
		for _, assignedRole := range rolesInDisplayOrder(input.Roles) {
			isMain := assignedRole.Who == evidence.Strict || role.IsOfGroup(assignedRole.Who)
			if isMain || (assignedRole.Participant != "" && assignedRole.Participant == input.Me) {
				roleHolderIDs = append(roleHolderIDs, roleHolderID(assignedRole))
			}
		}
		slices.Reverse(roleHolderIDs)
	}
	if newBuilder(r.Locale(), input).isStruck() {
		roleHolderIDs = nil
	}

	if evidence.IsUserGroup(filter.Period.Who) {
		if input.ServiceUsers, err = people.InDecision(r, input.Decision.Id, filter.Period); err != nil {
			return err
		}
	}

	var explanations []*apiv1.WhyResponse
	for _, holderID := range roleHolderIDs {
		request := &apiv1.WhyRequest{Workspace: input.Workspace, Decision: input.Decision.Id, Who: holderID}
		request.AsOf, request.KnownAt = filter.Period.AsOf, filter.Period.KnownAt
		explanation, err := rpc.Why.Call(r.Context(), r.API, request)
		if err != nil {
			return err
		}
		explanations = append(explanations, explanation)
	}

	return showAsOf(r, roleExplanationsPage(r.Locale(), input, explanations), filter.Period)
}

// roleHolderID returns the id of the person or stakeholder group whose role the judgement states, for use in URLs. For
// a person it returns the participant id, a pseudonym. It avoids their short id in judgement.Who, such as "u4", because
// that often reveals their stakeholder group.
func roleHolderID(judgement *apiv1.Judgement) string {
	return cmp.Or(judgement.Participant, judgement.Who)
}

func roleExplanationsPage(loc doc.Locale, input Input, explanations []*apiv1.WhyResponse) doc.Document {
	b := newBuilder(loc, input)
	page := doc.Document{Title: loc.Plain("page/to-why")}
	decisionText, state := doc.UserText(feedv1.Wording(b.Decision)), doc.Strong(b.DecisionState(b.Decision))
	page.Add(doc.Paragraph(decisionText.Add(" – ", state...)))
	page.Add(input.ForEvaluators...)
	if b.isStruck() {
		return page
	}

	var evidenceTables []doc.Block
	for i, explanation := range explanations {
		subjectName := b.Subject(explanation.Judgement)
		page.Add(doc.NewSection("why-"+doc.Itoa(i), doc.Plain(subjectName), b.roleExplanation(explanation)...))
		evidenceTables = append(evidenceTables, b.evidenceTable(subjectName, explanation))
	}
	page.Add(input.ServiceUsers...)

	var roleLinks []doc.Line
	headingKey := "page/why-sides"
	for _, judgement := range slices.DeleteFunc(rolesInDisplayOrder(b.Roles), b.isFormerMemberWithoutRole) {
		if judgement.Participant != "" && b.reader != "" && !b.facilitates {
			continue // a member's page is about herself and the group
		}
		if judgement.Participant != "" {
			headingKey = "page/why-everyone"
		}
		query := url.Values{"who": {roleHolderID(judgement)}}
		address := decisionPath(input.Workspace, b.Decision.Id) + "/why?" + query.Encode()
		link := doc.Line{{Text: b.Subject(judgement), Href: address}}
		roleLinks = append(roleLinks, link.Add(": ", b.roleWord(judgement)...))
	}
	notes := strings.Join(append(b.RoleNotes(), loc.Say("page/roles-mean")), " ")
	page.Add(loc.Section("everyone", headingKey, loc.BulletsOr(roleLinks, "page/no-roles-yet"), doc.Note(notes)))

	if len(evidenceTables) > 0 {
		page.Add(doc.Block{Fold: &doc.Collapsible{Title: loc.Say("page/details-codes"), Blocks: evidenceTables}})
	}

	return page
}

func (b Builder) roleExplanation(response *apiv1.WhyResponse) []doc.Block {
	assignedRole := response.Judgement
	c := b.roleCase(assignedRole)
	c.Summary = cmp.Or(response.Summary, c.Summary) // the response can be about an earlier day
	c.Absence = cmp.Or(c.Absence, roletext.OfWhy(response).Absence)

	blocks := []doc.Block{
		{Para: &doc.Para{Line: b.roleWord(assignedRole), Class: "lead"}},
		doc.Paragraph(doc.Plain(b.explain(c).String() + b.remarks(assignedRole, roletext.Remarks(c)))),
	}
	if source := response.StandingRule.GetSource(); source != "" {
		blocks = append(blocks, b.Paragraph("page/why-standing", "source", usertext.Isolate(source)))
	}

	var remedies []doc.Line
	obstacles, wouldBeDecisive := roletext.Obstacles(string(b.Locale), c, response)
	for _, obstacle := range obstacles {
		remedies = append(remedies, doc.Plain(obstacle.Text))
	}
	if len(remedies) > 0 && c.Absence == "" {
		blocks = append(blocks, b.Paragraph("why/in-the-way"), doc.Bullets(remedies))
	}
	if wouldBeDecisive {
		blocks = append(blocks, b.Paragraph("why/otherwise-decisive"))
	}

	for _, calculation := range response.Calculations {
		blocks = append(blocks, doc.Paragraph(doc.Plain(b.votesNeededText(calculation, b.Subject(assignedRole)))))
	}
	if response.RuleRecordedAfter && b.Decision.RecordedBy == "" { // after voting had opened
		blocks = append(blocks, b.Note("page/why-rule-late", "when", b.Moment(response.RuleRecordedAt)))
	}
	if figures := b.influenceFigures(response); len(figures) > 0 {
		blocks = append(blocks, doc.Bullets(figures))
	}

	if len(response.Proof) == 0 {
		blocks = append(blocks, b.Paragraph("page/why-no-proof"))
	} else {
		blocks = append(blocks, b.Paragraph("page/why-proof"), doc.Bullets(b.evidenceLines(response.Proof)))
	}
	return append(blocks, b.votingPower(assignedRole)...)
}

// votingPower is folded away with its assumption, because a side that always loses can have a high one. It is omitted
// for someone who can block the proposal, because a small number would mislead.
func (b Builder) votingPower(judgement *apiv1.Judgement) []doc.Block {
	var figures []doc.Line
	if power, isDefined := new(big.Rat).SetString(judgement.Power); isDefined && power.Sign() > 0 {
		figures = append(figures, b.Plain("page/why-power", "hundred", b.Decimal(roundedPercent(power))))
	} else if isDefined {
		figures = append(figures, b.Plain("page/why-power-zero"))
	}
	for _, flag := range []string{role.PowerEstimated, role.PowerLater} {
		if slices.Contains(judgement.Flags, flag) {
			figures = append(figures, b.Plain("flag/"+flag))
		}
	}
	if len(figures) == 0 || judgement.CanStop || !b.showsPower() {
		return nil
	}

	return []doc.Block{{Fold: &doc.Collapsible{
		Title: b.Say("page/why-power-title"), Blocks: []doc.Block{b.Paragraph("page/why-power-assumes"), doc.Bullets(figures)},
	}}}
}

func (b Builder) votesNeededText(calc *apiv1.Calculation, groupName string) string {
	totalVotes, otherGroupCode := calc.All, calc.Constituency
	if totalVotes == 1 {
		soleVoterGroupName := groupName
		if otherGroupCode != "" {
			soleVoterGroupName = b.Constituency(otherGroupCode)
		}
		return b.Say("page/why-votes-alone", "side", soleVoterGroupName)
	}

	text := b.Say("page/why-votes-needed", "whose", groupName, "votes", calc.Votes, "all", totalVotes, "needed", calc.Needed)
	if countedGroups := calc.Of; len(countedGroups) > 0 {
		text = b.Say("page/why-votes-of", "sides", b.Constituencies(countedGroups)) + " " + text
	}
	// Say how few members of that other stakeholder group could reach the threshold, and with how many votes.
	if headCount, theirVotes := calc.People, calc.Have; headCount > 0 {
		text += " " + b.Say("page/why-votes-others", "n", headCount, "have", theirVotes,
			"side", b.Constituency(otherGroupCode))
	}

	return text
}

func (b Builder) influenceFigures(response *apiv1.WhyResponse) (lines []doc.Line) {
	judgement, strength := response.Judgement, response.Strength
	addIf := func(applies bool, key string, pairs ...any) {
		if applies {
			lines = append(lines, b.Plain(key, pairs...))
		}
	}

	addIf(judgement.Pivotal == "true", "page/why-pivotal")
	addIf(judgement.Pivotal == "false", "page/why-not-pivotal")
	addIf(judgement.PivotalWithheld, "page/why-pivotal-withheld")
	addIf(strength.GetMargin() > 0, "page/why-margin", "n", strength.GetMargin())
	addIf(strength.GetSecondsAll() > 0, "page/why-spoke",
		"time", b.Duration(strength.GetSeconds()), "all", b.Duration(strength.GetSecondsAll()))
	addIf(strength.GetAdviceGiven() > 0, "page/why-advice",
		"given", strength.GetAdviceGiven(), "answered", strength.GetAdviceAnswered())

	return lines
}

// roundedPercent converts a positive fraction to a whole percentage. Below 1% it keeps one significant digit, such as
// 0.3, and it never returns less than 0.01.
func roundedPercent(share *big.Rat) float64 {
	fraction, _ := share.Float64()
	if fraction >= 0.01 {
		return math.Round(100 * fraction)
	}

	percent, _ := strconv.ParseFloat(strconv.FormatFloat(100*fraction, 'g', 1, 64), 64) // cannot fail
	return max(percent, 0.01)
}

func (b Builder) evidenceTable(subjectName string, response *apiv1.WhyResponse) doc.Block {
	table := b.Table("page/details-codes", "page/code-commit", "page/code-events")
	table.Caption = subjectName + ": R" + doc.Itoa(response.Judgement.Rule) + " · " + response.Judgement.Reason
	for _, commit := range response.Proof {
		table.AddRow(doc.Number(commit.Sequence), doc.Plain(strings.Join(commit.Events, ", ")))
	}

	return doc.Block{Table: table}
}
