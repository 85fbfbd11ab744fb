package sampledata

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"time"

	"tavolo/pkg/formats/minutesfile"
)

// This file generates tokenistic departments, which only appear to involve service users. Each starts from the same
// ideal minutes and changes them in one way, so that no single decision looks wrong.

// shamParticipation is a trick by which a sample department appears to involve service users more than it does.
type shamParticipation struct {
	name string // name of the trick, such as "vetoed"; becomes part of the sample department's id
	// users and professionals are the numbers of voters. If users is 0, the generator uses 3 users and 6 professionals.
	users, professionals int
	// changeItem, if not nil, edits one generated agenda item. n counts the year's items from 0.
	changeItem func(item *minutesfile.Item, n int)
	// changeMeetings, if not nil, edits the year's meetings after they have all been generated.
	changeMeetings func(meetings []Meeting) []Meeting
}

// shamParticipations lists ways to fake the participation of service users. Sample departments get them in turn.
var shamParticipations = []shamParticipation{
	{name: "refused", changeMeetings: addRejectedUserProposals, changeItem: func(item *minutesfile.Item, _ int) {
		item.ProposedBy = "p1"
	}},
	{name: "vetoed", changeItem: func(item *minutesfile.Item, _ int) {
		if d := &item.Decisions[0]; isUser(item.ProposedBy) {
			d.Charter.Rule.Veto, d.Acts = []string{director}, nil
			directorVotingNo := presentElectors([]string{director}, minutesfile.StandingBindingVote, minutesfile.ChoiceAgainst)
			d.Electorate = append(d.Electorate, directorVotingNo...)
		}
	}},
	{name: "deferred", changeItem: func(item *minutesfile.Item, n int) {
		if d := &item.Decisions[0]; n%5 > 0 {
			d.Acts = []minutesfile.Act{{Kind: minutesfile.ActDeferred}}
			eachVoter(d, func(e *minutesfile.Elector) { e.Ballot = noBallot })
		}
	}},
	{name: "not-done", changeItem: func(item *minutesfile.Item, _ int) {
		item.Decisions[0].Acts[1].Kind = minutesfile.ActImplementationExplained
	}},
	{name: "no-due-date", changeItem: func(item *minutesfile.Item, _ int) { item.Decisions[0].Acts = nil }},
	{name: "reversed", changeItem: func(item *minutesfile.Item, _ int) {
		d := &item.Decisions[0]
		d.Acts = []minutesfile.Act{{Kind: minutesfile.ActReversed, By: minutesfile.Electorate, At: d.Acts[1].At}}
	}},
	{name: "one-user", users: 1, professionals: 20},
	{name: "light-votes", changeItem: func(item *minutesfile.Item, _ int) {
		eachVoter(&item.Decisions[0], func(e *minutesfile.Elector) {
			if !isUser(e.Participant) {
				e.Weight = 10
			}
		})
	}},
	{name: "abstaining", changeItem: usersChoose(minutesfile.ChoiceAbstain)},
	{name: "outvoted", changeItem: usersChoose(minutesfile.ChoiceAgainst)},
	{name: "director", changeItem: func(item *minutesfile.Item, n int) {
		if d := &item.Decisions[0]; n%4 == 0 {
			d.Charter.Rule = &minutesfile.Rule{Method: minutesfile.MethodSole, Holder: director}
			d.Electorate = presentElectors([]string{director}, minutesfile.StandingBindingVote, minutesfile.ChoiceFor)
		}
	}},
	{name: "split", changeMeetings: duplicateFirstDecision, changeItem: excludeUsersFromVotesAfter(1)},
	{name: "copied", changeMeetings: copyFirstMeeting, changeItem: excludeUsersFromVotesAfter(votesPerMeeting)},
	{name: "no-rule", changeItem: func(item *minutesfile.Item, n int) {
		if d := &item.Decisions[0]; n%8 > 0 {
			d.Charter, d.StatedOutcome = nil, minutesfile.OutcomeAdopted
		}
	}},
	{name: "totals-only", changeItem: func(item *minutesfile.Item, _ int) {
		d := &item.Decisions[0]
		d.Tally = &minutesfile.Tally{For: int64(len(d.Electorate))}
		eachVoter(d, func(e *minutesfile.Elector) { e.Ballot = noBallot })
	}},
	{name: "relabelled", changeMeetings: func(meetings []Meeting) []Meeting {
		for _, m := range meetings[:len(meetings)-1] {
			m.File.Initiative.Scope, m.File.Initiative.Area = minutesfile.ScopeArea, minutesfile.AreaOther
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
	var people []minutesfile.Participant
	var voters []string
	add := func(prefix string, n int, constituency minutesfile.Constituency) {
		for i := range n {
			id := fmt.Sprint(prefix, i+1)
			voters = append(voters, id)
			people = append(people, minutesfile.Participant{ID: id, Constituency: constituency, EmployedByDepartment: !isUser(id)})
		}
	}

	users, professionals := 3, 6
	if trick.users > 0 {
		users, professionals = trick.users, trick.professionals
	}
	add("u", users, minutesfile.ConstituencyUser)
	add("p", professionals, minutesfile.ConstituencyProfessional)
	people = append(people, minutesfile.Participant{
		ID: director, Constituency: minutesfile.ConstituencyDirector, EmployedByDepartment: true,
	})

	decisionCount := max(department.decisionCount, minTokenisticDecisions)
	meetings := make([]Meeting, (decisionCount+votesPerMeeting-1)/votesPerMeeting)
	firstMeetingStart := time.Date(y.Calendar, 1, 8, 15, 0, 0, 0, time.UTC)
	for meetingIndex := range meetings {
		sinceFirstMeeting := 300 * day * time.Duration(meetingIndex) / time.Duration(len(meetings))
		openedAt := firstMeetingStart.Add(sinceFirstMeeting).Truncate(time.Minute)
		file := &minutesfile.File{
			Format: minutesfile.Format, Department: department.toMinutes(), Participants: slices.Clone(people),
			Initiative: minutesfile.Initiative{ID: "piano", Title: "Piano del dipartimento", Scope: minutesfile.ScopeStrategicPlanning},
			Session: minutesfile.Session{
				ID: fmt.Sprintf("s%03d", meetingIndex+1), Kind: minutesfile.SessionMeeting,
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

func flawlessItem(n int, voters []string, openedAt time.Time, topic itemTopic) minutesfile.Item {
	due := openedAt.Add(30 * day).Truncate(day)
	proposer := []string{"u1", "p1"}[n%2]
	return minutesfile.Item{
		ID: fmt.Sprint("i", n+1), Title: topic.Title, ProposedBy: proposer,
		Decisions: []minutesfile.Decision{{
			ID: fmt.Sprint("d", n+1), Question: topic.Questions[n%len(topic.Questions)],
			Charter:    &minutesfile.Charter{Rule: &minutesfile.Rule{Method: minutesfile.MethodMajority}},
			Electorate: presentElectors(voters, minutesfile.StandingBindingVote, minutesfile.ChoiceFor),
			Acts: []minutesfile.Act{
				{Kind: minutesfile.ActImplementationDue, Owner: director, Due: minutesfile.Deadline{At: due, WholeDay: true}},
				{Kind: minutesfile.ActImplemented, At: due.Add(-day)},
			},
		}},
	}
}

func isUser(participant string) bool { return participant[0] == 'u' }

func eachVoter(d *minutesfile.Decision, change func(*minutesfile.Elector)) {
	for i := range d.Electorate {
		change(&d.Electorate[i])
	}
}

func usersChoose(choice minutesfile.Choice) func(*minutesfile.Item, int) {
	return func(item *minutesfile.Item, _ int) {
		eachVoter(&item.Decisions[0], func(e *minutesfile.Elector) {
			if isUser(e.Participant) {
				e.Ballot = choice
			}
		})
	}
}

// excludeUsersFromVotesAfter returns a function that edits a generated agenda item, given the item's 0-based index n.
// Service users keep their vote in the first keptVotes items. In later items they are only informed.
func excludeUsersFromVotesAfter(keptVotes int) func(*minutesfile.Item, int) {
	return func(item *minutesfile.Item, n int) {
		eachVoter(&item.Decisions[0], func(e *minutesfile.Elector) {
			if n >= keptVotes && isUser(e.Participant) {
				e.Standing, e.Ballot = minutesfile.StandingInformed, noBallot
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
			m.File.Participants = slices.DeleteFunc(m.File.Participants, func(p minutesfile.Participant) bool { return isUser(p.ID) })
			for i := range m.File.Items {
				m.File.Items[i].ProposedBy = "p1"
				d := &m.File.Items[i].Decisions[0]
				d.Electorate = slices.DeleteFunc(d.Electorate, func(e minutesfile.Elector) bool { return isUser(e.Participant) })
			}
		}

		return meetings
	}
}
