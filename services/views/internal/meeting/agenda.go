package meeting

import (
	"cmp"
	"context"
	"slices"
	"time"

	"tavolo/pkg/domain/aggregate"
	"tavolo/pkg/domain/decision"
	"tavolo/pkg/domain/initiative"
	"tavolo/pkg/domain/item"
	apiv1 "tavolo/proto/tavolo/api/v1"
	"tavolo/services/views/internal/present"
	"tavolo/services/views/internal/store"
	"tavolo/services/views/internal/voting"
)

// This file builds the agenda of a session, with its contributions and decisions. Every client in the meeting loads it,
// and reloads parts of it after every change. Its size is therefore limited, at values that a normal meeting never
// reaches:
//
//	words          the latest, up to maxTextBytes; older contributions are listed without their text
//	contributions  the latest, up to maxContributions; older ones are only counted
//	decisions      the latest, up to maxDecisionBytes; older ones are listed without voters, ballots and follow-up
//
// ListContributions and GetDecision return the omitted parts.

const (
	// maxTextBytes limits the encrypted texts of all contributions. It suffices for four hours of continuous speech at
	// 150 words a minute.
	maxTextBytes = 256 << 10
	// maxContributions limits the number of contributions that the view of a session lists.
	maxContributions = 2000
	// maxDecisionBytes limits the details of all decisions. It suffices for about sixty decisions with three hundred
	// voters each.
	maxDecisionBytes = 2 << 20
	// maxPageBytes limits one page of ListContributions. A single larger contribution gets a page of its own.
	maxPageBytes = 1 << 20
	// bytesPerContribution is the assumed maximum size of a contribution without its text.
	bytesPerContribution = 100
)

// agendaItem is an item on a meeting's agenda, with its contributions and decisions. These may be shortened to keep the
// response small (see maxContributions, maxTextBytes and maxDecisionBytes).
type agendaItem struct {
	*aggregate.Aggregate
	contributions        []*contribution
	omittedContributions uint32
	decisions            []*agendaDecision
}

// contribution is something that a participant said or wrote about an agenda item. omitted is true if it does not fit
// into the response at all, and textOmitted if only its text does not fit.
type contribution struct {
	item.Contribution
	omitted, textOmitted bool
}

// agendaDecision is a decision on an agenda item. detail says how much of it the response shows.
type agendaDecision struct {
	countedVote voting.ViewInput
	detail      voting.Detail
}

func (r *sessionRecord) buildAgenda(req *apiv1.GetSessionRequest) (agenda []*agendaItem) {
	entriesByItemID := map[string]*agendaItem{}
	for _, id := range r.meeting.Session.Items {
		storedItem := findByID(r.items, id)
		if storedItem == nil || r.leavesAtOpening(storedItem) {
			continue
		}

		entry := &agendaItem{Aggregate: storedItem}
		for _, c := range storedItem.Item.ContributionsIn(r.meeting.ID) {
			entry.contributions = append(entry.contributions, &contribution{Contribution: c})
		}
		agenda = append(agenda, entry)
		entriesByItemID[id] = entry
	}

	detailLevel := voting.Complete
	if req.GetWithoutLists() {
		detailLevel = voting.WithoutLists
	}
	for _, vote := range r.decisions {
		if entry := entriesByItemID[vote.Decision.Item]; entry != nil {
			countedVote := voting.Prepare(vote, r.group.Initiative, r.meeting.Session, r.jointDocuments, r.now)
			entry.decisions = append(entry.decisions, &agendaDecision{countedVote: countedVote, detail: detailLevel})
		}
	}

	limitContributions(agenda)
	limitDecisions(agenda)
	return agenda
}

// leavesAtOpening reports whether a withdrawn item is on the agenda only because the meeting has not begun.
func (r *sessionRecord) leavesAtOpening(topic *aggregate.Aggregate) bool {
	meeting := r.meeting.Session
	if topic.Item.Phase != item.Withdrawn || !meeting.OpenedAt.IsZero() || r.isOver() {
		return false
	}

	isOnTopic := func(vote *aggregate.Aggregate) bool { return vote.Decision.Item == topic.ID }
	wasSpoken := func(c item.Contribution) bool { return !c.Beforehand && !c.Withdrawn }
	return !meeting.HasNotes(topic.ID) && !slices.ContainsFunc(r.decisions, isOnTopic) &&
		!slices.ContainsFunc(topic.Item.ContributionsIn(r.meeting.ID), wasSpoken)
}

// limitContributions keeps the latest contributions.
func limitContributions(agenda []*agendaItem) {
	var latestFirst []*contribution
	for _, entry := range agenda {
		latestFirst = append(latestFirst, entry.contributions...)
	}
	slices.SortStableFunc(latestFirst, func(a, b *contribution) int {
		return cmp.Or(cmp.Compare(b.Seq, a.Seq), cmp.Compare(b.Number, a.Number))
	})

	bytesLeft := maxTextBytes
	for i, c := range latestFirst {
		size := len(c.Words.Sealed.GetCiphertext())
		switch {
		case i >= maxContributions:
			c.omitted = true
		case size > bytesLeft:
			c.textOmitted = true
		default:
			bytesLeft -= size
		}
	}

	for _, entry := range agenda {
		total := len(entry.contributions)
		entry.contributions = slices.DeleteFunc(entry.contributions, func(c *contribution) bool { return c.omitted })
		entry.omittedContributions = uint32(total - len(entry.contributions))
	}
}

// limitDecisions reduces the detail of the agenda's decisions that do not fit into maxDecisionBytes. Pending decisions
// get the space first, and then closed decisions, each from the newest to the oldest.
func limitDecisions(agenda []*agendaItem) {
	var pending, closed []*agendaDecision
	for _, entry := range agenda {
		for _, d := range entry.decisions {
			if d.countedVote.Decision.Phase == decision.Closed {
				closed = append(closed, d)
			} else {
				pending = append(pending, d)
			}
		}
	}

	latestFirst := func(a, b *agendaDecision) int {
		return cmp.Compare(b.countedVote.Decision.FirstSeq, a.countedVote.Decision.FirstSeq)
	}
	slices.SortStableFunc(pending, latestFirst)
	slices.SortStableFunc(closed, latestFirst)

	bytesLeft := maxDecisionBytes
	for _, d := range slices.Concat(pending, closed) {
		if size := d.countedVote.Size(d.detail); size > bytesLeft {
			d.detail = voting.Brief
		} else {
			bytesLeft -= size
		}
	}
}

// If withoutLists is set, the decisions have only their turnout, and clients fetch the lists of voters with a separate
// request.
func (r *sessionRecord) agendaItemView(
	entry *agendaItem, withoutLists bool, decrypt present.Decrypt, now time.Time,
) *apiv1.ItemView {
	view := r.knownItemView(entry.Aggregate, decrypt)
	view.EarlierContributions = entry.omittedContributions
	view.Postponed = slices.Contains(r.meeting.Session.Postponed, entry.ID)
	record := aggregate.RecordOfItem(r.asKnown(entry.Aggregate), r.meeting, r.decisions, r.group.Initiative)
	view.Unfinished = record.IsUnfinished() && !r.isEmptyOtherBusiness(view)
	if earlier := r.postponedIn[entry.ID]; earlier != nil {
		view.PostponedIn = sessionSummary(earlier.ID, earlier.Session, decrypt, now)
	}
	view.Sources = r.sources.ForItem(entry.Aggregate, r.meeting, decrypt, now)
	if reachedAt, reached := r.meeting.Session.ReachedAt(entry.ID); reached {
		view.ReachedAt = present.Time(reachedAt)
	}

	if !r.meeting.Session.MinutesApproved() {
		onItem := &decision.State{Phase: decision.Posed, Item: entry.ID}
		view.Passages = present.PassagesOf(onItem, r.jointDocuments, r.group.Initiative, decrypt)
	}

	view.FromCalledOff = r.wordsFromCalledOff(entry.Item, decrypt)
	for _, c := range entry.contributions {
		view.Contributions = append(view.Contributions, c.view(r.group.Initiative, decrypt))
	}

	for _, d := range entry.decisions {
		decisionView := d.countedVote.View(d.detail, r.seq, decrypt)
		if withoutLists {
			// A client fetches the voters again each time Sequence changes. The decision's own sequence avoids needless
			// fetches, because the session's sequence changes with every raised hand.
			decisionView.Sequence = d.countedVote.Seq
			decisionView.Turnout = voting.Turnout(d.countedVote.Decision)
		}
		if !r.meeting.Session.MinutesApproved() {
			decisionView.Correctable = aggregate.Correctable(d.countedVote.Aggregate, r.meeting, now)
		}
		view.Decisions = append(view.Decisions, decisionView)
	}
	for _, vote := range r.decisions {
		for _, removal := range vote.Decision.Removed {
			if removal.Miscounted && removal.Item == entry.ID {
				view.Miscounts++
			}
		}
	}

	return view
}

func (c *contribution) view(group *initiative.State, decrypt present.Decrypt) *apiv1.ContributionView {
	view := &apiv1.ContributionView{
		Number: c.Number, By: group.CanonicalID(c.By), Kind: c.Kind, Seconds: c.Seconds, Answers: c.Answers,
		Reply: c.Reply, EnteredBy: c.EnteredBy, At: present.Time(c.At), Sequence: c.Seq, Beforehand: c.Beforehand,
		Amends: c.Amends, TakesUp: c.TakesUp, Corrections: c.Corrections, CorrectedAt: present.Time(c.CorrectedAt),
		ByProgram: c.ByProgram,
	}

	switch {
	case c.Forgotten:
		view.WordsGone, view.HiddenReason = apiv1.WordsGone_WORDS_GONE_FORGOTTEN, decrypt(c.Reason)
	case c.Text != nil && group.IsErased(c.By):
		view.WordsGone = apiv1.WordsGone_WORDS_GONE_FORGOTTEN
	case c.Withdrawn:
		view.WordsGone = apiv1.WordsGone_WORDS_GONE_WITHDRAWN
	case c.Hidden:
		view.WordsGone, view.HiddenReason = apiv1.WordsGone_WORDS_GONE_HIDDEN, decrypt(c.Reason)
	case c.Text != nil && group.SaysNo(c.By, initiative.WordsInMinutes):
		view.WordsGone = apiv1.WordsGone_WORDS_GONE_WITHHELD
	case c.textOmitted:
		view.TextLeftOut = true
	default:
		view.Text = decrypt(c.Words)
	}

	return view
}

func listContributions(
	ctx context.Context, ws *store.Workspace, req *apiv1.ListContributionsRequest,
) (*apiv1.ListContributionsResponse, error) {
	resp := &apiv1.ListContributionsResponse{Sequence: ws.Sequence()}
	storedItem, group, err := ws.GetWithInitiative(ctx, aggregate.Item, req.Item)
	if err != nil {
		return nil, err
	}

	var page []*contribution
	bytesLeft := maxPageBytes
	for _, c := range storedItem.Item.ContributionsIn(req.Session) {
		if c.Number < req.From {
			continue
		}

		bytesLeft -= len(c.Words.Sealed.GetCiphertext()) + bytesPerContribution
		isFull := bytesLeft < 0 || (req.Most > 0 && len(page) >= int(req.Most))
		if isFull && len(page) > 0 { // a page has at least one contribution, however large
			resp.Next = c.Number
			break
		}
		page = append(page, &contribution{Contribution: c})
	}

	return resp, ws.Decrypter().In(group.Initiative).Build(ctx, func(decrypt present.Decrypt) {
		resp.Contributions = nil // Build runs this twice: to collect the encrypted texts, then to use them
		for _, c := range page {
			resp.Contributions = append(resp.Contributions, c.view(group.Initiative, decrypt))
		}
	})
}
