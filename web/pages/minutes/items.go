package minutes

import (
	"slices"
	"strings"

	rules "tavolo/pkg/domain/decision"
	"tavolo/pkg/formats/doc"
	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	"tavolo/web/pages/decisions"
)

func (b builder) itemBlocks(item *apiv1.ItemView) (blocks []doc.Block) {
	blocks = b.sources(item)
	for _, attachment := range item.Attachments {
		link := doc.UserText(attachment.Title)
		if attachment.Url != "" { // an erased link has none
			link = link.Add(" – ", doc.UserText(attachment.Url)...)
		}
		blocks = append(blocks, doc.Paragraph(b.Plain("page/attachment").Add(" ", link...)))
	}

	blocks = append(blocks, b.wordsFromCalledOff(item, b.wordsOf)...)

	var lines []doc.Line
	for _, contribution := range item.Contributions {
		lines = append(lines, b.contributionLine(contribution, item.Contributions))
	}

	if len(lines) > 0 {
		blocks = append(blocks, doc.Numbered(lines))
	}

	for _, decision := range item.Decisions {
		blocks = append(blocks, b.decisionSection(decision))
	}

	return blocks
}

// contributionLine returns the line of the minutes for one contribution: its speaker, kind, text and notes. allOnItem
// has all contributions to the same agenda item, so that a reply can name the original speaker.
func (b builder) contributionLine(contribution *apiv1.ContributionView, allOnItem []*apiv1.ContributionView) doc.Line {
	line := doc.Strong(b.nameAtStart(contribution.By))
	kindLabel := b.Label(contribution.Kind)
	if contribution.Seconds > 0 {
		kindLabel = b.Say("page/kind-and-time", "kind", kindLabel, "time", b.Duration(contribution.Seconds))
	}
	if contribution.Beforehand {
		kindLabel = b.Say("page/kind-beforehand", "kind", kindLabel)
	}

	line = line.Add(" ("+kindLabel+"): ", b.wordsOf(contribution)...)

	repliedToNumber := contribution.Answers
	for _, original := range allOnItem {
		if repliedToNumber > 0 && original.Number == repliedToNumber {
			text := b.Say("page/replies-to", "n", original.Number, "who", b.Name(original.By))
			if replyKind := b.Label(contribution.Reply); replyKind != "" {
				text += " " + replyKind + "."
			}
			line = line.Add(" " + text)
		}
	}

	if contribution.Amends > 0 {
		line = line.Add(" " + b.Say("page/amends", "n", contribution.Amends))
	}
	if contribution.TakesUp > 0 {
		line = line.Add(" " + b.Say("page/takes-up", "n", contribution.TakesUp))
	}
	if contribution.EnteredBy != "" && contribution.EnteredBy != contribution.By {
		line = line.Add(" " + b.Say("page/entered-by", "who", b.Name(contribution.EnteredBy)))
	}
	if contribution.ByProgram {
		line = line.Add(" " + b.Say("page/entered-by-program"))
	}
	if contribution.Corrections > 0 {
		line = line.Add(" " + b.Say("page/words-corrected", "when", b.Moment(contribution.CorrectedAt)))
	}

	return line
}

func (b builder) wordsOf(contribution *apiv1.ContributionView) doc.Line {
	if whyMissing := b.MissingWords(contribution.WordsGone); whyMissing != "" {
		return doc.Plain(whyMissing)
	}
	if words := b.Quote(contribution.By, contribution.Text); words != nil {
		return words
	}
	return b.Plain("page/no-words")
}

func (b builder) decisionSection(decision *apiv1.DecisionView) doc.Block {
	renderer := b.renderer(decision)
	renderer.Roles = b.roles(decision)
	renderer.KeepsFormerWords = !b.input.Session.GetMinutesFrame().GetRolesAsOnPages()

	sectionID := "decision-" + strings.TrimPrefix(decision.Id, doc.SessionOf(decision.Id)+":")
	title, whose := doc.UserText(b.decisionTitle(decision)), b.outcomeWords(decision).Whose
	if kind := rules.Kind(decision.Summary.GetKind()); kind == "" || kind == rules.KindDecision {
		title, whose = append(doc.Plain(b.Say("page/decision")+": "), title...), ""
	}

	laterState := b.stateInAnnex(decision)
	if !renderer.IsUnexplained {
		laterState = asSentence(laterState)
	}

	followUp := b.Section(sectionID+"-follow-up", "page/follow-up", renderer.FollowUpActions()...)
	if decision.Phase == apiv1.DecisionPhase_DECISION_PHASE_ASKED { // there was no vote, and there are no roles
		state := joinSentences(whose, laterState)
		return doc.NewSection(sectionID, title, doc.Facts(b.Fact("page/state", state)), followUp)
	}

	state := joinSentences(renderer.State(), whose, laterState, renderer.About(b.assumedMatter(decision)))
	blocks := slices.Concat(
		[]doc.Block{doc.Facts(b.Fact("page/state", state))},
		b.answerInAnnex(renderer), renderer.DisputeWarnings(), b.prematureVoteNote(decision),
	)
	if warning := renderer.RemovedMembersWarning(); warning != "" {
		blocks = append(blocks, doc.Note(warning))
	}
	if b.titlesHaveVotedText() && decision.Summary.GetAmended() {
		blocks = append(blocks, renderer.AskedAs()...)
	} else if decision.Proposal != "" {
		blocks = append(blocks, renderer.Proposal(sectionID+"-proposal"))
	}

	for _, amendment := range decision.Amendments {
		note := b.Say("page/amended", "when", b.Moment(amendment.At))
		if amendment.TakesUp > 0 {
			note += " " + b.Say("page/takes-up", "n", amendment.TakesUp)
		}
		if amendment.Objector != "" {
			note += " " + b.Say("page/act-objector", "who", b.Name(amendment.Objector))
		}
		blocks = append(blocks, doc.Note(note))
	}

	electorate := b.shortenTables(sectionID+"-electorate", renderer.Electorate()...)
	blocks = append(blocks,
		b.Section(sectionID+"-outcome", "page/outcome", renderer.Outcome()...),
		b.Section(sectionID+"-charter", "page/charter", renderer.Charter()),
	)
	if !decision.ShowOfHands { // its minutes have counts, and never names
		blocks = append(blocks, b.Section(sectionID+"-electorate", "page/electorate", electorate...))
	}
	roles := append([]doc.Block{b.roleTable(renderer)}, renderer.AfterRoles()...)
	blocks = append(blocks, b.Section(sectionID+"-roles", "page/roles", roles...), followUp)

	return doc.NewSection(sectionID, title, blocks...)
}

// assumedMatter gives none in approved minutes that state no matter at all. They may come from an earlier version, and
// must keep their words.
func (b builder) assumedMatter(decision *apiv1.DecisionView) eventv1.Matter {
	isStated := func(d *apiv1.DecisionRoles) bool { return d.Summary.GetMatter() != eventv1.Matter_MATTER_UNSPECIFIED }
	if b.input.Session.GetSession().GetApproval().GetApprovedAt() != nil && !slices.ContainsFunc(b.input.Roles, isStated) {
		return eventv1.Matter_MATTER_UNSPECIFIED
	}
	return b.judged(decision).GetMatter()
}

func (b builder) roleTable(renderer decisions.Builder) doc.Block {
	table := b.Table("page/roles-caption", "page/who", "page/role", "page/reason")
	for _, judgement := range renderer.GroupRoles() {
		shown := b.shownRole(renderer.Decision, judgement.Role)
		if renderer.WasAskedAgain() {
			shown = questioned
		}
		table.AddRow(doc.Plain(b.Subject(judgement)), b.roleName(shown), doc.Plain(renderer.RoleReason(judgement)))
	}

	if len(table.Rows) == 0 {
		return b.Empty("page/no-roles-yet")
	}
	return doc.Block{Table: table}
}

// maxShortRows is the longest table, in rows, that the shortened minutes show. A longer table is replaced by a link.
const maxShortRows = 50

// shortenTables replaces each long table by its number of rows and a link to the complete table, if Input.ShortenTables
// is set. It modifies and returns blocks.
func (b builder) shortenTables(sectionID string, blocks ...doc.Block) []doc.Block {
	for i, block := range blocks {
		if !b.input.ShortenTables || block.Table == nil || len(block.Table.Rows) <= maxShortRows {
			continue
		}
		fullTableLink := doc.Piece{
			Text: b.Say("page/all-names", "n", len(block.Table.Rows)),
			Href: "?all&lang=" + b.Tag() + "#" + sectionID,
		}
		blocks[i] = doc.Paragraph(append(doc.Plain(block.Table.Caption+": "), fullTableLink))
	}
	return blocks
}
