package views

import (
	"context"
	"slices"
	"strings"

	"tavolo/pkg/decider"
	"tavolo/pkg/domain/aggregate"
	"tavolo/pkg/domain/decision"
	"tavolo/pkg/domain/initiative"
	"tavolo/pkg/domain/item"
	"tavolo/pkg/domain/jointdocument"
	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// jointDocumentRead is what a response about joint documents is built from.
type jointDocumentRead struct {
	home      *initiative.State
	decisions map[string]*decision.State
	withdrawn map[string]bool // items
}

// listJointDocuments answers ListJointDocuments.
func (v *Views) listJointDocuments(
	ctx context.Context, q *apiv1.ListJointDocumentsRequest,
) (*apiv1.ListJointDocumentsResponse, error) {
	if err := v.readyIn(ctx, q.Workspace, q.AtLeastSequence, false); err != nil {
		return nil, err
	}

	key := aggregate.Key{Kind: aggregate.JointDocument, ID: q.Jointdocument}
	if home, _ := key.InitiativeKey(); q.Jointdocument != "" {
		q.Initiative = home.ID
	}

	home, err := v.mustFold(ctx, q.Workspace, aggregate.Initiative, q.Initiative)
	if err != nil {
		return nil, err
	}

	read, out := &jointDocumentRead{home: home.Initiative}, &apiv1.ListJointDocumentsResponse{}
	var all []*aggregate.Aggregate
	if q.Jointdocument == "" {
		all, err = v.folds(ctx, q.Workspace, aggregate.JointDocument, q.Initiative+":")
	} else {
		var one *aggregate.Aggregate
		if one, err = v.mustFold(ctx, q.Workspace, aggregate.JointDocument, q.Jointdocument); err == nil {
			err = v.addDiscussions(ctx, q, one.JointDocument, read)
		}
		all = append(all, one)
	}

	if err != nil {
		return nil, err
	}

	words := v.words(q.Workspace).withConsents(home.Initiative).forGroup()
	return out, words.twice(ctx, func(open func(decider.Words) string) {
		out.Documents = nil
		for _, a := range all {
			view := jointDocumentOf(a, open)
			if q.Jointdocument != "" {
				read.addPassages(view, a.JointDocument, q, open)
			}
			out.Documents = append(out.Documents, view)
		}
	})
}

// addDiscussions reads the decisions and items from which the status of passages follows. It refuses unknown versions.
func (v *Views) addDiscussions(
	ctx context.Context, q *apiv1.ListJointDocumentsRequest, s *jointdocument.State, read *jointDocumentRead,
) error {
	if max(int(q.Version), int(q.Since)) > len(s.Versions) {
		return decider.Refuse("jointdocument/version-unknown")
	}

	read.decisions, read.withdrawn = map[string]*decision.State{}, map[string]bool{}
	items := map[string]bool{}
	for _, p := range s.Passages {
		for _, id := range s.Items(p) {
			items[id] = true
		}
	}

	for id := range items {
		x, err := v.mustFold(ctx, q.Workspace, aggregate.Item, id)
		if err != nil {
			return err
		}
		read.withdrawn[id] = x.Item.Phase == item.Withdrawn
	}

	published := map[string]bool{}
	for _, version := range s.Versions {
		for _, p := range version.Passages {
			published[p.Decision] = true
		}
	}

	if len(items) == 0 && len(published) == 0 {
		return nil
	}

	all, err := v.folds(ctx, q.Workspace, aggregate.Decision, q.Initiative+":")
	for _, a := range all {
		if items[a.Decision.Item] || published[a.ID] {
			read.decisions[a.ID] = a.Decision
		}
	}

	return err
}

func jointDocumentOf(a *aggregate.Aggregate, open opener) *apiv1.JointDocumentView {
	s := a.JointDocument
	view := &apiv1.JointDocumentView{
		Id: a.ID, Title: open(s.Title), Source: open(s.Source), Change: s.Change, Changed: len(s.Draft()) > 0,
	}

	for i, version := range s.Versions {
		one := &apiv1.VersionView{Version: uint32(i + 1), At: timestamp(version.At)}
		for _, e := range version.Endorsements {
			one.Endorsements = append(one.Endorsements, &apiv1.EndorsementView{
				Organisation: e.Organisation, Endorsement: e.Endorsement, By: e.By, At: timestamp(e.At),
			})
		}
		view.Versions = append(view.Versions, one)
		view.Changed = !slices.Equal(draftTexts(s), versionTexts(s, uint32(i+1)))
	}

	return view
}

func draftTexts(s *jointdocument.State) (texts []uint32) {
	for _, p := range s.Draft() {
		texts = append(texts, p.Texts...)
	}
	return texts
}

// versionTexts returns the numbers of the texts of a version. Version 0 is the draft.
func versionTexts(s *jointdocument.State, version uint32) (texts []uint32) {
	if version == 0 {
		return draftTexts(s)
	}
	for _, p := range s.Versions[version-1].Passages {
		texts = append(texts, p.Text)
	}
	return texts
}

// addPassages adds the passages of the requested version.
func (r *jointDocumentRead) addPassages(
	view *apiv1.JointDocumentView, s *jointdocument.State, q *apiv1.ListJointDocumentsRequest, open opener,
) {
	view.Version = q.Version
	if q.Version == 0 {
		for id := range r.decisions {
			view.Decisions = append(view.Decisions, id)
		}

		slices.Sort(view.Decisions)
		for _, p := range s.Draft() {
			one := r.passage(s, p.Texts, s.DecidedBy(p, r.decisions), open)
			one.Disputed = s.Disputed(p, r.decisions, func(item string) bool { return r.withdrawn[item] })
			for _, t := range p.Tabled {
				one.Items = append(one.Items, &apiv1.PassageItem{
					Item: t.Item, By: t.By, Disputes: t.Disputes, Objection: open(t.Objection), Withdrawn: r.withdrawn[t.Item],
				})
			}

			if one.Disputed {
				one.Status = eventv1.PassageStatus_PASSAGE_STATUS_OPEN
			}

			view.Passages = append(view.Passages, one)
		}
	} else {
		for _, p := range s.Versions[q.Version-1].Passages {
			view.Passages = append(view.Passages, r.passage(s, []uint32{p.Text}, p.Decision, open))
		}
	}

	if q.Since == 0 {
		return
	}

	passages := map[uint32]*apiv1.PassageView{}
	for _, p := range view.Passages {
		passages[p.Passage] = p
	}

	view.Passages = nil
	for _, c := range s.Compare(versionTexts(s, q.Since), versionTexts(s, q.Version)) {
		p := passages[c.Passage]
		switch {
		case p == nil:
			p = &apiv1.PassageView{Passage: c.Passage, Change: apiv1.PassageChange_PASSAGE_CHANGE_REMOVED}
		case p.Change != apiv1.PassageChange_PASSAGE_CHANGE_UNSPECIFIED: // another text that was written at the same time
			continue
		case c.Before == 0:
			p.Change = apiv1.PassageChange_PASSAGE_CHANGE_NEW
		case c.Before == c.After && len(p.Texts) == 1:
			p.Change = apiv1.PassageChange_PASSAGE_CHANGE_SAME
		default:
			p.Change = apiv1.PassageChange_PASSAGE_CHANGE_CHANGED
		}

		if c.Before != 0 && p.Change != apiv1.PassageChange_PASSAGE_CHANGE_SAME {
			p.Before = r.text(s, c.Before, open)
		}

		view.Passages = append(view.Passages, p)
	}
}

// passage returns a passage with its status: that of the decision, or the one that the source of an old document states.
func (r *jointDocumentRead) passage(
	s *jointdocument.State, texts []uint32, decidedBy string, open opener,
) *apiv1.PassageView {
	view := &apiv1.PassageView{Decision: decidedBy, Status: jointdocument.StatusOf(r.decisions[decidedBy])}
	for _, number := range texts {
		text := s.Text(number)
		view.Passage, view.Texts = text.Passage, append(view.Texts, r.text(s, number, open))
		if text.Stated != eventv1.PassageStatus_PASSAGE_STATUS_UNSPECIFIED {
			view.Status, view.StatedIn, view.Decision = text.Stated, open(text.StatedIn), ""
		}
	}

	return view
}

// votedText returns the text that people vote on, for a decision without a proposal of its own: that of the passages on
// its agenda item. Texts of erased people are omitted.
func votedText(documents []*aggregate.Aggregate, d *decision.State, home *initiative.State, open opener) string {
	if d.Proposal.Sealed != nil || len(d.Options) > 0 {
		return open(d.Proposal)
	}

	var texts []string
	for _, a := range documents {
		for _, number := range a.JointDocument.VotedOn(d) {
			if text := a.JointDocument.Text(number); !home.Forgot(text.By) {
				texts = append(texts, open(text.Words))
			}
		}
	}

	return strings.Join(texts, "\n\n")
}

// text returns a text, which is empty if its author was erased.
func (r *jointDocumentRead) text(s *jointdocument.State, number uint32, open opener) *apiv1.PassageText {
	text, view := s.Text(number), &apiv1.PassageText{Number: number}
	if !r.home.Forgot(text.By) {
		view.Text = open(text.Words)
	}
	return view
}
