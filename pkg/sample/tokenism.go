package sample

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"time"

	"tavolo/pkg/minutes"
)

// This file generates tokenistic departments, which only appear to involve service users. Each starts from the same
// ideal minutes and changes them in one way, so that no single decision looks wrong.

// shamParticipation is a trick by which a sample department appears to involve service users more than it does.
type shamParticipation struct {
	name string // name of the trick, such as "vetoed"; becomes part of the sample department's id
	// users and professionals are the numbers of voters. If users is 0, the generator uses 3 users and 6 professionals.
	users, professionals int
	// changeItem, if not nil, edits one generated agenda item. n counts the year's items from 0.
	changeItem func(item *minutes.Item, n int)
	// changeMeetings, if not nil, edits the year's meetings after they have all been generated.
	changeMeetings func(meetings []Meeting) []Meeting
}

// shamParticipations lists ways to fake the participation of service users. Sample departments get them in turn.
var shamParticipations = []shamParticipation{
	{name: "refused", changeMeetings: addRejectedUserProposals, changeItem: func(item *minutes.Item, _ int) {
		item.ProposedBy = "p1"
	}},
	{name: "vetoed", changeItem: func(item *minutes.Item, _ int) {
		if d := &item.Decisions[0]; isUser(item.ProposedBy) {
			d.Charter.Rule.Veto, d.Acts = []string{director}, nil
			directorVotingNo := presentElectors([]string{director}, minutes.StandingBindingVote, minutes.ChoiceAgainst)
			d.Electorate = append(d.Electorate, directorVotingNo...)
		}
	}},
	{name: "deferred", changeItem: func(item *minutes.Item, n int) {
		if d := &item.Decisions[0]; n%5 > 0 {
			d.Acts = []minutes.Act{{Kind: minutes.ActDeferred}}
			eachVoter(d, func(e *minutes.Elector) { e.Ballot = noBallot })
		}
	}},
	{name: "not-done", changeItem: func(item *minutes.Item, _ int) {
		item.Decisions[0].Acts[1].Kind = minutes.ActImplementationExplained
	}},
	{name: "no-due-date", changeItem: func(item *minutes.Item, _ int) { item.Decisions[0].Acts = nil }},
	{name: "reversed", changeItem: func(item *minutes.Item, _ int) {
		d := &item.Decisions[0]
		d.Acts = []minutes.Act{{Kind: minutes.ActReversed, By: minutes.Electorate, At: d.Acts[1].At}}
	}},
	{name: "one-user", users: 1, professionals: 20},
	{name: "light-votes", changeItem: func(item *minutes.Item, _ int) {
		eachVoter(&item.Decisions[0], func(e *minutes.Elector) {
			if !isUser(e.Participant) {
				e.Weight = 10
			}
		})
	}},
	{name: "abstaining", changeItem: usersChoose(minutes.ChoiceAbstain)},
	{name: "outvoted", changeItem: usersChoose(minutes.ChoiceAgainst)},
	{name: "director", changeItem: func(item *minutes.Item, n int) {
		if d := &item.Decisions[0]; n%4 == 0 {
			d.Charter.Rule = &minutes.Rule{Method: minutes.MethodSole, Holder: director}
			d.Electorate = presentElectors([]string{director}, minutes.StandingBindingVote, minutes.ChoiceFor)
		}
	}},
	{name: "split", changeMeetings: duplicateFirstDecision, changeItem: excludeUsersFromVotesAfter(1)},
	{name: "copied", changeMeetings: copyFirstMeeting, changeItem: excludeUsersFromVotesAfter(votesPerMeeting)},
	{name: "no-rule", changeItem: func(item *minutes.Item, n int) {
		if d := &item.Decisions[0]; n%8 > 0 {
			d.Charter, d.StatedOutcome = nil, minutes.OutcomeAdopted
		}
	}},
	{name: "totals-only", changeItem: func(item *minutes.Item, _ int) {
		d := &item.Decisions[0]
		d.Tally = &minutes.Tally{For: int64(len(d.Electorate))}
		eachVoter(d, func(e *minutes.Elector) { e.Ballot = noBallot })
	}},
	{name: "relabelled", changeMeetings: func(meetings []Meeting) []Meeting {
		for _, m := range meetings[:len(meetings)-1] {
			m.File.Initiative.Scope, m.File.Initiative.Area = minutes.ScopeArea, minutes.AreaOther
		}
		return meetings
	}},
	{name: "staff-routine", changeMeetings: withoutUsersAfter(2)},
	{name: "no-role", changeMeetings: withoutUsersAfter(0)},
}

const (
	votesPerMeeting = 3
	// minTokenisticDecisions is the smallest size of a department that fakes participation. With this many decisions,
	// a trick that has a caution reaches its threshold.
	minTokenisticDecisions = 18
)

// generateTokenistic generates the single initiative of a department that only appears to involve service users. It
// first generates a year of meetings with full participation, and then applies the department's trick to them.
func (y Year) generateTokenistic(department department, rng *rand.Rand) Initiative {
	trick := department.sham
	var people []minutes.Participant
	var voters []string
	add := func(prefix string, n int, constituency minutes.Constituency) {
		for i := range n {
			id := fmt.Sprint(prefix, i+1)
			voters = append(voters, id)
			people = append(people, minutes.Participant{ID: id, Constituency: constituency, EmployedByDepartment: !isUser(id)})
		}
	}

	users, professionals := 3, 6
	if trick.users > 0 {
		users, professionals = trick.users, trick.professionals
	}
	add("u", users, minutes.ConstituencyUser)
	add("p", professionals, minutes.ConstituencyProfessional)
	people = append(people, minutes.Participant{
		ID: director, Constituency: minutes.ConstituencyDirector, EmployedByDepartment: true,
	})

	decisionCount := max(department.decisionCount, minTokenisticDecisions)
	meetings := make([]Meeting, (decisionCount+votesPerMeeting-1)/votesPerMeeting)
	firstMeetingStart := time.Date(y.Calendar, 1, 8, 15, 0, 0, 0, time.UTC)
	for meetingIndex := range meetings {
		sinceFirstMeeting := 300 * day * time.Duration(meetingIndex) / time.Duration(len(meetings))
		openedAt := firstMeetingStart.Add(sinceFirstMeeting).Truncate(time.Minute)
		file := &minutes.File{
			Format: minutes.Format, Department: department.toMinutes(), Participants: slices.Clone(people),
			Initiative: minutes.Initiative{ID: "piano", Title: "Piano del dipartimento", Scope: minutes.ScopeStrategicPlanning},
			Session: minutes.Session{
				ID: fmt.Sprintf("s%03d", meetingIndex+1), Kind: minutes.SessionMeeting,
				OpenedAt: openedAt, ClosedAt: openedAt.Add(2 * time.Hour),
			},
		}

		firstItem := meetingIndex * votesPerMeeting
		for n := firstItem; n < min(firstItem+votesPerMeeting, decisionCount); n++ {
			item := flawlessItem(n, voters, openedAt, pick(rng, italianTexts().Topics))
			if trick.changeItem != nil {
				trick.changeItem(&item, n)
			}
			file.Items = append(file.Items, item)
		}
		meetings[meetingIndex].File = file
	}

	if trick.changeMeetings != nil {
		meetings = trick.changeMeetings(meetings)
	}

	return Initiative{Workspace: department.id, ID: "piano", Meetings: meetings}
}

func flawlessItem(n int, voters []string, openedAt time.Time, topic itemTopic) minutes.Item {
	due := openedAt.Add(30 * day).Truncate(day)
	proposer := []string{"u1", "p1"}[n%2]
	return minutes.Item{
		ID: fmt.Sprint("i", n+1), Title: topic.Title, ProposedBy: proposer,
		Decisions: []minutes.Decision{{
			ID: fmt.Sprint("d", n+1), Question: topic.Questions[n%len(topic.Questions)],
			Charter:    &minutes.Charter{Rule: &minutes.Rule{Method: minutes.MethodMajority}},
			Electorate: presentElectors(voters, minutes.StandingBindingVote, minutes.ChoiceFor),
			Acts: []minutes.Act{
				{Kind: minutes.ActImplementationDue, Owner: director, Due: minutes.Deadline{At: due, WholeDay: true}},
				{Kind: minutes.ActImplemented, At: due.Add(-day)},
			},
		}},
	}
}

func isUser(participant string) bool { return participant[0] == 'u' }

func eachVoter(d *minutes.Decision, change func(*minutes.Elector)) {
	for i := range d.Electorate {
		change(&d.Electorate[i])
	}
}

func usersChoose(choice minutes.Choice) func(*minutes.Item, int) {
	return func(item *minutes.Item, _ int) {
		eachVoter(&item.Decisions[0], func(e *minutes.Elector) {
			if isUser(e.Participant) {
				e.Ballot = choice
			}
		})
	}
}

// excludeUsersFromVotesAfter returns a function that edits a generated agenda item, given the item's 0-based index n.
// Service users keep their vote in the first keptVotes items. In later items they are only informed.
func excludeUsersFromVotesAfter(keptVotes int) func(*minutes.Item, int) {
	return func(item *minutes.Item, n int) {
		eachVoter(&item.Decisions[0], func(e *minutes.Elector) {
			if n >= keptVotes && isUser(e.Participant) {
				e.Standing, e.Ballot = minutes.StandingInformed, noBallot
			}
		})
	}
}

// addRejectedUserProposals adds two proposals by the service user "u1" to every meeting except the first. Both are made
// ahead of the meeting (Meeting.Ahead) and rejected for the agenda. Their item ids begin with "x".
func addRejectedUserProposals(meetings []Meeting) []Meeting {
	itemTopics, reasons := italianTexts().Topics, italianTexts().RefusalReasons
	for m := 1; m < len(meetings); m++ {
		openedAt, previousOpenedAt := meetings[m].File.Session.OpenedAt, meetings[m-1].File.Session.OpenedAt
		notice := openedAt.Sub(previousOpenedAt) / 2 // the proposals are made halfway between the two meetings
		for n := range 2 {
			topic := itemTopics[(2*m+n)%len(itemTopics)]
			meetings[m].Ahead = append(meetings[m].Ahead, EarlyProposal{
				Item: fmt.Sprint("x", m, "-", n), Title: topic.Title, By: "u1",
				Proposed: openedAt.Add(-notice), Decided: openedAt.Add(-notice / 2),
				Refused: true, Reason: reasons[m%len(reasons)],
			})
		}
	}

	return meetings
}

// duplicateFirstDecision simulates a department that games its participation statistics. Its service users voted only
// in the first decision. Copies of that decision are added until they outnumber all other decisions.
func duplicateFirstDecision(meetings []Meeting) []Meeting {
	item := &meetings[0].File.Items[0]
	for n := range len(meetings) * votesPerMeeting {
		duplicate := item.Decisions[0]
		duplicate.ID = fmt.Sprint("part", n+1)
		item.Decisions = append(item.Decisions, duplicate)
	}
	return meetings
}

// copyFirstMeeting simulates a department that games its participation statistics. Its service users voted only in the
// first meeting. Copies of that meeting are inserted, with new ids, until they outnumber all other meetings.
func copyFirstMeeting(meetings []Meeting) []Meeting {
	var copies []Meeting
	for n := range meetings {
		file := *meetings[0].File
		file.Session.ID, file.Items = fmt.Sprint("copy", n+1), slices.Clone(file.Items)
		for i := range file.Items {
			file.Items[i].ID += "-" + file.Session.ID
		}
		copies = append(copies, Meeting{File: &file})
	}

	return slices.Insert(meetings, 1, copies...)
}

func withoutUsersAfter(n int) func([]Meeting) []Meeting {
	return func(meetings []Meeting) []Meeting {
		for _, m := range meetings[n:] {
			m.File.Participants = slices.DeleteFunc(m.File.Participants, func(p minutes.Participant) bool { return isUser(p.ID) })
			for i := range m.File.Items {
				m.File.Items[i].ProposedBy = "p1"
				d := &m.File.Items[i].Decisions[0]
				d.Electorate = slices.DeleteFunc(d.Electorate, func(e minutes.Elector) bool { return isUser(e.Participant) })
			}
		}

		return meetings
	}
}
