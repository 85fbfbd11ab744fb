package letter

import (
	"slices"

	"tavolo/pkg/domain/aggregate"
	"tavolo/pkg/domain/decision"
	"tavolo/pkg/readmodel/requeststage"
	apiv1 "tavolo/proto/tavolo/api/v1"
)

// This file says which requests the next letter to an addressee has.

// daysBetweenReminders gives the addressee as much time after a reminder as after the usual request.
const daysBetweenReminders = 30

type selection struct {
	// included has the new requests before the reminders.
	included []*apiv1.RequestInLetter
	// optional are included only if they are ticked.
	optional []*apiv1.RequestInLetter
	// others has one request for each further addressee.
	others []*apiv1.RequestInLetter
}

func addresseeOf(request *apiv1.RequestInLetter) string {
	summary := request.GetSummary().GetRequest()
	return requeststage.Addressee(request.GetId(), summary.GetToOtherBody(), summary.GetBody())
}

func findRequest(requests []*apiv1.RequestInLetter, id string) *apiv1.RequestInLetter {
	if i := slices.IndexFunc(requests, func(request *apiv1.RequestInLetter) bool { return request.Id == id }); i >= 0 {
		return requests[i]
	}
	return nil
}

// letterWith returns the latest letter that has a request, or nil.
func (rec record) letterWith(id string) *apiv1.LetterView {
	for _, letter := range rec.Letters {
		if slices.Contains(letter.Requests, id) || slices.Contains(letter.Reminders, id) {
			return letter
		}
	}
	return nil
}

func (rec record) needsLetter(request *apiv1.RequestInLetter) bool {
	deadline, err := decision.DueEnd(request.GetAnswerDue())
	isOverdue := requeststage.IsWaiting(request.GetSummary()) && err == nil && !rec.Now.AsTime().Before(deadline)
	return isOverdue && !rec.wasJustReminded(request.Id) || requeststage.NeedsSending(request.GetSummary())
}

func (rec record) wasJustReminded(id string) bool {
	letter := rec.letterWith(id)
	return slices.Contains(letter.GetReminders(), id) &&
		rec.Now.AsTime().Before(letter.SentAt.AsTime().AddDate(0, 0, daysBetweenReminders))
}

// isOptional is true of a dormant request, and of a request that left without a letter, and so has no link.
func (rec record) isOptional(request *apiv1.RequestInLetter) bool {
	lacksLetter := requeststage.IsWaiting(request.GetSummary()) && rec.letterWith(request.Id) == nil
	return !rec.needsLetter(request) && (lacksLetter || request.GetSummary().GetRequest().GetDormant())
}

// selectFor returns the letter to the addressee of a request. Without that request, it goes to the management.
func (rec record) selectFor(requestID string, ticked []string) (s selection) {
	addressee := addresseeOf(findRequest(rec.Requests, requestID))
	isListed := map[string]bool{}
	var reminders []*apiv1.RequestInLetter

	for _, request := range rec.Requests {
		isOptional, to := rec.isOptional(request), addresseeOf(request)
		if to != addressee {
			if rec.needsLetter(request) && !isListed[to] {
				s.others, isListed[to] = append(s.others, request), true
			}
			continue
		}

		if isOptional {
			s.optional = append(s.optional, request)
		}
		switch isIncluded := rec.needsLetter(request) || isOptional && slices.Contains(ticked, request.Id); {
		case isIncluded && request.Reminder:
			reminders = append(reminders, request)
		case isIncluded:
			s.included = append(s.included, request)
		}
	}

	s.included = append(s.included, reminders...)
	s.included = s.included[:min(len(s.included), aggregate.MaxLetterRequests)]
	return s
}
