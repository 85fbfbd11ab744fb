package entries

import (
	"cmp"
	"slices"

	"tavolo/pkg/domain/decision"
	"tavolo/pkg/formats/feed"
	"tavolo/pkg/readmodel/outcomesummary"
	eventv1 "tavolo/proto/tavolo/event/v1"
	feedv1 "tavolo/proto/tavolo/feed/v1"
	"tavolo/services/views/internal/entrycontent"
	"tavolo/services/views/internal/present"
	"tavolo/services/views/internal/projector"
)

func (r *decisionSnapshot) buildEntry(workspaceID string, decrypt present.Decrypt) *feedv1.Entry {
	initiativeID, sessionID, _ := decision.Split(r.decisionID)
	lastEvent := slices.MaxFunc(r.commit.Events, func(a, b *eventv1.Event) int {
		return a.OccurredAt.AsTime().Compare(b.OccurredAt.AsTime())
	})

	seq := uint64(r.seq)
	id := func(seq uint64) string { return feed.IDInLine(workspaceID, r.department.LineAt(seq), seq) }
	entry := &feedv1.Entry{
		Id: id(seq), About: id(uint64(r.firstSeq)), Kind: r.kind, Sequence: seq,
		Workspace: workspaceID, Initiative: initiativeID, Session: sessionID, Decision: r.decisionID,
		Scope: r.group.Scope, Area: r.group.Area, Stage: r.group.Stage, Proof: []uint64{seq},
		OccurredAt: lastEvent.OccurredAt, RecordedAt: r.commit.RecordedAt, Page: feed.Page(workspaceID, r.decisionID),
		Department: decrypt(r.department.Name), Group: decrypt(r.group.Title),
	}
	if r.isFirst() {
		entry.Kind = feedv1.EntryKind_ENTRY_KIND_RECORDED
	}
	keepsMinutes := projector.IsStep(r.commit) || projector.AnnouncesDenial(r.commit)
	entry.CorrectsStep = entry.Kind == feedv1.EntryKind_ENTRY_KIND_CORRECTED && keepsMinutes

	if r.vote.Phase == decision.Struck { // withdrawn from the minutes, so the summary has no text
		entry.Summary = outcomesummary.Of(r.vote)
		entry.Summary.DecidedAt = present.Time(r.closedBeforeStrike)
	} else {
		r.content(lastEvent).Fill(entry, decrypt)
	}

	slices.Sort(entry.Proof)
	entry.Proof = slices.Compact(entry.Proof)
	return entry
}

// content keeps its result, because Decrypter.Build builds each entry twice.
func (r *decisionSnapshot) content(lastEvent *eventv1.Event) *entrycontent.Outcome {
	if r.cachedContent == nil {
		// A step can be written down long after its day, and the entry says how things stood then.
		at := cmp.Or(lastEvent.GetActRecorded().GetWrittenAt(), lastEvent.OccurredAt)
		r.cachedContent = &entrycontent.Outcome{
			Vote: r.vote, Item: r.agendaItem, Meeting: r.meeting, At: at.AsTime(), WithFigures: r.isFirst(),
		}
	}
	return r.cachedContent
}

// outcome is unspecified for a member's request and for a struck decision.
func (r *decisionSnapshot) outcome() eventv1.Outcome {
	if r.vote.Phase != decision.Closed {
		return eventv1.Outcome_OUTCOME_UNSPECIFIED
	}
	return r.vote.Final()
}

func (r entryRow) isFirst() bool { return r.seq == r.firstSeq }
