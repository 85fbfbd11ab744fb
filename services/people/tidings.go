package people

import (
	"cmp"
	"slices"
	"strconv"
	"strings"
	"time"

	"tavolo/pkg/domain/aggregate"
	"tavolo/pkg/domain/questionnaire"
	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// This file derives a person's news from the views of an initiative. They depend only on the record and the clock,
// so they can be derived again at any time. news.go stores which ones were sent.

// notice is one news item. Each is sent once.
type notice struct {
	kind string
	// about is the id of the meeting or the vote. It does not appear in messages.
	about string
	// when is the time of the event: its start, its end or its deadline.
	when time.Time
	// until is when the news becomes obsolete.
	until time.Time
	// pages are the linked pages, below the public address. See within.
	pages []string
	// quiet marks a tiding as told without sending it. So the database does not reveal who has voted in a secret vote.
	quiet bool
}

// The kinds of tidings, as in the keys of their texts.
const (
	agendaReady      = "agenda"
	meetingSoon      = "comes"
	meetingMoved     = "moved"
	dateFound        = "found"
	meetingCalledOff = "off"
	voteEnds         = "closes"
	minutesReady     = "minutes"
	proxyRecorded    = "proxy"  // a facilitator recorded that another person votes for this one
	dataDeleted      = "goes"   // the department will delete data
	accountDeleted   = "leaves" // the person's account will be deleted because it was not used
	proposalAnswered = "answered"
	proposalDecided  = "decided" // the group voted on a proposal
	adviceAnswered   = "replied" // another participant replied to advice or a proposal given in a discussion
	taskDue          = "due"
	questionsWait    = "questions" // a questionnaire waits for this person
)

const (
	// reminderLead is how long before a meeting, or before the end of a vote, people get a reminder.
	reminderLead = 24 * time.Hour
	// agendaLead is how long before a meeting people get its agenda
	// and the last minutes, so that there is time to read them.
	agendaLead = 7 * 24 * time.Hour
	// minutesNewFor is how long minutes count as new.
	minutesNewFor = 7 * 24 * time.Hour
	// answerNewFor is how long the answer to a proposal counts as new.
	answerNewFor = 7 * 24 * time.Hour
	// taskLead is how long before the end of its last day a task causes a reminder.
	taskLead = 3 * 24 * time.Hour
)

// key identifies a tiding. It contains the time, so that a meeting that moves again causes another one.
func (t notice) key() string {
	return t.kind + " " + t.about + " " + strconv.FormatInt(t.when.Unix(), 10)
}

// urgent reports whether a tiding must not wait for the next regular message.
func (t notice) urgent(now time.Time) bool {
	calm := []string{minutesReady, proposalAnswered, proposalDecided, adviceAnswered, questionsWait}
	return !slices.Contains(calm, t.kind) && t.when.Sub(now) <= reminderLead
}

// ownNotices returns the tidings about a participant's proposals and tasks.
func ownNotices(v *apiv1.InitiativeView, participant string, now time.Time) (all []notice) {
	group := v.GetInitiative().GetId()
	pages := []string{"i/" + group}
	for _, i := range v.GetItems() {
		at := i.GetAnsweredAt().AsTime()
		if i.ProposedBy == participant && i.AnsweredAt != nil && now.Sub(at) < answerNewFor {
			until := at.Add(answerNewFor)
			all = append(all, notice{kind: proposalAnswered, about: i.Id, when: at, until: until, pages: pages})
		}

		if at := lastReply(i, participant); now.Sub(at) < answerNewFor {
			until := at.Add(answerNewFor)
			all = append(all, notice{
				kind: adviceAnswered, about: i.Id, when: at, until: until, pages: pagesDuring(v, at, pages),
			})
		}
	}

	for _, d := range v.GetDecisions() {
		at, own := d.GetClosedAt().AsTime(), slices.ContainsFunc(v.GetItems(), func(i *apiv1.ItemView) bool {
			return i.Id == d.Item && i.ProposedBy == participant
		})
		if own && d.Phase == apiv1.DecisionPhase_DECISION_PHASE_CLOSED && now.Sub(at) < answerNewFor {
			decided := notice{
				kind: proposalDecided, about: d.Id, when: at, until: at.Add(answerNewFor), pages: []string{"d/" + d.Id},
			}
			all = append(all, decided)
		}
	}

	for _, t := range v.GetTasks() {
		day, err := time.Parse(time.DateOnly, t.Due)
		over := t.End == eventv1.TaskEnd_TASK_END_DONE || t.End == eventv1.TaskEnd_TASK_END_DROPPED
		end := day.AddDate(0, 0, 1)
		if left := end.Sub(now); err != nil || over || t.Participant != participant || left <= 0 || left > taskLead {
			continue
		}
		about := group + ":t" + strconv.Itoa(int(t.Number))
		all = append(all, notice{kind: taskDue, about: about, when: day, until: end, pages: pages})
	}

	return all
}

// lastReply returns when a participant's advice or proposal last got a reply in the discussion of an item, or zero.
func lastReply(i *apiv1.ItemView, participant string) (last time.Time) {
	for _, r := range i.Replies {
		if at := r.At.AsTime(); r.Participant == participant && at.After(last) {
			last = at
		}
	}
	return last
}

// pagesDuring returns the page of the meeting that was open at a time, and otherwise if there was none.
func pagesDuring(v *apiv1.InitiativeView, at time.Time, otherwise []string) []string {
	for _, s := range v.GetSessions() {
		if s.OpenedAt != nil && !s.OpenedAt.AsTime().After(at) && (s.ClosedAt == nil || !s.ClosedAt.AsTime().Before(at)) {
			return []string{meetingPage(s.Id)}
		}
	}
	return otherwise
}

// meetingNotices returns the tidings about the meetings of an initiative.
func meetingNotices(v *apiv1.InitiativeView, now time.Time) (all []notice) {
	last := ""
	for _, s := range v.GetSessions() {
		if s.Phase == apiv1.SessionPhase_SESSION_PHASE_CLOSED {
			last = s.Id
		}
	}

	for _, s := range v.GetSessions() {
		starts := s.GetStartsAt().AsTime()
		awaited := s.StartsAt != nil && starts.After(now)
		switch {
		case s.Phase == apiv1.SessionPhase_SESSION_PHASE_PREPARED && awaited:
			switch {
			case len(s.MovedFrom) > 0:
				all = append(all, notice{
					kind: meetingMoved, about: s.Id, when: starts, until: starts, pages: []string{meetingPage(s.Id)},
				})
			case s.DateFound: // there was no date before
				all = append(all, notice{
					kind: dateFound, about: s.Id, when: starts, until: starts, pages: []string{meetingPage(s.Id)},
				})
			}

			switch before := starts.Sub(now); {
			case before <= reminderLead:
				all = append(all, notice{
					kind: meetingSoon, about: s.Id, when: starts, until: starts, pages: []string{meetingPage(s.Id)},
				})
			case before <= agendaLead:
				read := []string{meetingPage(s.Id)}
				if last != "" {
					read = append(read, minutesPage(last))
				}
				all = append(all, notice{kind: agendaReady, about: s.Id, when: starts, until: starts, pages: read})
			}
		case s.Phase == apiv1.SessionPhase_SESSION_PHASE_CALLED_OFF && awaited:
			all = append(all, notice{
				kind: meetingCalledOff, about: s.Id, when: starts, until: starts, pages: []string{meetingPage(s.Id)},
			})
		// for minutes on paper only the day is known
		case s.Phase == apiv1.SessionPhase_SESSION_PHASE_CLOSED && !s.WholeDay && s.ClosedAt != nil:
			if over := s.ClosedAt.AsTime(); now.Sub(over) < minutesNewFor {
				all = append(all, notice{
					kind: minutesReady, about: s.Id, when: over, until: over.Add(minutesNewFor), pages: []string{minutesPage(s.Id)},
				})
			}
		}
	}

	return all
}

func meetingPage(session string) string { return "s/" + session }
func minutesPage(session string) string { return meetingPage(session) + "/minutes" }

// withAddresses returns the tiding with its full page addresses in a workspace. If an
// id was chosen by a person or a program, it may reveal something in an e-mail;
// the tiding then gets no address, and the message links to the start page.
func (t notice) withAddresses(workspace string) notice {
	for _, id := range append([]string{workspace}, strings.Split(t.about, ":")...) {
		if aggregate.MayTell(id) {
			t.pages = nil
			return t
		}
	}

	pages := make([]string, len(t.pages))
	for i, p := range t.pages {
		pages[i] = "/w/" + workspace + "/" + p
	}

	t.pages = pages
	return t
}

// deletionNotices returns tidings about the first deletion of data by a department, so that people can save a copy
// before.
func deletionNotices(v *apiv1.RetentionView, now time.Time) (all []notice) {
	for _, r := range v.GetRules() {
		if begins := r.GetBeginsAt().AsTime(); r.BeginsAt != nil && begins.After(now) {
			all = append(all, notice{
				kind: dataDeleted, about: "k" + strconv.Itoa(int(r.Data)), when: begins, until: begins, pages: []string{"data"},
			})
		}
	}

	return all
}

// voteNotices returns tidings about votes that end soon and await the participant's ballot. The record does not show
// whose ballots a secret vote awaits. In this case own returns the participant's own ballots in a session.
func voteNotices(
	v *apiv1.InitiativeView, participant string, now time.Time,
	own func(session string) (*apiv1.GetOwnBallotsResponse, error),
) (all []notice, err error) {
	for _, d := range v.GetDecisions() {
		ends := d.GetClosesAt().AsTime()
		if d.Phase != apiv1.DecisionPhase_DECISION_PHASE_OPEN || d.Stopped || d.ClosesAt == nil || !ends.After(now) ||
			ends.Sub(now) > reminderLead {
			continue
		}

		t := notice{kind: voteEnds, about: d.Id, when: ends, until: ends, pages: []string{"d/" + d.Id}}
		if slices.Contains(d.Awaited, participant) {
			all = append(all, t)
		}
		if len(d.Awaited) > 0 {
			continue
		}

		answer, err := own(d.Id[:max(0, strings.LastIndex(d.Id, ":"))])
		if err != nil {
			return nil, err
		}

		for _, b := range answer.GetBallots() {
			openly := b.Choice != eventv1.Choice_CHOICE_UNSPECIFIED || b.Selection != nil
			// with unknown receipts, wait for the next check instead of reminding a person who has voted
			if b.Decision == d.Id && b.Participant == participant && b.Open && !openly && !answer.ReceiptsUnknown {
				t.quiet = b.Receipt != "" || b.PaperTaken
				all = append(all, t)
			}
		}
	}

	return all, nil
}

// questionNotices returns tidings about questionnaires that wait for the participant: when they open, and then every two
// weeks, at most three times. Those that the participant has answered are quiet, so that the database does not reveal who
// answered.
func questionNotices(all []*apiv1.AwaitedAnswers, now time.Time) (notices []notice) {
	for _, q := range all {
		opened, closes := q.OpenedAt.AsTime(), q.ClosesAt.AsTime()
		for _, at := range append([]time.Time{opened}, questionnaire.Reminders(opened, closes)...) {
			if !at.After(now) {
				notices = append(notices, notice{
					kind: questionsWait, about: q.Questionnaire, when: at, until: closes, pages: []string{"q/" + q.Questionnaire},
					quiet: q.Answered,
				})
			}
		}
	}

	return notices
}

// proxyNotices returns the votes in which a leader recorded a proxy for this member.
func proxyNotices(v *apiv1.InitiativeView, participant string) (all []notice) {
	for _, d := range v.GetDecisions() {
		for _, p := range d.RecordedProxies {
			if at := p.At.AsTime(); p.Participant == participant && !d.Stopped {
				all = append(all, notice{
					kind: proxyRecorded, about: d.Id, when: at, until: at.Add(minutesNewFor), pages: []string{"d/" + d.Id},
				})
			}
		}
	}

	return all
}

// digest sorts the tidings of one message and keeps one per meeting or vote.
func digest(all []notice) (told []notice) {
	all = slices.Clone(all)
	slices.SortFunc(all, func(a, b notice) int { return cmp.Or(a.when.Compare(b.when), cmp.Compare(b.kind, a.kind)) })

	for _, t := range all {
		if !slices.ContainsFunc(told, func(x notice) bool {
			return x.about == t.about && (x.kind == proxyRecorded) == (t.kind == proxyRecorded)
		}) {
			told = append(told, t)
		}
	}

	return told
}
