package home

import (
	"cmp"
	"context"
	"slices"

	"tavolo/pkg/domain/aggregate"
	"tavolo/pkg/domain/decision"
	"tavolo/pkg/readmodel/outcomesummary"
	"tavolo/pkg/readmodel/requeststage"
	apiv1 "tavolo/proto/tavolo/api/v1"
	feedv1 "tavolo/proto/tavolo/feed/v1"
	"tavolo/services/views/internal/present"
	"tavolo/services/views/internal/tables"
)

// This file adds the entries of those who send a request, and of those who answer it.

// addRequest reports whether the request needs no further entry. isRecent is false once it has waited too long to show.
func (p *groupPage) addRequest(agg *aggregate.Aggregate, stage *feedv1.Summary, isRecent bool) bool {
	vote, request := agg.Decision, agg.Decision.Request()
	if request == nil {
		return false
	}

	if !p.isAddressee(request, stage) {
		isUnreachable := p.lacksAddressee(request, stage) && p.group.Initiative.Letters.ByRequest(agg.ID) == nil
		isStuck := isRecent && p.facilitates && (requeststage.NeedsSending(stage) || isUnreachable)
		if isStuck {
			entry := p.addTodo(apiv1.HomeEntryKind_HOME_ENTRY_KIND_REQUEST, agg.ID, vote.Wording(), vote.SendBy())
			p.textFillers = append(p.textFillers, func(decrypt present.Decrypt) {
				p.addressees[entry] = requeststage.Addressee(agg.ID, vote.Charter.ToOtherBody, decrypt(vote.Ratifier))
			})
		}
		return isStuck
	}

	isWritten := requeststage.HasWrittenAnswer(stage) && p.isNewsToMe(request.Answer) ||
		requeststage.HasWrittenSending(stage) && p.isNewsToMe(request.Sending)
	if isWritten {
		p.addOutcomeNews(apiv1.HomeEntryKind_HOME_ENTRY_KIND_WRITTEN_FOR_MANAGEMENT, agg)
	}

	isWaiting := isRecent && requeststage.IsWaiting(stage)
	if isWaiting && stage.Request.ToOtherBody {
		p.addTodoUntil(apiv1.HomeEntryKind_HOME_ENTRY_KIND_CONFIRMATION, agg.ID, vote.Wording(), request.Due)
	} else if isWaiting {
		p.awaitsMyAnswer = true
	}
	return isWritten || isWaiting
}

// withLetterCounts returns the to-do entries, in which the oldest request for each addressee has their number. It needs
// the decrypted names of the bodies.
func (p *groupPage) withLetterCounts() []*apiv1.HomeEntry {
	letters := map[string][]*apiv1.HomeEntry{}
	for _, entry := range p.todos {
		if addressee, isRequest := p.addressees[entry]; isRequest {
			letters[addressee] = append(letters[addressee], entry)
		}
	}

	for _, entries := range letters {
		oldest := slices.MinFunc(entries, func(a, b *apiv1.HomeEntry) int { return a.At.AsTime().Compare(b.At.AsTime()) })
		oldest.LetterRequests = uint32(len(entries))
	}
	return p.todos
}

func (p *groupPage) isAddressee(request *decision.Confirmation, stage *feedv1.Summary) bool {
	isUsual := p.isMe(p.group.Initiative.Management.Participant) && requeststage.IsWithManagement(stage)
	return isUsual || p.isMe(request.Confirmer)
}

func (p *groupPage) isNewsToMe(act *decision.Act) bool {
	return !p.isMe(act.Actor.GetParticipant()) && p.isWithin(tables.FollowUpDisplayPeriod, act.Written())
}

// lacksAddressee reports whether the member who was to answer has left, or an older request never named anyone.
func (p *groupPage) lacksAddressee(request *decision.Confirmation, stage *feedv1.Summary) bool {
	usual := p.group.Initiative.Management
	hasUsual := requeststage.IsWithManagement(stage) && (usual.Participant != "" || len(usual.LinkHash) > 0)
	switch {
	case !requeststage.IsWaiting(stage), hasUsual, len(request.LinkHash) > 0:
		return false
	case request.Confirmer == "":
		return request.SentAt.IsZero()
	}
	return p.group.Initiative.IsFormer(request.Confirmer)
}

// addWaitingRequests adds one entry for all requests that the person answers for the management. It has their number,
// and is about the one that is due first.
func (p *groupPage) addWaitingRequests(ctx context.Context) error {
	if !p.awaitsMyAnswer {
		return nil
	}

	waiting, err := p.ws.Linked(ctx, tables.WaitingRequestToGroup, p.initiative)
	waiting = slices.DeleteFunc(waiting, func(agg *aggregate.Aggregate) bool {
		stage := outcomesummary.Of(agg.Decision)
		return !requeststage.IsWithManagement(stage) || !p.isAddressee(agg.Decision.Request(), stage)
	})
	if len(waiting) == 0 {
		return err
	}

	const never = "9999"
	first := slices.MinFunc(waiting, func(a, b *aggregate.Aggregate) int {
		return cmp.Compare(cmp.Or(a.Decision.Request().Due, never), cmp.Or(b.Decision.Request().Due, never))
	})
	entry := p.addTodoUntil(apiv1.HomeEntryKind_HOME_ENTRY_KIND_CONFIRMATION, first.ID, first.Decision.Wording(),
		first.Decision.Request().Due)
	entry.Number = uint32(len(waiting))
	return nil
}
