package minutes

import (
	"slices"

	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/formats/doc"
	apiv1 "tavolo/proto/tavolo/api/v1"
	"tavolo/web/pages/decisions"
)

type laterChange struct {
	at   *timestamppb.Timestamp
	what doc.Line
}

func (b builder) laterChanges() []doc.Block {
	var changes []laterChange
	for _, item := range b.input.Current.GetItems() {
		i := slices.IndexFunc(b.input.Session.Items, func(approved *apiv1.ItemView) bool { return approved.Id == item.Id })
		if i >= 0 {
			changes = append(changes, b.laterInItem(b.input.Session.Items[i], item)...)
		}
	}

	documents := b.input.Current.GetDocuments()
	for _, document := range documents[min(len(documents), len(b.input.Session.GetDocuments())):] {
		if document.Gone == apiv1.WordsGone_WORDS_GONE_UNSPECIFIED {
			href := doc.DocumentAddress(b.input.Workspace, b.input.Session.GetSession().GetId(), document.Number)
			link := doc.Piece{Text: document.Title, Verbatim: true, Href: href}
			changes = append(changes, laterChange{document.At, b.Labelled("page/attachment", link)})
		}
	}

	changes = slices.DeleteFunc(changes, func(change laterChange) bool { return change.what == nil })
	slices.SortStableFunc(changes, func(x, y laterChange) int { return x.at.AsTime().Compare(y.at.AsTime()) })

	var lines []doc.Line
	for _, change := range changes {
		lines = append(lines, doc.Strong(b.Date(change.at)).Add(". ", change.what...))
	}
	return append(b.OptionalList("later", "page/after-approval", lines), b.laterNotes()...)
}

func (b builder) laterInItem(approved, now *apiv1.ItemView) (changes []laterChange) {
	if now.Title != approved.Title && len(now.Wordings) > 0 {
		at, approvedAt := now.Wordings[len(now.Wordings)-1].Until, b.input.Session.GetSession().GetApproval().GetApprovedAt()
		if !b.statesOnlyItsMeeting() || at.AsTime().After(approvedAt.AsTime()) {
			changes = append(changes, laterChange{at, b.Labelled("page/later-title", doc.UserText(now.Title)...)})
		}
	}

	for _, contribution := range now.Contributions {
		isApproved := slices.ContainsFunc(approved.Contributions, func(c *apiv1.ContributionView) bool {
			return c.Number == contribution.Number && (c.Text != "" || contribution.Text == "")
		})
		if !isApproved {
			changes = append(changes, laterChange{contribution.At, b.contributionLine(contribution, now.Contributions)})
		}
	}

	for _, view := range now.Decisions {
		before := &apiv1.DecisionView{}
		if i := slices.IndexFunc(approved.Decisions, func(d *apiv1.DecisionView) bool { return d.Id == view.Id }); i >= 0 {
			before = approved.Decisions[i]
		}
		changes = append(changes, b.laterInDecision(before, view)...)
	}

	return changes
}

func (b builder) laterInDecision(approved, now *apiv1.DecisionView) (changes []laterChange) {
	renderer := decisions.Builder{People: b.People, Decision: now}
	add := func(at *timestamppb.Timestamp, what ...doc.Piece) {
		link := doc.Piece{
			Text: asSentence(decisionWording(now)), Verbatim: true, Href: doc.DecisionAddress(b.input.Workspace, now.Id),
		}
		changes = append(changes, laterChange{at, doc.Line{link}.Add(" ", what...)})
	}

	if now.ClosedAt != nil && approved.ClosedAt == nil {
		add(now.ClosedAt, renderer.Result().Add(". "+renderer.ShownTally())...)
	}
	for _, act := range now.Acts {
		isApproved := slices.ContainsFunc(approved.Acts, func(earlier *apiv1.ActView) bool { return earlier.Sequence == act.Sequence })
		if !isApproved && !isSendingOrOfTasks(act) {
			add(act.At, renderer.FollowUp(act)...)
		}
	}
	for _, ballot := range now.CorrectedBallots[min(len(now.CorrectedBallots), len(approved.CorrectedBallots)):] {
		add(ballot.At, b.Plain("page/later-ballot").Add(" "+renderer.ShownTally())...)
	}
	for _, dispute := range now.OpenDisputes {
		add(dispute.At, b.Plain("page/contested")...)
	}

	return changes
}
