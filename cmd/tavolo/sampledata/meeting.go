package sampledata

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"time"

	"tavolo/pkg/formats/minutesfile"
)

// roster lists the members of a generated group. participants has everyone; users and professionals have the ids of the
// service users and of the professionals.
type roster struct {
	users, professionals []string
	participants         []minutesfile.Participant
}

// Participant ids in the generated minutes.
const (
	director     = "dir" // the department's director, who ratifies or overrules some decisions
	peerWorker   = "s1"
	familyMember = "f1"
)

func newRoster(department department, rng *rand.Rand) roster {
	var people roster
	add := func(id string, constituency minutesfile.Constituency, employed bool) {
		p := minutesfile.Participant{ID: id, Constituency: constituency, EmployedByDepartment: employed}
		if rng.IntN(2) == 0 {
			p.Name = pick(rng, italianTexts().FirstNames)
		}
		people.participants = append(people.participants, p)
	}

	randomHeadCount := func(minimum, maximum int) int {
		if department.goodFaith != nil && department.goodFaith.isSmall {
			minimum, maximum = minimum-1, minimum // a small department lowers both bounds, for example 3-6 to 2-3
		}
		return minimum + rng.IntN(maximum-minimum+1)
	}

	if !department.excludesUsers {
		for n := range randomHeadCount(3, 6) {
			id := fmt.Sprint("u", n+1)
			people.users = append(people.users, id)
			add(id, minutesfile.ConstituencyUser, false)
		}

		if rng.IntN(2) == 0 {
			add(peerWorker, minutesfile.ConstituencyPSW, true)
		}
		if rng.IntN(5) > 1 {
			add(familyMember, minutesfile.ConstituencyFamily, false)
		}
	}

	for n := range randomHeadCount(4, 8) {
		id := fmt.Sprint("p", n+1)
		people.professionals = append(people.professionals, id)
		add(id, minutesfile.ConstituencyProfessional, true)
	}

	add(director, minutesfile.ConstituencyDirector, true)
	lastProfessional := &people.participants[len(people.participants)-2]
	lastProfessional.Appointed = []minutesfile.Office{minutesfile.OfficeFacilitator}
	return people
}

const maxDecisionsPerSession = 5

func (y Year) generateInitiative(
	department department, initiative minutesfile.Initiative, counts decisionCounts, rng *rand.Rand,
) Initiative {
	yearEnd := time.Date(y.Calendar+1, 1, 1, 0, 0, 0, 0, time.UTC)
	g := &generator{roster: newRoster(department, rng), rng: rng, yearEnd: yearEnd, goodFaith: department.goodFaith}
	if y.Practice == AsSurveyed {
		g.matter = minutesfile.MatterService
		if initiative.Scope == minutesfile.ScopeStrategicPlanning {
			g.matter = minutesfile.MatterPlans
		}
	}

	var proceduresBySession [][]decisionProcedure // two to five decisions each; the last session may have fewer
	for procedures := counts.randomProcedures(department, rng); len(procedures) > 0; {
		n := min(len(procedures), 2+rng.IntN(maxDecisionsPerSession-1))
		proceduresBySession = append(proceduresBySession, procedures[:n])
		procedures = procedures[n:]
	}

	result := Initiative{Workspace: department.id, ID: initiative.ID}
	hasFocusGroups := rng.IntN(3) == 0
	firstDay := time.Date(y.Calendar, 1, 8, 15, 0, 0, 0, time.UTC)
	span := 340 * day
	if g.goodFaith != nil && g.goodFaith.isNew { // a new group meets only in the last third of the year
		firstDay, span = firstDay.Add(span*2/3), span/3
	}
	sessionInterval := span / time.Duration(len(proceduresBySession))
	for n, procedures := range proceduresBySession {
		g.newcomerID, g.talksUntilAgreed = "", department.decidesByAgreement || n == 0 && g.goodFaith == nil
		if n > 0 && !g.hasNewcomerJoined && g.chance(newcomerPercent) {
			g.addNewcomer()
		}

		sessionDay := firstDay.Add(sessionInterval * time.Duration(n)).Truncate(day)
		g.openedAt = sessionDay.Add(time.Duration(9+rng.IntN(9)) * time.Hour) // between 9:00 and 17:00
		g.closedAt = g.openedAt.Add(2 * time.Hour)
		file := &minutesfile.File{
			Format: minutesfile.Format, Initiative: initiative, Participants: g.chooseAttendees(n == 0),
			Department: department.toMinutes(),
			Session: minutesfile.Session{
				ID: fmt.Sprintf("s%03d", n+1), Kind: minutesfile.SessionMeeting, OpenedAt: g.openedAt, ClosedAt: g.closedAt,
			},
		}
		if hasFocusGroups && n%6 == 2 {
			file.Session.Kind = minutesfile.SessionFocusGroup
		}

		result.Meetings = append(result.Meetings, g.fillMeeting(file, n, procedures, sessionInterval))
	}

	return result
}

const day = 24 * time.Hour

// fillMeeting adds one agenda item to file for each entry of procedures, and returns the complete meeting. The meeting
// also has the items proposed beforehand (Ahead) and the events that minutes cannot express (Untold). sessionIndex
// counts from 0 and is used to build item ids. sinceLastSession is the time since the previous session.
func (g *generator) fillMeeting(
	file *minutesfile.File, sessionIndex int, procedures []decisionProcedure, sinceLastSession time.Duration,
) Meeting {
	g.familyAndPeers = nil
	for _, p := range file.Participants {
		if p.Constituency == minutesfile.ConstituencyFamily || p.Constituency == minutesfile.ConstituencyPSW {
			g.familyAndPeers = append(g.familyAndPeers, p.ID)
		}
	}

	meeting := Meeting{File: file}
	priorItemCount := len(g.earlierItems)
	g.revisitedItemIDs = map[string]bool{}
	for index, procedure := range procedures {
		if procedure == smallAgreement {
			file.Items = append(file.Items, g.smallItem(sessionIndex, index))
			continue
		}

		item, earlyProposals := g.generateItem(sessionIndex, index, procedure, sinceLastSession, priorItemCount)
		file.Items = append(file.Items, item)
		meeting.Ahead = append(meeting.Ahead, earlyProposals...)
		g.addEventsOutsideMinutes(&meeting.Untold, item.Decisions[0], procedure)
		if g.talksUntilAgreed {
			meeting.Untold.replaceVoteWithNotes(item)
		}
	}

	g.addOutsideDecisionReport(&meeting.Untold, file)
	return meeting
}

// generator generates the minutes of one initiative and carries state from session to session.
type generator struct {
	roster
	rng                *rand.Rand
	goodFaith          *goodFaithProfile // set if the department sincerely involves service users
	openedAt, closedAt time.Time
	// familyAndPeers are the ids of the family members and peer support workers at the current session.
	familyAndPeers []string
	// yearEnd is midnight on 1 January of the following year.
	yearEnd time.Time
	// earlierItems are the agenda items generated so far. A later session may discuss one of them again.
	earlierItems []minutesfile.Item
	// revisitedItemIDs is the set of the earlier items that the current session discusses again.
	revisitedItemIDs map[string]bool
	// hasNewcomerJoined is true once a participant has joined after the first session, which happens at most once.
	hasNewcomerJoined bool
	// newcomerID is the participant who joins in the current session, or "". That person cannot have proposed an item
	// beforehand.
	newcomerID string
	// talksUntilAgreed is true if the current session records agreements instead of votes where it can.
	talksUntilAgreed bool
	// matter is what the group's decisions state, apart from small agreements. It may be empty.
	matter minutesfile.Matter
}

func (g *generator) chance(percent int) bool { return g.rng.IntN(100) < percent }

// Everyone attends the first session. Later sessions may lack the family member and the peer support worker.
// Participants without a Name always attend.
func (g *generator) chooseAttendees(isFirstSession bool) []minutesfile.Participant {
	return slices.DeleteFunc(slices.Clone(g.participants), func(p minutesfile.Participant) bool {
		isFamilyOrPeer := p.ID == familyMember || p.ID == peerWorker
		mayBeAbsent := !isFirstSession && p.Name != "" && isFamilyOrPeer
		return mayBeAbsent && g.chance(30)
	})
}

// generateItem generates an agenda item with one decision by the given procedure. It also returns any proposals for the
// agenda that were made before the session. The first priorItemCount entries of g.earlierItems are from previous
// sessions.
func (g *generator) generateItem(
	sessionIndex, itemIndex int, procedure decisionProcedure, sinceLastSession time.Duration, priorItemCount int,
) (minutesfile.Item, []EarlyProposal) {
	id := itemID(sessionIndex, itemIndex)
	item := minutesfile.Item{ID: id, Title: pick(g.rng, g.topics()).Title, ProposedBy: g.proposer()}

	var proposalsBeforeSession []EarlyProposal
	reusesID := false
	canProposeEarly := func(proposer string) bool { return sessionIndex > 0 && proposer != g.newcomerID }
	switch {
	case priorItemCount > 0 && g.chance(4):
		earlierItem := pick(g.rng, g.earlierItems[:priorItemCount])
		item.Title, item.ProposedBy = earlierItem.Title, earlierItem.ProposedBy
		if !g.revisitedItemIDs[earlierItem.ID] {
			item.ID, reusesID = earlierItem.ID, true
		}
		g.revisitedItemIDs[item.ID] = true
	case canProposeEarly(item.ProposedBy) && g.chance(40):
		proposalsBeforeSession = append(proposalsBeforeSession, g.newEarlyProposal(item, sinceLastSession))
	}
	if !reusesID {
		g.earlierItems = append(g.earlierItems, item)
	}

	// Sometimes add a further proposal that is not admitted to the agenda.
	if proposer := g.proposer(); canProposeEarly(proposer) && g.chance(g.chances().itemRefused) {
		refusedItem := minutesfile.Item{ID: id + "x", Title: pick(g.rng, g.topics()).Title, ProposedBy: proposer}
		rejected := g.newEarlyProposal(refusedItem, sinceLastSession)
		rejected.Refused, rejected.Reason = true, g.pick(italianTexts().RefusalReasons)
		proposalsBeforeSession = append(proposalsBeforeSession, rejected)
	}

	item.Contributions = g.contributions(procedure)
	item.Decisions = []minutesfile.Decision{g.generateDecision(fmt.Sprint("d", itemIndex+1), procedure)}
	topicIndex := slices.IndexFunc(g.topics(), func(t itemTopic) bool { return t.Title == item.Title })
	topic := g.topics()[topicIndex]
	item.Decisions[0].Question = topic.Questions[sessionIndex%len(topic.Questions)]
	if charter := item.Decisions[0].Charter; charter != nil {
		charter.Matter = g.matter
	}

	return item, proposalsBeforeSession
}

func itemID(sessionIndex, itemIndex int) string {
	return fmt.Sprintf("i%03d-%d", sessionIndex+1, itemIndex+1)
}

func (g *generator) newEarlyProposal(item minutesfile.Item, sinceLastSession time.Duration) EarlyProposal {
	minNotice, maxNotice := time.Hour, min(sinceLastSession, 40*day) // how long before the session the item is proposed
	notice := minNotice + time.Duration(g.rng.Int64N(int64(maxNotice-minNotice)))
	proposedAt := g.openedAt.Add(-notice)
	timeToAdmit := notice / time.Duration(2+g.rng.IntN(6)) // a seventh to half of the notice
	return EarlyProposal{
		Item: item.ID, Title: item.Title, By: item.ProposedBy, Reason: "Riguarda tutti.",
		Proposed: proposedAt, Decided: proposedAt.Add(timeToAdmit),
	}
}

func (g *generator) proposer() string {
	if len(g.users) > 0 && g.chance(g.chances().proposedByUsers) {
		return g.pick(g.users)
	}
	return g.pick(g.professionals)
}

func (g *generator) pick(pool []string) string { return pick(g.rng, pool) }

func (g *generator) contributions(procedure decisionProcedure) []minutesfile.Contribution {
	var discussion []minutesfile.Contribution
	// add appends a contribution that lasts minSeconds plus a random part of extraSeconds.
	add := func(speaker string, kind minutesfile.ContributionKind, minSeconds, extraSeconds int) *minutesfile.Contribution {
		seconds := int64(minSeconds + g.rng.IntN(extraSeconds))
		discussion = append(discussion, minutesfile.Contribution{By: speaker, Kind: kind, Seconds: seconds})
		return &discussion[len(discussion)-1]
	}

	add(g.pick(g.professionals), minutesfile.ContributionReport, 60, 240)
	usersHaveNoSay := procedure >= usersInformed && procedure <= noUsersInGroup // a consecutive range of constants
	usersNeverSpeak := usersHaveNoSay || len(g.users) == 0
	for range g.rng.IntN(4) {
		speaker := g.pick(g.professionals)
		if !usersNeverSpeak && g.chance(35) {
			speaker = g.pick(g.users)
		}
		add(speaker, minutesfile.ContributionStatement, 15, 120)
	}

	if usersNeverSpeak {
		return discussion
	}
	if procedure == usersOnlySpeak || g.chance(20) {
		add(g.pick(g.users), minutesfile.ContributionStatement, 15, 90)
	}

	if procedure == usersAdvise || g.chance(15) {
		proposal := add(g.pick(g.users), minutesfile.ContributionProposal, 20, 90)
		proposal.Text = "Proviamo per due mesi e poi vediamo."
		proposalNumber := len(discussion)
		if g.chance(g.chances().adviceAnswered) {
			verdictOnProposal := pick(g.rng, []minutesfile.Reply{
				minutesfile.ReplyAccepted, minutesfile.ReplyAccepted, minutesfile.ReplyPartly, minutesfile.ReplyRefused,
			})
			response := add(g.pick(g.professionals), minutesfile.ContributionStatement, 15, 60)
			response.Answers, response.Reply = int64(proposalNumber), verdictOnProposal
		}
	}

	return discussion
}
