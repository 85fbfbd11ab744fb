package minutesfile

import (
	"cmp"
	"slices"
	"strconv"
	"strings"
	"time"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/domain/decision"
	"tavolo/pkg/domain/item"
	"tavolo/pkg/text/markedtext"
	commandv1 "tavolo/proto/tavolo/command/v1"
)

// This file converts documents, reasons and disputes between minutes files and the event log.

// recordItem never removes a document, because the document may have been attached after the file was written.
func (p *importPlan) recordItem(item Item, path string) {
	p.proposeOrUpdateItem(item, path)

	for i, document := range item.Documents {
		isAttached := slices.ContainsFunc(p.baseline.Items[item.ID].Documents, func(attached Document) bool {
			return p.baseline.isSameText(document.URL, attached.URL) && p.baseline.isSameText(document.Title, attached.Title)
		})
		if !isAttached {
			p.add(path+".documents["+strconv.Itoa(i)+"]", p.openedAt, &commandv1.LinkAttachment{
				Workspace: p.workspaceID(), Item: p.itemID(item.ID), Title: plaintext(document.Title),
				Url: plaintext(document.URL), By: p.pseudonyms[document.By],
			})
		}
	}
}

// recordRejectedItems skips items that are already recorded, because a later meeting may have admitted them.
func (p *importPlan) recordRejectedItems() {
	for i, item := range p.file.Refused {
		if _, exists := p.baseline.Items[item.ID]; !exists {
			path := "refused_items[" + strconv.Itoa(i) + "]"
			p.recordItem(item, path)
			p.addFinalAgendaRejection(item, path)
		}
	}
}

func (p *importPlan) addRejectionIfAny(item Item, path string) {
	if item.RefusedBecause != "" {
		p.add(path+".refused_because", p.openedAt, &commandv1.RefuseItem{
			Workspace: p.workspaceID(), Item: p.itemID(item.ID), Reason: plaintext(item.RefusedBecause),
		})
	}
}

// addFinalAgendaRejection adds a RefuseItem command for a new item that was kept off the agenda. It does nothing if the
// file gives a reason for admitting the item later. Call it last, because a rejected item accepts no contributions or
// decisions.
func (p *importPlan) addFinalAgendaRejection(item Item, path string) {
	if _, isRecorded := p.baseline.Items[item.ID]; !isRecorded && item.AdmittedBecause == "" {
		p.addRejectionIfAny(item, path)
	}
}

func (p *importPlan) recordNewDecision(itemIndex, decisionIndex int) {
	item := &p.file.Items[itemIndex]
	d := &item.Decisions[decisionIndex]

	steps := withSources(p.decisionSteps(itemIndex, decisionIndex), p.sourcesForDecision(item, d))
	if len(d.CorrectedBecause) > 0 {
		// The file has only the corrected decision, but a correction needs an original. Use the first command, which
		// creates the decision with its question, as the original.
		createDecisionStep := steps[0]
		p.steps = append(p.steps, createDecisionStep)
		p.replaceDecision(itemIndex, decisionIndex, steps, d.CorrectedBecause)
	} else {
		p.steps = append(p.steps, steps...)
	}

	for i, dispute := range d.Disputes {
		path := p.file.DecisionPath(itemIndex, decisionIndex) + ".disputes[" + strconv.Itoa(i) + "]"
		p.recordDispute(dispute, p.decisionID(d.ID), path)
	}
}

// replaceDecision adds CorrectDecision commands for a recorded decision. steps are the commands that build the
// corrected version. A CorrectDecision holds only one reason, so the same correction is repeated for each reason.
func (p *importPlan) replaceDecision(itemIndex, decisionIndex int, steps []Step, reasons []string) {
	id := p.decisionID(p.file.Items[itemIndex].Decisions[decisionIndex].ID)
	for _, reason := range reasons {
		command := &commandv1.CorrectDecision{Workspace: p.workspaceID(), Decision: id, Reason: plaintext(reason)}
		for _, step := range steps {
			command.Steps = append(command.Steps, step.Command)
		}
		p.add(p.file.DecisionPath(itemIndex, decisionIndex), p.openedAt, command)
	}
}

func exportItem(record ItemRecord, shortIDs map[string]string, decrypt Open) Item {
	exported := Item{
		ID: localIDOf(record.ID), Title: decrypt(record.Title), ProposedBy: shortIDs[record.ProposedBy],
		Documents: exportDocuments(record.State, shortIDs, decrypt), RefusedBecause: decrypt(record.RefusedBecause),
	}

	for _, earlierVersion := range record.Wordings {
		if title := decrypt(earlierVersion.Title); title != "" { // erased titles are empty
			exported.EarlierTitles = append(exported.EarlierTitles, title)
		}
	}

	if record.Phase == item.Admitted {
		exported.AdmittedBecause = decrypt(record.Reason)
	}

	return exported
}

// refusedItems returns the items that were rejected for the agenda between the announcement of the session and its end.
// The match is by time, because the event log does not link a rejection to a session. An item can therefore appear in
// the minutes of two sessions, or of none.
func (r *Record) refusedItems() (items []ItemRecord) {
	for _, item := range r.Items {
		wasRejected := !item.RefusedAt.IsZero()
		if wasRejected && !slices.Contains(r.Session.Items, item.ID) && r.isFromAnnouncementToEnd(item.RefusedAt) {
			items = append(items, item)
		}
	}
	return items
}

func (r *Record) isFromAnnouncementToEnd(t time.Time) bool {
	session := r.Session
	if announcedAt := session.PreparedAt; t.Before(announcedAt) {
		return false
	}
	if session.ClosedAt.IsZero() && formatDay(t) == formatDay(session.OpenedAt) {
		return true
	}
	return !t.After(laterTime(session.OpenedAt, session.ClosedAt))
}

// clearNonParticipants clears each author id that is not in f.Participants. It covers the authors of documents, of
// proposals to settle a dispute, and of rejected agenda items. Adding these people as participants is not an option,
// because they would then count in the decisions.
func (f *File) clearNonParticipants() {
	isParticipant := map[string]bool{}
	for _, p := range f.Participants {
		isParticipant[p.ID] = true
	}

	clearIfNotParticipant := func(id *string) {
		if !isParticipant[*id] {
			*id = ""
		}
	}

	for i := range f.Refused {
		clearIfNotParticipant(&f.Refused[i].ProposedBy)
	}

	for _, item := range slices.Concat(f.Items, f.Refused) {
		for i := range item.Documents {
			clearIfNotParticipant(&item.Documents[i].By)
		}

		for _, d := range item.Decisions {
			for i := range d.Disputes {
				clearIfNotParticipant(&d.Disputes[i].ProposedBy)
				for j := range d.Disputes[i].EarlierProposals {
					clearIfNotParticipant(&d.Disputes[i].EarlierProposals[j].By)
				}
			}
		}
	}
}

// dropBrokenLinks removes the documents whose address has lost a name. It leads nowhere, and may no longer be valid.
func (f *File) dropBrokenLinks() {
	isBroken := func(document Document) bool { return strings.Contains(document.URL, markedtext.Ellipsis) }
	for _, items := range [][]Item{f.Items, f.Refused} {
		for i := range items {
			items[i].Documents = slices.DeleteFunc(items[i].Documents, isBroken)
		}
	}
}

func exportDocuments(state *item.State, shortIDs map[string]string, decrypt Open) (documents []Document) {
	for _, attachment := range state.Attachments {
		document := Document{Title: decrypt(attachment.Title), URL: decrypt(attachment.URL), By: shortIDs[attachment.By]}
		if document.Title != "" && document.URL != "" { // erased texts are empty
			documents = append(documents, document)
		}
	}
	return documents
}

func (p *importPlan) recordDispute(dispute Dispute, decisionID, path string) {
	workspaceID := p.workspaceID()
	disputant := p.pseudonyms[dispute.By]
	// If the time of a step is missing or too early, use the time of the preceding step.
	raisedAt := laterTime(dispute.At, p.file.sessionEnd())
	proposedAt := laterTime(dispute.ProposedAt, raisedAt)
	endedAt := laterTime(dispute.EndedAt, proposedAt)

	add := func(t time.Time, body proto.Message) { p.add(path, timestamppb.New(t), body) }
	propose := func(t time.Time, proposer, text string) {
		add(t, &commandv1.SettleDispute{
			Workspace: workspaceID, Decision: decisionID, By: p.pseudonyms[proposer], Text: plaintext(text),
			ContestedBy: disputant,
		})
	}
	replyToProposal := func(t time.Time, agreed bool, text string) {
		add(t, &commandv1.AnswerSettlement{
			Workspace: workspaceID, Decision: decisionID, By: disputant, Agreed: agreed, Text: plaintext(text),
		})
	}

	add(raisedAt, &commandv1.ContestMinutes{
		Workspace: workspaceID, Decision: decisionID, By: disputant, Text: plaintext(dispute.Text),
	})

	for _, oldProposal := range dispute.EarlierProposals {
		oldProposalAt := laterTime(oldProposal.At, raisedAt) // never before the dispute was raised
		propose(oldProposalAt, oldProposal.By, oldProposal.Text)
		if oldProposal.Declined {
			const agreed = false
			replyToProposal(oldProposalAt, agreed, oldProposal.Answer)
		}
	}
	if dispute.hasProposal() {
		propose(proposedAt, dispute.ProposedBy, dispute.Proposal)
	}

	switch dispute.Ended {
	case DisputeAgreed, DisputeDeclined:
		replyToProposal(endedAt, dispute.Ended == DisputeAgreed, dispute.Answer)
	case DisputeTakenBack:
		add(endedAt, &commandv1.WithdrawDispute{
			Workspace: workspaceID, Decision: decisionID, By: disputant, Text: plaintext(dispute.Answer),
		})
	case DisputeLapsed:
		add(endedAt, &commandv1.LapseDispute{Workspace: workspaceID, Decision: decisionID, ContestedBy: disputant})
	}
}

func laterTime(a, b time.Time) time.Time {
	if a.After(b) {
		return a
	}
	return b
}

func exportDisputes(d DecisionRecord, shortIDs map[string]string, decrypt Open) (disputes []Dispute) {
	for _, recorded := range slices.Concat(d.Settled, d.Disputes) {
		raisedAt, endedAt := recorded.Since, recorded.At
		dispute := Dispute{
			By: shortIDs[recorded.By], Text: decrypt(recorded.Text), At: raisedAt,
			ProposedBy: shortIDs[recorded.ProposedBy], Proposal: decrypt(recorded.Proposal), ProposedAt: recorded.ProposedAt,
			Answer: decrypt(recorded.Answer), EndedAt: endedAt,
		}
		for _, earlier := range recorded.Earlier {
			dispute.EarlierProposals = append(dispute.EarlierProposals, Settlement{
				By: shortIDs[earlier.By], Text: decrypt(earlier.Text), At: earlier.At,
				Declined: earlier.Declined, Answer: decrypt(earlier.Answer),
			})
		}

		switch {
		case !endedAt.IsZero():
			dispute.Ended = disputeEnd(recorded)
			if dispute.Ended == DisputeTakenBack {
				dispute.Answer = decrypt(recorded.How)
			}
		case recorded.Declined: // the dispute is still open, but the file records a declined proposal in Ended too
			dispute.Ended = DisputeDeclined
		}

		disputes = append(disputes, dispute)
	}

	slices.SortStableFunc(disputes, func(a, b Dispute) int { return a.At.Compare(b.At) })
	return disputes
}

// disputeEnd returns how a dispute ended. Events written by older versions do not record that, so the default is
// DisputeTakenBack (withdrawn).
func disputeEnd(recorded decision.Dispute) DisputeEnd {
	return cmp.Or(fromProto[DisputeEnd](recorded.End), DisputeTakenBack)
}

// SetCorrectionReason sets reason on every CorrectDecision command in steps that has no reason yet.
func SetCorrectionReason(steps []Step, reason string) {
	for _, step := range steps {
		if correction := step.Command.GetCorrectDecision(); correction != nil && correction.Reason == nil {
			correction.Reason = plaintext(reason)
		}
	}
}
