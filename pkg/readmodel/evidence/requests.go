package evidence

import (
	"slices"
	"time"

	"tavolo/pkg/domain/decision"
	"tavolo/pkg/domain/followup"
)

// RequestCounts divides the requests and opinions that groups addressed to the management.
type RequestCounts struct {
	Yes, InPart, No, QuestionsAnswered, Waiting int
	// Unanswered counts those that ended without an answer.
	Unanswered int
	// Done counts the granted ones that are done.
	Done   int
	Unsent int
	// PassedOn counts those that went on to another body, whatever it answered.
	PassedOn int
	// CalledOff counts those that the group gave up before any reply. They are neither in Sent nor in Unsent.
	CalledOff int
}

// Sent returns the number of requests that reached the management.
func (c RequestCounts) Sent() int {
	return c.Yes + c.InPart + c.No + c.QuestionsAnswered + c.Waiting + c.Unanswered + c.PassedOn
}

// requestState is how far a request to the management has come.
type requestState int

const (
	noRequest requestState = iota
	requestUnsent
	requestWaiting
	requestUnanswered
	requestGranted
	requestGrantedInPart
	requestRefused
	questionAnswered
	requestWaitingElsewhere
	requestEndedElsewhere
	requestCalledOff
)

func (s requestState) waits() bool { return s == requestWaiting || s == requestWaitingElsewhere }

func requestStateOf(vote *decision.State) requestState {
	request := managementRequest(vote)
	if request == nil || vote.Kind() != decision.KindRequest {
		return noRequest
	}

	h := decision.HistoryOf(vote)
	switch answer := h.Answer; {
	case h.Stage == followup.PassedOn:
		return requestWaitingElsewhere
	case h.PassedOn != nil:
		return requestEndedElsewhere
	case answer != nil && vote.Charter.OpenQuestion:
		return questionAnswered
	case answer != nil && answer.InPart:
		return requestGrantedInPart
	case answer != nil && answer.SameAsOutcome, answer == nil && fateOf(vote) == fateInForce:
		return requestGranted
	case answer != nil:
		return requestRefused
	case h.IsWithdrawn():
		return requestCalledOff
	case h.Stage == followup.Replaced:
		return noRequest
	case request.Unsent:
		return requestUnsent
	case h.Stage == followup.Waiting:
		return requestWaiting
	}
	return requestUnanswered
}

func (c *RequestCounts) add(d *decisionFacts) {
	switch d.request {
	case requestUnsent:
		c.Unsent++
	case requestWaiting:
		c.Waiting++
	case requestUnanswered:
		c.Unanswered++
	case requestGranted:
		c.Yes++
	case requestGrantedInPart:
		c.InPart++
	case requestRefused:
		c.No++
	case questionAnswered:
		c.QuestionsAnswered++
	case requestWaitingElsewhere, requestEndedElsewhere:
		c.PassedOn++
	case requestCalledOff:
		c.CalledOff++
	}

	if isGranted := d.request == requestGranted || d.request == requestGrantedInPart; isGranted && d.implementation.done {
		c.Done++
	}
}

// requests counts a period's requests. It also returns all that were made before its end and still wait, with the time
// of their sending, the oldest first.
func (facts *Reading) requests(from, to time.Time) (counts RequestCounts, waits []Quote) {
	for i := range facts.decisions {
		d := &facts.decisions[i]
		if inPeriod(d.closedAt, from, to) {
			counts.add(d)
		}
		if d.request.waits() && inPeriod(d.closedAt, time.Time{}, to) {
			waits = append(waits, Quote{Decision: d.id, At: d.fateSince, PassedOn: d.request == requestWaitingElsewhere})
		}
	}

	slices.SortStableFunc(waits, func(a, b Quote) int { return a.At.Compare(b.At) })
	return counts, waits
}
