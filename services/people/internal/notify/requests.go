package notify

import (
	"cmp"
	"slices"
	"time"

	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/readmodel/requeststage"
	apiv1 "tavolo/proto/tavolo/api/v1"
)

const (
	// unsentReminderDelay is how long a request may stay unsent before the facilitators are reminded.
	unsentReminderDelay = 3 * 24 * time.Hour
	// slipPeriod is how long a step waits for the close of a meeting, which can still take it back.
	slipPeriod = 6 * time.Hour
)

// requestNotices tells those who answer what waits for them and what was written down for them, and everyone else the
// answers.
func requestNotices(
	initiative *apiv1.InitiativeView, requests *apiv1.ListOutcomesResponse, participant string, now time.Time,
) (notices []notice) {
	isMeetingOpen := slices.ContainsFunc(initiative.GetSessions(), func(s *apiv1.SessionSummary) bool {
		return s.Phase == apiv1.SessionPhase_SESSION_PHASE_OPEN
	})
	isSettled := func(writtenAt *timestamppb.Timestamp) bool {
		return !isMeetingOpen || now.Sub(writtenAt.AsTime()) >= slipPeriod
	}

	for _, outcome := range requests.GetOutcomes() {
		summary, request, view := outcome.Summary, outcome.Summary.Request, outcome.Request
		toldAt := cmp.Or(request.AnswerWrittenAt, request.AnsweredAt)
		if !requeststage.IsAddressedTo(participant, outcome, requests.Management) {
			if toldAt != nil && (!request.WrittenDown || isSettled(toldAt)) {
				answered := recentNotice(noticeManagementAnswered, outcome.Id, toldAt.AsTime(), decisionPagePath(outcome.Id))
				notices = append(notices, answered.about(summary))
			}
			continue
		}

		page := groupPagePath(initiative) + "/requests"
		if request.ToOtherBody {
			page = decisionPagePath(outcome.Id) + "/confirm"
		}
		addWritten := func(kind string, at *timestamppb.Timestamp, writer string) {
			if writer != participant && isSettled(at) {
				notices = append(notices, recentNotice(kind, outcome.Id, at.AsTime(), page).onLine(kind+" "+page))
			}
		}

		if requeststage.IsWaiting(summary) {
			notices = append(notices, waitingNotice(outcome, page, now))
		}
		if requeststage.HasWrittenSending(summary) {
			addWritten(noticeSendingWritten, request.SentAt, view.GetSendingRecordedBy())
		}
		if requeststage.HasWrittenAnswer(summary) {
			addWritten(noticeAnswerWritten, toldAt, view.GetAnswerRecordedBy())
		}
	}

	return slices.DeleteFunc(notices, func(n notice) bool { return !now.Before(n.obsoleteAt) })
}

// waitingNotice becomes a reminder shortly before the answer is due. Each call moves its expiry forward, so it stays
// current as long as the request is unanswered.
func waitingNotice(outcome *apiv1.ListedOutcome, page string, now time.Time) notice {
	waiting := recentNotice(noticeConfirmRequest, outcome.Id, outcome.Summary.DecidedAt.AsTime(), page)
	waiting.obsoleteAt = now.Add(recentNewsLifetime)

	if dueDate, err := time.Parse(time.DateOnly, outcome.Summary.Request.AnswerDue); err == nil {
		waiting.kind, waiting.when = noticeConfirmByDate, dueDate
		if dueDate.Sub(now) <= taskReminderLead {
			waiting.kind = noticeConfirmDueSoon
		}
	}

	return waiting.onLine(page)
}

func unsentNotices(initiative *apiv1.InitiativeView, grant apiv1.Grant, now time.Time) (notices []notice) {
	if grant < apiv1.Grant_GRANT_FACILITATE {
		return nil
	}

	for _, outcome := range initiative.GetDecisions() {
		remindAt := outcome.Summary.GetDecidedAt().AsTime().Add(unsentReminderDelay)
		if requeststage.NeedsSending(outcome.Summary) && !now.Before(remindAt) {
			notices = append(notices,
				recentNotice(noticeRequestUnsent, outcome.Id, remindAt, decisionPagePath(outcome.Id)+"/request"))
		}
	}
	return notices
}

func (n notice) onLine(line string) notice {
	n.line = line
	return n
}
