package decisions

import (
	"cmp"
	"slices"

	"tavolo/pkg/domain/decision"
	"tavolo/pkg/domain/edition"
	"tavolo/pkg/formats/doc"
	"tavolo/pkg/formats/export"
	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// Electorate renders a table with the number of voters in each stakeholder group, such as service users or families. A
// second table lists the voters by name. Evaluators get counts in its place. Public pages omit it, and hide counts that
// are too small to publish.
func (b Builder) Electorate() []doc.Block {
	if b.Decision.VotersWithheld {
		return []doc.Block{b.Note("page/voters-withheld")}
	}
	if count := b.Decision.Headcount; count != nil {
		return b.electorateInCounts(count)
	}
	if len(export.Electors(b.Decision)) == 0 {
		return []doc.Block{b.Empty("page/no-electorate")}
	}

	voters := export.Voters(b.Decision)
	if b.Anonymous {
		return b.fillPublicElectorate(b.emptySidesTable(), voters)
	}

	if len(b.Decision.Sides) == 0 { // members get them only for a closed vote whose rule counts sides
		return []doc.Block{{Table: b.electorTable()}}
	}

	return []doc.Block{{Table: b.sidesTable(len(voters))}, {Table: b.electorTable()}}
}

func (b Builder) emptySidesTable() *doc.Table {
	return b.Table("page/electorate-caption", "page/constituency", "page/with-vote")
}

func (b Builder) sidesTable(voters int) *doc.Table {
	table := b.emptySidesTable()
	if b.readsByStanding() { // these sides are shown, so a small one tells nothing new
		for _, side := range b.Decision.Sides {
			table.AddRow(doc.Plain(b.countedSide(side.Constituency)), doc.Number(side.People))
		}
	} else {
		for _, row := range mergeSmall(b.Decision.Sides) {
			table.AddRow(doc.Plain(b.Constituencies(row.Codes)), doc.Number(row.People))
		}
	}
	table.AddRow(doc.Strong(b.Say("page/total")), doc.Strong(doc.Itoa(voters)))
	return table
}

// countedSide names a side for a reader to whom a hidden one is none.
func (b Builder) countedSide(code string) string {
	if code == "" {
		return b.Say("page/side-not-shown")
	}
	return b.Constituency(code)
}

// electorateInCounts omits a count of zero, which can also mean that the record does not say.
func (b Builder) electorateInCounts(count *apiv1.Headcount) []doc.Block {
	fact := func(nameKey string, people uint32) doc.Fact {
		if people == 0 {
			return b.Fact(nameKey, "")
		}
		return b.Fact(nameKey, b.Say("page/group-people-n", "n", people))
	}

	blocks := []doc.Block{{Table: b.sidesTable(int(count.Voters))}}
	facts := doc.Facts(
		fact("page/count-present", count.Present), fact("page/count-voted", count.Ballots),
		fact("page/count-consulted", count.Consulted), fact("page/count-advised", count.Advised),
	)
	if len(facts.Facts) > 0 {
		blocks = append(blocks, facts)
	}
	return blocks
}

func (b Builder) fillPublicElectorate(table *doc.Table, voters []*eventv1.Elector) []doc.Block {
	var groupCodes []string
	listsSides := len(b.Decision.Sides) > 0 && decision.HasFiguresBySide(b.Decision.Charter.GetRule())
	for _, voter := range voters {
		if listsSides && !slices.Contains(groupCodes, voter.Constituency) {
			groupCodes = append(groupCodes, voter.Constituency)
		}
	}
	slices.Sort(groupCodes) // the original order would reveal the first voter's stakeholder group

	visibleCounts := b.visibleCounts()
	anyWithheld := false
	formatCount := func(count int, disclosed bool) string {
		if !disclosed {
			anyWithheld = true
			return b.Say("page/withheld")
		}
		return doc.Itoa(count)
	}

	for _, code := range groupCodes {
		size, disclosed := visibleCounts.Sizes[code]
		table.AddRow(doc.Plain(b.countedSide(code)), doc.Plain(formatCount(size, disclosed)))
	}

	table.AddRow(doc.Strong(b.Say("page/total")), doc.Strong(formatCount(len(voters), visibleCounts.Voters != nil)))
	blocks := []doc.Block{{Table: table}}
	if anyWithheld {
		blocks = append(blocks, b.Note("page/withheld-why"))
	}

	return blocks
}

func (b Builder) electorTable() *doc.Table {
	table := b.Table("page/electors-caption", "page/who", "page/standing", "page/ballot")
	if b.Decision.Phase == apiv1.DecisionPhase_DECISION_PHASE_CANCELLED {
		table.Columns = table.Columns[:2] // drop the ballot column, because cancelled ballots are void
	}

	var ids []string
	for _, elector := range export.Electors(b.Decision) {
		ids = append(ids, elector.Participant)
		row := []doc.Line{
			doc.Plain(b.Name(elector.Participant)), doc.Plain(b.votingRightText(elector)),
			doc.Plain(b.electorBallotText(elector)),
		}
		table.Rows = append(table.Rows, row[:len(table.Columns)])
	}

	table.Rows = b.UnnamedLast(ids, table.Rows)
	return table
}

func (b Builder) votingRightText(elector *eventv1.Elector) string {
	if elector.Recused {
		return b.Say("page/recused")
	}

	description := cmp.Or(b.Label(elector.Standing), b.Say("standing/none"))
	if b.hasLapsedProxy(elector.Participant) {
		description += ". " + b.Say("page/proxy-lapsed")
	} else if elector.Proxy.GetTo() != "" {
		description += ". " + b.Say("page/proxy-to", "who", b.Name(elector.Proxy.To))
	}
	if elector.Weight > 1 {
		description += ". " + b.Say("page/weight", "n", elector.Weight)
	}

	return description
}

func (b Builder) hasLapsedProxy(participant string) bool {
	return slices.ContainsFunc(b.Decision.LapsedProxies, func(p *apiv1.LapsedProxy) bool {
		return p.Participant == participant
	})
}

// While voting is open, or if the choice was redacted, electorBallotText says only that the person voted.
func (b Builder) electorBallotText(elector *eventv1.Elector) string {
	for _, advice := range b.Decision.Advice {
		switch {
		case advice.Participant != elector.Participant:
			continue
		case advice.Selection != nil:
			return b.Say("page/advice", "choice", selectionText(b.Locale, b.Decision, advice.Selection))
		case advice.Advice == eventv1.Choice_CHOICE_UNSPECIFIED: // the choice was redacted for this reader
			return b.Say("page/advice-given")
		default:
			return b.Say("page/advice", "choice", b.Label(advice.Advice))
		}
	}

	for _, ballot := range b.Decision.Ballots {
		if ballot.Participant != elector.Participant {
			continue
		}

		choiceText := b.ballotText(ballot.Choice, ballot.Selection)
		isRedacted := ballot.Selection == nil && ballot.Choice == eventv1.Choice_CHOICE_UNSPECIFIED
		switch {
		case b.Decision.Phase == apiv1.DecisionPhase_DECISION_PHASE_OPEN || isRedacted:
			return b.Say("page/has-voted")
		case ballot.EnteredBy != "":
			return choiceText + ". " + b.Say("page/entered-by", "who", b.Name(ballot.EnteredBy))
		case ballot.Origin != eventv1.BallotOrigin_BALLOT_ORIGIN_UNSPECIFIED:
			return choiceText + ". " + b.Label(ballot.Origin) + "."
		default:
			return choiceText
		}
	}

	if b.Decision.Charter.GetSecret() {
		return b.Say("page/secret")
	}

	mayHaveVoted := elector.Standing == eventv1.Standing_STANDING_BINDING_VOTE && !elector.Recused
	if mayHaveVoted && (b.hasOnlyOutcome() || b.isVoteWithoutNames()) && !b.hadNoVote() {
		return b.Say("page/not-known")
	}

	return b.Say("page/no-ballot")
}

// Approved minutes of earlier editions keep "No vote" beside the voters of past minutes that have only totals.
func (b Builder) isVoteWithoutNames() bool {
	view := b.Decision
	hasVotes := view.Tally.GetFor()+view.Tally.GetAgainst()+view.Tally.GetAbstain() > 0
	hasOnlyTotals := hasVotes && edition.Number(string(b.Locale)) >= edition.AsSaid
	return (view.ShowOfHands || hasOnlyTotals) && len(view.Ballots) == 0 && view.Headcount.GetBallots() == 0
}

// A person's stakeholder group (such as service user) is health data, and minutes get printed and passed on. So pages
// never list a group's members. Where they show its size, very small groups are merged, because participants know who
// attended.

// maxIdentifyingSize is the largest head count that could still identify the members of a stakeholder group.
const maxIdentifyingSize = 2

// headCountRow is a row in the table of voters: the codes of one or more stakeholder groups, and their head count.
type headCountRow struct {
	Codes  []string
	People uint32
}

// mergeSmall merges stakeholder groups that are so small that their members could be identified. It returns the rows
// for the table of voters.
func mergeSmall(groups []*apiv1.SideView) (rows []headCountRow) {
	var merged headCountRow
	for _, group := range groups {
		if group.People <= maxIdentifyingSize {
			merged.Codes = append(merged.Codes, group.Constituency)
			merged.People += group.People
		} else {
			rows = append(rows, headCountRow{Codes: []string{group.Constituency}, People: group.People})
		}
	}

	if len(merged.Codes) == 0 {
		return rows
	}

	// The merged row still identifies its members if it has very few people, or contains only one group.
	isMergedRowTooSmall := merged.People <= maxIdentifyingSize || len(merged.Codes) == 1
	if isMergedRowTooSmall && len(rows) > 0 { // add the merged groups to the smallest other row
		smallest := &rows[0]
		for i := range rows {
			if rows[i].People < smallest.People {
				smallest = &rows[i]
			}
		}
		smallest.Codes = append(smallest.Codes, merged.Codes...)
		smallest.People += merged.People
		return rows
	}

	return append(rows, merged)
}
