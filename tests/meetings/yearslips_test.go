package meetings

import (
	"strconv"
	"time"

	commandv1 "tavolo/proto/tavolo/command/v1"
	. "tavolo/tests/systemtest"
)

// This file has the steps of the drawn year in which a meeting does not end as planned (docs/rules/offline.md). They
// follow the meetings in a drawn order.

var slips = []yearStep{
	{"add a forgotten outcome", 2, (*drawnYear).addForgottenOutcome},
	{"correct an outcome after the close", 2, (*drawnYear).correctAfterClose},
	{"an evening arrives late, twice, and after other changes", 1, (*drawnYear).sendEveningLate},
}

// waitingEntry is a command on a laptop without a connection.
type waitingEntry struct {
	laptopEntry
	at time.Time
}

func (y *drawnYear) lastDraft() (*modelMeeting, bool) {
	last := y.meetings[len(y.meetings)-1]
	return last, last.isClosed() && last.approved == nil
}

func (y *drawnYear) addForgottenOutcome() bool {
	meeting, isDraft := y.lastDraft()
	if isDraft {
		y.current = meeting
		o := y.newItem()
		y.send(y.noteTaker, outcomeCommand(o, y.word(o, outcomeTerms{kind: groupDecision}), false))
		y.current, o.at = nil, meeting.closedAt
	}
	return isDraft
}

func (y *drawnYear) correctAfterClose() bool {
	meeting, isDraft := y.lastDraft()
	o, found := drawOne(y, y.outcomes, func(o *modelOutcome) bool {
		return o.meeting == meeting && o.stands() && !o.byVote && !o.isRequest()
	})
	if !isDraft || !found {
		return false
	}

	var wording *commandv1.Text
	o.mark, wording = y.write("Esito")
	correction := outcomeCommand(o, wording, false)
	switch command := correction.(type) {
	case *commandv1.RecordAgreement:
		command.Corrects = true
	case *commandv1.RecordOutsideDecision:
		command.Corrects = true
	}
	y.send(y.noteTaker, correction)
	return true
}

// sendEveningLate holds a meeting without a connection. Meanwhile a member changes her consent on her own device.
func (y *drawnYear) sendEveningLate() bool {
	y.waiting = []waitingEntry{}
	y.openMeeting()
	y.agree(outcomeTerms{kind: groupDecision})
	y.dissent()
	y.agree(y.drawOutside())
	y.closeMeeting(y.current)

	entries := y.waiting
	y.waiting = nil
	y.passDays(10)
	y.refuse()

	for _, entry := range append(entries, entries...) {
		receipt := &commandv1.Receipt{}
		code, err := TryCall(y.noteTaker.Client, y.server.URL, entry.command, receipt, "Tavolo-Command-Id", entry.id,
			"Tavolo-Written-In", entry.session, "Tavolo-Written-Ago", strconv.FormatInt(y.now.Sub(entry.at).Milliseconds(), 10))
		if code != "" || err != nil {
			y.t.Fatalf("%v: refused with %q, %v", entry.command, code, err)
		}
		y.noteSequence(receipt)
	}
	y.server.AwaitViews()
	return true
}

// dissent records a show of hands in which the note-taker is against and the director abstains.
func (y *drawnYear) dissent() {
	o := y.raise()
	agreement := outcomeCommand(o, y.word(o, outcomeTerms{kind: groupDecision}), false).(*commandv1.RecordAgreement)
	agreement.Hands = &commandv1.ShowOfHands{Against: []string{y.people[0].id}, Abstaining: []string{y.manager.id}, ByMajority: true}
	o.byVote = true
	y.send(y.noteTaker, agreement)
}

// endByItself does what the clerk does to a meeting that was left open. Its wording still waits for a facilitator.
func (y *drawnYear) endByItself(meeting *modelMeeting) {
	y.sendAsClerk(&commandv1.CloseSession{Workspace: DSM, Session: meeting.id, IfIdle: true})

	// The minutes say how things stood at the last entry.
	atLastEntry := yearModel{now: meeting.openedAt}
	for _, o := range matching(y.outcomes, func(o *modelOutcome) bool { return o.meeting == meeting }) {
		o.labelAtClose = atLastEntry.label(o)
	}
}
