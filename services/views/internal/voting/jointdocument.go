package voting

import (
	"cmp"
	"context"
	"maps"
	"slices"

	"tavolo/pkg/domain/aggregate"
	"tavolo/pkg/domain/decider"
	"tavolo/pkg/domain/decision"
	"tavolo/pkg/domain/initiative"
	"tavolo/pkg/domain/item"
	"tavolo/pkg/domain/jointdocument"
	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	"tavolo/services/views/internal/present"
	"tavolo/services/views/internal/store"
	"tavolo/services/views/internal/tables"
)

// draftVersion is the version number that selects the current draft of a joint document. Published versions start at 1.
const draftVersion = 0

func listJointDocuments(
	ctx context.Context, ws *store.Workspace, req *apiv1.ListJointDocumentsRequest,
) (*apiv1.ListJointDocumentsResponse, error) {
	initiativeID := req.Initiative
	if req.Jointdocument != "" {
		initiativeID = tables.InitiativeID(req.Jointdocument)
	}

	group, err := ws.Get(ctx, aggregate.Initiative, initiativeID)
	if err != nil {
		return nil, err
	}

	documents, err := ws.GetOrList(ctx, aggregate.JointDocument, req.Jointdocument, group.ID)
	if err != nil {
		return nil, err
	}

	var requested *discussedDocument
	if req.Jointdocument != "" {
		document := documents[0].JointDocument
		if int(max(req.Version, req.Since)) > len(document.Versions) {
			return nil, decider.Refuse("jointdocument/version-unknown")
		}
		if requested, err = readDiscussions(ctx, ws, document, group); err != nil {
			return nil, err
		}
	}

	resp := &apiv1.ListJointDocumentsResponse{Documents: make([]*apiv1.JointDocumentView, len(documents))}
	return resp, ws.Decrypter().In(group.Initiative).Build(ctx, func(decrypt present.Decrypt) {
		for i, agg := range documents {
			resp.Documents[i] = documentView(agg.ID, agg.JointDocument, decrypt)
		}
		if requested != nil {
			requested.addPassages(resp.Documents[0], req, decrypt)
		}
	})
}

// discussedDocument is a joint document together with the agenda items and decisions about its passages, which
// determine the status of each passage.
type discussedDocument struct {
	*jointdocument.State
	group             *initiative.State
	decisions         map[string]*decision.State // by id
	isWithdrawnByItem map[string]bool            // has the id of every agenda item about the document
	isConcludedByItem map[string]bool
}

func readDiscussions(
	ctx context.Context, ws *store.Workspace, state *jointdocument.State, group *aggregate.Aggregate,
) (*discussedDocument, error) {
	document := &discussedDocument{
		State: state, group: group.Initiative, decisions: map[string]*decision.State{},
		isWithdrawnByItem: map[string]bool{}, isConcludedByItem: map[string]bool{},
	}
	for _, passage := range state.Passages {
		for _, itemID := range state.Items(passage) {
			agendaItem, err := ws.Get(ctx, aggregate.Item, itemID)
			if err != nil {
				return nil, err
			}
			document.isWithdrawnByItem[itemID] = agendaItem.Item.Phase == item.Withdrawn
			document.isConcludedByItem[itemID] = agendaItem.Item.Phase == item.Withdrawn || agendaItem.Item.Phase == item.Refused
		}
	}

	var publishedDecisionIDs []string
	for _, version := range state.Versions {
		for _, passage := range version.Passages {
			publishedDecisionIDs = append(publishedDecisionIDs, passage.Decision)
		}
	}

	allItemIDs := slices.Collect(maps.Keys(document.isWithdrawnByItem))
	itemDecisions, itemErr := ws.DecisionsOn(ctx, allItemIDs...)
	publishedDecisions, publishedErr := ws.FindAll(ctx, aggregate.Decision, publishedDecisionIDs...)
	for _, vote := range slices.Concat(itemDecisions, publishedDecisions) {
		document.decisions[vote.ID] = vote.Decision
	}

	closedSessions, sessionsErr := ws.Linked(ctx, tables.ClosedSessionToItem, allItemIDs...)
	for _, meeting := range closedSessions {
		for _, itemID := range meeting.Session.Items {
			document.isConcludedByItem[itemID] = true
		}
	}

	return document, cmp.Or(itemErr, publishedErr, sessionsErr)
}

func documentView(id string, state *jointdocument.State, decrypt present.Decrypt) *apiv1.JointDocumentView {
	view := &apiv1.JointDocumentView{
		Id: id, Title: decrypt(state.Title), Source: decrypt(state.Source),
		Change:  state.Change,
		Changed: len(state.Draft()) > 0,
	}
	if latestVersion := uint32(len(state.Versions)); latestVersion > 0 {
		view.Changed = !slices.Equal(revisionNumbers(state, draftVersion), revisionNumbers(state, latestVersion))
	}

	for i, version := range state.Versions {
		versionView := &apiv1.VersionView{Version: uint32(i + 1), At: present.Time(version.At)}
		for _, e := range version.Endorsements {
			versionView.Endorsements = append(versionView.Endorsements, &apiv1.EndorsementView{
				Organisation: e.Organisation, Endorsement: e.Endorsement, By: e.By, At: present.Time(e.At),
			})
		}
		view.Versions = append(view.Versions, versionView)
	}

	return view
}

// Published versions count from 1, and draftVersion selects the draft.
func revisionNumbers(state *jointdocument.State, version uint32) (numbers []uint32) {
	if version == draftVersion {
		for _, passage := range state.Draft() {
			numbers = append(numbers, passage.CurrentRevisions()...)
		}
		return numbers
	}

	for _, passage := range state.Versions[version-1].Passages {
		numbers = append(numbers, passage.Text)
	}

	return numbers
}

func (d *discussedDocument) addPassages(
	view *apiv1.JointDocumentView, req *apiv1.ListJointDocumentsRequest, decrypt present.Decrypt,
) {
	view.Version = req.Version
	view.History = d.history(req.HistoryOf, decrypt)
	if req.Version == draftVersion {
		view.Decisions = slices.Sorted(maps.Keys(d.decisions))
		view.Passages, view.Removed = d.draftPassages(decrypt), d.removedPassages(decrypt)
		// Clear Changed if the draft differs from the published version only by passages that were voted down.
		view.Changed = view.Changed && d.differsFromLastVersion()
	} else {
		for i, published := range d.Versions[req.Version-1].Passages {
			passage := d.passageView([]uint32{published.Text}, d.stillDecidedBy(published), decrypt)
			passage.ShownNumber = cmp.Or(published.ShownNumber, uint32(i+1))
			view.Passages = append(view.Passages, passage)
		}
	}

	if req.Since != 0 {
		view.Passages = d.markChanges(view.Passages, req.Since, req.Version, decrypt)
	}
}

// stillDecidedBy returns "" if a correction has taken a published text out of its outcome.
func (d *discussedDocument) stillDecidedBy(published *eventv1.PublishedPassage) (decisionID string) {
	outcome := d.decisions[published.Decision]
	if outcome != nil && outcome.Passages != nil && !slices.Contains(d.VotedOn(outcome), published.Text) {
		return ""
	}
	return published.Decision
}

func (d *discussedDocument) differsFromLastVersion() bool {
	if len(d.Versions) == 0 {
		return true
	}

	publishedRevisions := revisionNumbers(d.State, uint32(len(d.Versions)))
	var draftRevisions []uint32
	for _, passage := range d.Draft() {
		// Skip a passage that a vote rejected and that the published version omits. Texts are revision numbers.
		wasLeftOut := d.Rejected(passage, d.decisions) && !slices.Contains(publishedRevisions, passage.CurrentRevisions()[0])
		if !wasLeftOut {
			draftRevisions = append(draftRevisions, passage.CurrentRevisions()...)
		}
	}

	return !slices.Equal(draftRevisions, publishedRevisions)
}

func (d *discussedDocument) draftPassages(decrypt present.Decrypt) (views []*apiv1.PassageView) {
	isWithdrawn := func(itemID string) bool { return d.isWithdrawnByItem[itemID] }
	for _, passage := range d.Draft() {
		view := d.passageView(passage.CurrentRevisions(), d.DecidedBy(passage, d.decisions), decrypt)
		view.ShownNumber, view.Disputed = d.ShownNumber(passage), d.Disputed(passage, d.decisions, isWithdrawn)
		if view.Disputed {
			view.Status = eventv1.PassageStatus_PASSAGE_STATUS_OPEN
		}

		for _, agendaEntry := range passage.DiscussionRequests() {
			view.Items = append(view.Items, &apiv1.PassageItem{
				Item: agendaEntry.Item, By: agendaEntry.By, Disputes: agendaEntry.Disputes,
				Objection: decrypt(agendaEntry.Objection), Withdrawn: isWithdrawn(agendaEntry.Item),
				Concluded: d.isConcludedByItem[agendaEntry.Item] || jointdocument.HasOutcome(agendaEntry.Item, d.decisions),
			})
		}
		views = append(views, view)
	}

	return views
}

func (d *discussedDocument) markChanges(
	passages []*apiv1.PassageView, oldVersion, newVersion uint32, decrypt present.Decrypt,
) (marked []*apiv1.PassageView) {
	viewsByPassage := map[uint32]*apiv1.PassageView{}
	for _, view := range passages {
		viewsByPassage[view.Passage] = view
	}

	for _, change := range d.Compare(revisionNumbers(d.State, oldVersion), revisionNumbers(d.State, newVersion)) {
		view := viewsByPassage[change.Passage]
		switch {
		case view == nil:
			view = &apiv1.PassageView{Passage: change.Passage, Change: apiv1.PassageChange_PASSAGE_CHANGE_REMOVED}
			// After conflicting edits, a passage has several revisions (view.Texts). Mark it only for the first.
		case view.Change != apiv1.PassageChange_PASSAGE_CHANGE_UNSPECIFIED:
			continue
		case change.Before == 0: // Before and After are revision numbers; 0 means absent
			view.Change = apiv1.PassageChange_PASSAGE_CHANGE_NEW
		case change.Before == change.After && len(view.Texts) == 1:
			view.Change = apiv1.PassageChange_PASSAGE_CHANGE_SAME
		default:
			view.Change = apiv1.PassageChange_PASSAGE_CHANGE_CHANGED
		}

		if change.Before != 0 && view.Change != apiv1.PassageChange_PASSAGE_CHANGE_SAME {
			view.Before = d.textView(change.Before, decrypt)
		}
		marked = append(marked, view)
	}

	return marked
}

// passageView has several revisions only after conflicting edits. The decision with the id decisionID determines the
// passage's status.
func (d *discussedDocument) passageView(
	numbers []uint32, decisionID string, decrypt present.Decrypt,
) *apiv1.PassageView {
	view := &apiv1.PassageView{Decision: decisionID, Status: jointdocument.StatusOf(d.decisions[decisionID])}
	for _, number := range numbers {
		revision := d.Revision(number)
		view.Passage = revision.Passage
		view.Texts = append(view.Texts, d.textView(number, decrypt))
		// An imported passage has a fixed status (Stated), copied from another document. StatedIn cites that document.
		if revision.Stated != eventv1.PassageStatus_PASSAGE_STATUS_UNSPECIFIED {
			view.Status, view.StatedIn, view.Decision = revision.Stated, decrypt(revision.StatedIn), ""
		}
	}

	return view
}

func (d *discussedDocument) textView(number uint32, decrypt present.Decrypt) *apiv1.PassageText {
	wording := present.PassageWording(d.State, d.group, number, decrypt)
	return &apiv1.PassageText{Number: number, Text: wording.Text, PartlyErased: wording.PartlyErased}
}

func (d *discussedDocument) removedPassages(decrypt present.Decrypt) (views []*apiv1.PassageView) {
	lastRevisionByPassage := map[uint32]uint32{}
	for i, revision := range d.Revisions() {
		lastRevisionByPassage[revision.Passage] = uint32(i + 1)
	}

	for _, passage := range d.Passages {
		if len(passage.CurrentRevisions()) == 0 {
			const noDecision = ""
			views = append(views, d.passageView([]uint32{lastRevisionByPassage[passage.Number]}, noDecision, decrypt))
		}
	}

	return views
}

func (d *discussedDocument) history(passageNum uint32, decrypt present.Decrypt) (revisions []*apiv1.PassageRevision) {
	for i, revision := range d.Revisions() {
		if revision.Passage != passageNum {
			continue
		}

		number := uint32(i + 1)
		wording := present.PassageWording(d.State, d.group, number, decrypt)
		revisions = append(revisions, &apiv1.PassageRevision{
			Text:      &apiv1.PassageText{Number: number, Text: wording.Text, PartlyErased: wording.PartlyErased},
			WrittenAt: present.Time(revision.WrittenAt), RemovedAt: present.Time(revision.RemovedAt),
			Replaces: revision.Replaces, Pieces: wording.Pieces,
		})
	}

	return revisions
}
