package notify

import (
	"cmp"
	"slices"
	"strconv"
	"strings"
	"time"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/domain/aggregate"
	"tavolo/pkg/domain/questionnaire"
	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	feedv1 "tavolo/proto/tavolo/feed/v1"
)

// This file derives a person's notices from the views of an initiative. The result depends only on the event log, the
// clock and what the person was last told, so it can be derived again at any time. news.go stores which notices were sent.

// notice is one item in a notification, such as "a vote ends tomorrow". It is sent once to each channel.
type notice struct {
	// heldAt is the start of the meeting whose minutes are ready. It gives the day, because a close can come later.
	heldAt time.Time

	kind string
	// subjectID is the id of the meeting, vote or other object that the notice is about. It does not appear in the
	// text.
	subjectID string
	// when is the time that the notice is about, such as the start of a meeting or the deadline of a vote.
	when time.Time
	// obsoleteAt is the time after which the notice is no longer worth sending.
	obsoleteAt time.Time
	// pages are the URL paths that the notice links to. They are relative to the workspace until withFullPaths is
	// called.
	pages []string
	// suppressed marks a notice that is stored as sent but never delivered, because the person has already voted or
	// answered in secret. If the notice were not stored at all, its absence would reveal who has taken part.
	suppressed bool
	// manual is set for a facilitator's reminder and an administrator's request to erase. Such a notice is sent at once.
	manual bool
	// outcome is the decision or request that the notice is about, or nil. The message says only whose it is.
	outcome *feedv1.Summary
	// line is the same for notices that share one line of a message. It is "" for a notice with a line of its own.
	line string

	// fact is what the notice says about a meeting, a task or a proxy. It is zero for other notices.
	fact fact
	// factKey names the fact among those of all workspaces.
	factKey string
	// isChange marks a notice that corrects an earlier one. It is unsent for as long as it is derived.
	isChange bool
	// earlierTime is the time that the corrected notice named.
	earlierTime time.Time
}

// The kinds of notices. Each value is the end of a catalogue key, after "news/".
const (
	noticeAgendaReady       = "agenda"
	noticeMeetingSoon       = "comes"
	noticeMeetingMoved      = "moved"
	noticeMeetingDateSet    = "found"
	noticeMeetingCalledOff  = "off"
	noticeVoteEndsSoon      = "closes"
	noticeMinutesReady      = "minutes"
	noticeProxyRecorded     = "proxy"
	noticeDataDeletion      = "goes"
	noticeAccountDeletion   = "leaves"
	noticeErasureRequested  = "erasure"
	noticeSeatErasure       = "seat-erasure"
	noticeOthersSeatErasure = "others-seat-erasure"
	noticeProposalAnswered  = "answered"
	noticeProposalDecided   = "decided"
	noticeReplyReceived     = "replied"
	noticeTaskDue           = "due"
	noticeQuestionnaireOpen = "questions"

	noticeMeetingElsewhere      = "place"
	noticeMeetingMovedElsewhere = "moved-place"
	noticeMeetingUndated        = "undated"
	noticeMeetingOnAgain        = "on-again"
	noticeTaskMoved             = "task-moved"
	noticeTaskUndated           = "task-undated"
	noticeTaskOff               = "task-off"
	noticeProxyEnded            = "proxy-ended"
	noticeProxyOnAgain          = "proxy-again"

	noticeConfirmRequest     = "confirm"
	noticeConfirmByDate      = "confirm-by"
	noticeConfirmDueSoon     = "confirm-due"
	noticeManagementAnswered = "last-word"
	noticeRequestUnsent      = "unsent"
	noticeAnswerWritten      = "written-answer"
	noticeSendingWritten     = "written-sent"
	noticeMembershipEnded    = "removed"
)

const (
	// reminderLead is how long before a meeting, or before the end of a vote, people get a reminder.
	reminderLead = 24 * time.Hour
	// agendaAdvanceNotice is how long before a meeting people get its agenda and the previous meeting's minutes.
	agendaAdvanceNotice = 7 * 24 * time.Hour
	// taskReminderLead is how long before its deadline a task causes a reminder.
	taskReminderLead = 3 * 24 * time.Hour
	// recentNewsLifetime is how long a notice about a past event, such as published minutes, is still worth sending.
	recentNewsLifetime = 7 * 24 * time.Hour
)

func upcomingNotice(kind, subjectID string, when time.Time, pages ...string) notice {
	return notice{kind: kind, subjectID: subjectID, when: when, obsoleteAt: when, pages: pages}
}

func recentNotice(kind, subjectID string, when time.Time, page string) notice {
	obsoleteAt := when.Add(recentNewsLifetime)
	return notice{kind: kind, subjectID: subjectID, when: when, obsoleteAt: obsoleteAt, pages: []string{page}}
}

// changeNotice returns the notice that corrects what a person was told. It is worth sending until both times are past.
func changeNotice(kind, subjectID string, told, truth fact, now time.Time, page string) notice {
	if truth.status != statusOn {
		truth.when, truth.detail = told.when, told.detail
	}

	obsoleteAt := later(told.when, truth.when)
	if truth.status != statusOn && (told.status == statusUndated || truth.status == statusUndated) {
		obsoleteAt = now.Add(recentNewsLifetime)
	}

	return notice{
		kind: kind, subjectID: subjectID, when: truth.when, obsoleteAt: obsoleteAt, pages: []string{page},
		fact: truth, isChange: true, earlierTime: told.when,
	}
}

func (n notice) stating(f fact) notice {
	n.fact = f
	return n
}

// about leaves out the name of the body that was asked, because a message names no place or topic.
func (n notice) about(outcome *feedv1.Summary) notice {
	n.outcome = proto.CloneOf(outcome)
	if request := n.outcome.GetRequest(); request != nil {
		request.Body = ""
	}
	return n
}

func groupPagePath(initiative *apiv1.InitiativeView) string {
	return "i/" + initiative.GetInitiative().GetId()
}

func meetingPagePath(session string) string   { return "s/" + session }
func minutesPagePath(session string) string   { return meetingPagePath(session) + "/minutes" }
func decisionPagePath(decision string) string { return "d/" + decision }

// key includes the event's time, so that a meeting that is rescheduled again causes a new notice.
func (n notice) key() string {
	return n.kind + " " + n.subjectID + " " + strconv.FormatInt(n.when.Unix(), 10)
}

// A facilitator's manual reminder is always urgent. Most other notices are urgent if their event is past, or at most
// reminderLead ahead. For a change, the earlier of both times counts.
func (n notice) isUrgent(now time.Time) bool {
	neverUrgent := []string{
		noticeMinutesReady, noticeProposalAnswered, noticeProposalDecided, noticeReplyReceived, noticeQuestionnaireOpen,
		noticeRequestUnsent,
	}
	isSoonOrPast := n.when.Sub(now) <= reminderLead || (!n.earlierTime.IsZero() && n.earlierTime.Sub(now) <= reminderLead)
	return n.manual || (isSoonOrPast && !slices.Contains(neverUrgent, n.kind))
}

// isProxyOrConfirmation reports whether the notice is about a proxy vote, or about the management's confirmation of a
// decision. Such a notice is sent in addition to other notices about the same vote.
func (n notice) isProxyOrConfirmation() bool {
	kinds := []string{
		noticeProxyRecorded, noticeProxyEnded, noticeProxyOnAgain,
		noticeConfirmRequest, noticeConfirmByDate, noticeConfirmDueSoon, noticeManagementAnswered,
		noticeRequestUnsent, noticeAnswerWritten, noticeSendingWritten,
	}
	return slices.Contains(kinds, n.kind)
}

func (n notice) isReminder() bool {
	return slices.Contains([]string{noticeMeetingSoon, noticeVoteEndsSoon, noticeAgendaReady, noticeTaskDue}, n.kind)
}

// withFullPaths returns the notice with the workspace's path prefixed to its page paths. A readable id in a path, such
// as "night-shifts", could reveal the topic in an e-mail. If ContainsWord detects such an id, the notice gets no paths,
// and the message links to the start page.
func (n notice) withFullPaths(workspace string) notice {
	pathsWithinWorkspace := n.pages
	n.pages = nil
	if n.line != "" {
		n.line = workspace + " " + n.line
	}

	idParts := append(strings.Split(n.subjectID, ":"), workspace)
	if idMayRevealTopic := slices.ContainsFunc(idParts, aggregate.ContainsWord); idMayRevealTopic {
		return n
	}

	for _, page := range pathsWithinWorkspace {
		n.pages = append(n.pages, "/w/"+workspace+"/"+page)
	}

	return n
}

func proposalNotices(initiative *apiv1.InitiativeView, participant string, now time.Time) (notices []notice) {
	proposedByParticipant := map[string]bool{}
	for _, item := range initiative.GetItems() {
		proposedByParticipant[item.Id] = item.ProposedBy == participant
		if proposedByParticipant[item.Id] && item.AnsweredAt != nil {
			notices = append(notices,
				recentNotice(noticeProposalAnswered, item.Id, item.AnsweredAt.AsTime(), groupPagePath(initiative)))
		}
		if repliedAt := lastReply(item, participant); !repliedAt.IsZero() {
			meetingPath := pathOfMeetingAt(initiative, repliedAt)
			notices = append(notices, recentNotice(noticeReplyReceived, item.Id, repliedAt, meetingPath))
		}
	}

	for _, vote := range initiative.GetDecisions() {
		isClosed := vote.Phase == apiv1.DecisionPhase_DECISION_PHASE_CLOSED
		if proposedByParticipant[vote.Item] && isClosed && !vote.Summary.GetRequest().GetDormant() {
			decided := recentNotice(noticeProposalDecided, vote.Id, vote.ClosedAt.AsTime(), decisionPagePath(vote.Id))
			notices = append(notices, decided.about(vote.Summary))
		}
	}

	return slices.DeleteFunc(notices, func(n notice) bool { return !now.Before(n.obsoleteAt) })
}

func lastReply(item *apiv1.ItemView, participant string) (last time.Time) {
	for _, reply := range item.Replies {
		if reply.Participant == participant && reply.At.AsTime().After(last) {
			last = reply.At.AsTime()
		}
	}
	return last
}

func pathOfMeetingAt(initiative *apiv1.InitiativeView, moment time.Time) string {
	for _, session := range initiative.GetSessions() {
		hadOpened := session.OpenedAt != nil && !session.OpenedAt.AsTime().After(moment)
		hadClosed := session.ClosedAt != nil && session.ClosedAt.AsTime().Before(moment)
		if hadOpened && !hadClosed {
			return meetingPagePath(session.Id)
		}
	}
	return groupPagePath(initiative)
}

// deletionNotices returns a notice for each data retention rule that will start deleting data in the future, so that
// people can save a copy first.
func deletionNotices(retention *apiv1.RetentionView, now time.Time) (notices []notice) {
	for _, rule := range retention.GetRules() {
		if begins := rule.BeginsAt.AsTime(); rule.BeginsAt != nil && begins.After(now) {
			const page = "data"
			dataKindID := "k" + strconv.Itoa(int(rule.Data))
			notices = append(notices, upcomingNotice(noticeDataDeletion, dataKindID, begins, page))
		}
	}
	return notices
}

// For a secret vote, the event log does not show who has voted, so voteNotices calls ownBallots to get the
// participant's ballots in a session.
func voteNotices(
	initiative *apiv1.InitiativeView, participant string, now time.Time,
	ownBallots func(session string) (*apiv1.GetOwnBallotsResponse, error),
) (notices []notice, err error) {
	for _, vote := range initiative.GetDecisions() {
		deadline := vote.ClosesAt.AsTime()
		endsSoon := vote.ClosesAt != nil && deadline.After(now) && deadline.Sub(now) <= reminderLead
		acceptsBallots := vote.Phase == apiv1.DecisionPhase_DECISION_PHASE_OPEN && !vote.Stopped
		if !acceptsBallots || !endsSoon {
			continue
		}

		reminder := upcomingNotice(noticeVoteEndsSoon, vote.Id, deadline, decisionPagePath(vote.Id))
		if slices.Contains(vote.Awaited, participant) {
			notices = append(notices, reminder)
		}
		if len(vote.Awaited) > 0 { // only a public vote lists its pending voters; it was handled above
			continue
		}

		session := vote.Id[:max(0, strings.LastIndex(vote.Id, ":"))] // a vote's id is "<session id>:<suffix>"
		ballots, err := ownBallots(session)
		if err != nil {
			return nil, err
		}
		if ballots.GetReceiptsUnknown() { // unknown whether the person has voted; try again at the next check
			continue
		}

		for _, ballot := range ballots.GetBallots() {
			isOwnBallot := ballot.Decision == vote.Id && ballot.Participant == participant
			mayBeCast := ballot.Open
			hasVisibleChoice := ballot.Choice != eventv1.Choice_CHOICE_UNSPECIFIED || ballot.Selection != nil
			if isOwnBallot && mayBeCast && !hasVisibleChoice {
				// Do not deliver the reminder if the person has voted in secret. They then have a receipt, or have
				// taken their anonymous ballot paper.
				reminder.suppressed = ballot.Receipt != "" || ballot.PaperTaken
				notices = append(notices, reminder)
			}
		}
	}

	return notices, nil
}

// A participant who has already answered gets suppressed notices, which are stored but not delivered. The database thus
// looks the same whether or not a person has answered.
func questionnaireNotices(questionnaires []*apiv1.AwaitedAnswers, now time.Time) (notices []notice) {
	for _, awaited := range questionnaires {
		opened, closes := awaited.OpenedAt.AsTime(), awaited.ClosesAt.AsTime()
		manualReminders := asTimes(awaited.RemindedAt)
		noticeTimes := append([]time.Time{opened}, questionnaire.AllReminders(opened, closes, manualReminders)...)
		for _, when := range noticeTimes {
			if !when.After(now) {
				notices = append(notices, notice{
					kind: noticeQuestionnaireOpen, subjectID: awaited.Questionnaire, when: when, obsoleteAt: closes,
					pages: []string{"q/" + awaited.Questionnaire}, suppressed: awaited.Answered,
					manual: slices.ContainsFunc(manualReminders, when.Equal),
				})
			}
		}
	}

	return notices
}

func asTimes(timestamps []*timestamppb.Timestamp) (times []time.Time) {
	for _, at := range timestamps {
		times = append(times, at.AsTime())
	}
	return times
}

// sortAndDeduplicate sorts notices by time, and keeps only the earliest notice about each meeting or vote. Notices
// about a proxy or about the management's confirmation are deduplicated separately, so a vote can keep two notices.
func sortAndDeduplicate(notices []notice) (distinct []notice) {
	// Each kind of change sorts after the kinds of reminder, so the reverse order lets it replace a reminder of its time.
	byTimeThenKind := func(a, b notice) int { return cmp.Or(a.when.Compare(b.when), cmp.Compare(b.kind, a.kind)) }
	for _, next := range slices.SortedFunc(slices.Values(notices), byTimeThenKind) {
		isDuplicate := func(earlier notice) bool {
			if earlier.line != "" && next.line != "" {
				return earlier.line == next.line
			}
			return earlier.subjectID == next.subjectID && earlier.isProxyOrConfirmation() == next.isProxyOrConfirmation()
		}
		if !slices.ContainsFunc(distinct, isDuplicate) {
			distinct = append(distinct, next)
		}
	}

	return distinct
}
