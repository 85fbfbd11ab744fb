package sample

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"time"

	"tavolo/pkg/minutes"
)

// roster lists the members of a generated group. participants has everyone; users and professionals have the ids of the
// service users and of the professionals.
type roster struct {
	users, professionals []string
	participants         []minutes.Participant
}

// Participant ids in the generated minutes.
const (
	director     = "dir" // the department's director, who ratifies or overrules some decisions
	peerWorker   = "s1"  // the peer support worker
	familyMember = "f1"
)

// newRoster randomly generates the members of a group: service users (unless the department excludes them), perhaps a
// peer support worker and a family member, professionals, and the director.
func newRoster(department department, rng *rand.Rand) roster {
	var people roster
	add := func(id string, constituency minutes.Constituency, employed bool) {
		p := minutes.Participant{ID: id, Constituency: constituency, EmployedByDepartment: employed}
		if rng.IntN(2) == 0 {
			p.Name = pick(rng, texts().FirstNames)
		}
		people.participants = append(people.participants, p)
	}

	randomSize := func(minimum, maximum int) int {
		if department.honest != nil && department.honest.isSmall {
			minimum, maximum = minimum-1, minimum
		}
		return minimum + rng.IntN(maximum-minimum+1)
	}

	if !department.excludesUsers {
		for n := range randomSize(3, 6) {
			id := fmt.Sprint("u", n+1)
			people.users = append(people.users, id)
			add(id, minutes.ConstituencyUser, false)
		}

		if rng.IntN(2) == 0 {
			add(peerWorker, minutes.ConstituencyPSW, true)
		}
		if rng.IntN(5) > 1 {
			add(familyMember, minutes.ConstituencyFamily, false)
		}
	}

	for n := range randomSize(4, 8) {
		id := fmt.Sprint("p", n+1)
		people.professionals = append(people.professionals, id)
		add(id, minutes.ConstituencyProfessional, true)
	}

	add(director, minutes.ConstituencyDirector, true)
	lastProfessional := &people.participants[len(people.participants)-2] // the director is the last participant
	lastProfessional.Appointed = []minutes.Office{minutes.OfficeFacilitator}
	return people
}

const maxDecisionsPerSession = 5

// generateInitiative generates the minutes of all sessions of one initiative, spread evenly over the year. mix says in
// how many decisions service users decide, are consulted or have no role.
func (y Year) generateInitiative(
	department department, initiative minutes.Initiative, mix roleMix, rng *rand.Rand,
) Initiative {
	yearEnd := time.Date(y.Calendar+1, 1, 1, 0, 0, 0, 0, time.UTC)
	g := &generator{roster: newRoster(department, rng), rng: rng, yearEnd: yearEnd, honest: department.honest}

	var kindsBySession [][]decisionKind // two to five decisions each; the last session may have fewer
	for kinds := mix.drawKinds(department, rng); len(kinds) > 0; {
		n := min(len(kinds), 2+rng.IntN(maxDecisionsPerSession-1))
		kindsBySession = append(kindsBySession, kinds[:n])
		kinds = kinds[n:]
	}

	result := Initiative{Workspace: department.id, ID: initiative.ID}
	hasFocusGroups := rng.IntN(3) == 0
	firstDay := time.Date(y.Calendar, 1, 8, 15, 0, 0, 0, time.UTC)
	span := 340 * day
	if g.honest != nil && g.honest.isNew { // a new group meets only in the last third of the year
		firstDay, span = firstDay.Add(span*2/3), span/3
	}
	sessionInterval := span / time.Duration(len(kindsBySession))
	for n, kinds := range kindsBySession {
		g.newcomerID = ""
		if n > 0 && !g.hasNewcomerJoined && g.chance(newcomerPercent) {
			g.addNewcomer()
		}

		sessionDay := firstDay.Add(sessionInterval * time.Duration(n)).Truncate(day)
		g.openedAt = sessionDay.Add(time.Duration(9+rng.IntN(9)) * time.Hour) // between 9:00 and 17:00
		g.closedAt = g.openedAt.Add(2 * time.Hour)
		file := &minutes.File{
			Format: minutes.Format, Initiative: initiative, Participants: g.chooseAttendees(n == 0),
			Department: department.toMinutes(),
			Session: minutes.Session{
				ID: fmt.Sprintf("s%03d", n+1), Kind: minutes.SessionMeeting, OpenedAt: g.openedAt, ClosedAt: g.closedAt,
			},
		}
		if hasFocusGroups && n%6 == 2 { // every sixth session
			file.Session.Kind = minutes.SessionFocusGroup
		}

		result.Meetings = append(result.Meetings, g.fillMeeting(file, n, kinds, sessionInterval))
	}

	return result
}

const day = 24 * time.Hour

// fillMeeting adds one agenda item to file for each entry of kinds, and returns the complete meeting. sessionIndex is 0
// for the first session, and goes into the item ids. sinceLastSession is the time since the previous session.
func (g *generator) fillMeeting(
	file *minutes.File, sessionIndex int, kinds []decisionKind, sinceLastSession time.Duration,
) Meeting {
	g.familyAndPeers = nil
	for _, p := range file.Participants {
		if p.Constituency == minutes.ConstituencyFamily || p.Constituency == minutes.ConstituencyPSW {
			g.familyAndPeers = append(g.familyAndPeers, p.ID)
		}
	}

	meeting := Meeting{File: file}
	priorItemCount := len(g.earlierItems)
	g.revisitedItemIDs = map[string]bool{}
	for index, kind := range kinds {
		item, earlyProposals := g.generateItem(sessionIndex, index, kind, sinceLastSession, priorItemCount)
		file.Items = append(file.Items, item)
		meeting.Ahead = append(meeting.Ahead, earlyProposals...)
		g.addEventsOutsideMinutes(&meeting.Untold, item.Decisions[0], kind)
	}

	g.addReport(&meeting.Untold, file)
	return meeting
}

// generator generates the minutes of one initiative and carries state from session to session.
type generator struct {
	roster
	rng                *rand.Rand
	honest             *honestProfile // nil unless the department is honest
	openedAt, closedAt time.Time
	// familyAndPeers are the ids of the family members and peer support workers at the current session.
	familyAndPeers []string
	// yearEnd is midnight on 1 January of the following year.
	yearEnd time.Time
	// earlierItems are the agenda items generated so far. A later session may discuss one of them again.
	earlierItems []minutes.Item
	// revisitedItemIDs is the set of the earlier items that the current session discusses again.
	revisitedItemIDs map[string]bool
	// hasNewcomerJoined is true once a participant has joined after the first session, which happens at most once.
	hasNewcomerJoined bool
	// newcomerID is the participant who joins in the current session, or "". That person cannot have proposed an item
	// beforehand.
	newcomerID string
}

// chance returns true with the given probability in percent.
func (g *generator) chance(percent int) bool { return g.rng.IntN(100) < percent }

// chooseAttendees randomly chooses who attends a session. Everyone attends the first session. Later, the family member
// and the peer support worker are sometimes absent, if the minutes give them a name.
func (g *generator) chooseAttendees(isFirstSession bool) []minutes.Participant {
	return slices.DeleteFunc(slices.Clone(g.participants), func(p minutes.Participant) bool {
		isFamilyOrPeer := p.ID == familyMember || p.ID == peerWorker
		mayBeAbsent := !isFirstSession && p.Name != "" && isFamilyOrPeer
		return mayBeAbsent && g.chance(30)
	})
}

// generateItem generates an agenda item with one decision of the given kind. It also returns any proposals for the
// agenda that were made before the session. The first priorItemCount entries of g.earlierItems are from previous
// sessions.
func (g *generator) generateItem(
	sessionIndex, itemIndex int, kind decisionKind, sinceLastSession time.Duration, priorItemCount int,
) (minutes.Item, []EarlyProposal) {
	id := fmt.Sprintf("i%03d-%d", sessionIndex+1, itemIndex+1)
	item := minutes.Item{ID: id, Title: pick(g.rng, texts().Topics).Title, ProposedBy: g.proposer()}

	var earlyProposals []EarlyProposal
	reusesID := false
	canProposeEarly := func(proposer string) bool { return sessionIndex > 0 && proposer != g.newcomerID }
	switch {
	case priorItemCount > 0 && g.chance(4): // discuss an earlier item again
		earlier := pick(g.rng, g.earlierItems[:priorItemCount])
		item.Title, item.ProposedBy = earlier.Title, earlier.ProposedBy
		if !g.revisitedItemIDs[earlier.ID] { // an id may occur only once in a session
			item.ID, reusesID = earlier.ID, true
		}
		g.revisitedItemIDs[item.ID] = true
	case canProposeEarly(item.ProposedBy) && g.chance(40):
		earlyProposals = append(earlyProposals, g.proposeAhead(item, sinceLastSession))
	}
	if !reusesID {
		g.earlierItems = append(g.earlierItems, item)
	}

	// Sometimes add a further proposal that is not admitted to the agenda.
	if proposer := g.proposer(); canProposeEarly(proposer) && g.chance(g.rates().itemRefused) {
		refusedItem := minutes.Item{ID: id + "x", Title: pick(g.rng, texts().Topics).Title, ProposedBy: proposer}
		proposal := g.proposeAhead(refusedItem, sinceLastSession)
		proposal.Refused, proposal.Reason = true, g.pick(texts().RefusalReasons)
		earlyProposals = append(earlyProposals, proposal)
	}

	item.Contributions = g.contributions(kind)
	item.Decisions = []minutes.Decision{g.generateDecision(fmt.Sprint("d", itemIndex+1), kind)}
	topicIndex := slices.IndexFunc(texts().Topics, func(t itemTopic) bool { return t.Title == item.Title })
	topic := texts().Topics[topicIndex]
	item.Decisions[0].Question = topic.Questions[sessionIndex%len(topic.Questions)]

	return item, earlyProposals
}

// proposeAhead returns a proposal that puts item on the agenda. It is made and admitted at random times between the
// previous session and the current session.
func (g *generator) proposeAhead(item minutes.Item, sinceLastSession time.Duration) EarlyProposal {
	minLead, maxLead := time.Hour, min(sinceLastSession, 40*day)
	leadTime := minLead + time.Duration(g.rng.Int64N(int64(maxLead-minLead)))
	proposedAt := g.openedAt.Add(-leadTime)
	timeToAdmit := leadTime / time.Duration(2+g.rng.IntN(6)) // a seventh to half of the lead time
	return EarlyProposal{
		Item: item.ID, Title: item.Title, By: item.ProposedBy, Reason: "Riguarda tutti.",
		Proposed: proposedAt, Decided: proposedAt.Add(timeToAdmit),
	}
}

// proposer randomly chooses the service user or professional who proposes an item.
func (g *generator) proposer() string {
	if len(g.users) > 0 && g.chance(g.rates().proposedByUsers) {
		return g.pick(g.users)
	}
	return g.pick(g.professionals)
}

func (g *generator) pick(pool []string) string { return pick(g.rng, pool) }

// contributions generates the discussion of an agenda item. Service users do not speak if the kind of decision gives
// them no role. If they are asked for advice, one of them makes a proposal, which usually gets a reply.
func (g *generator) contributions(kind decisionKind) []minutes.Contribution {
	var discussion []minutes.Contribution
	// add appends a contribution that lasts minSeconds plus a random part of extraSeconds.
	add := func(speaker string, kind minutes.ContributionKind, minSeconds, extraSeconds int) *minutes.Contribution {
		seconds := int64(minSeconds + g.rng.IntN(extraSeconds))
		discussion = append(discussion, minutes.Contribution{By: speaker, Kind: kind, Seconds: seconds})
		return &discussion[len(discussion)-1]
	}

	add(g.pick(g.professionals), minutes.ContributionReport, 60, 240)
	usersHaveNoRole := kind >= usersInformed && kind <= notInvited // these kinds are declared consecutively
	usersSilent := usersHaveNoRole || len(g.users) == 0
	for range g.rng.IntN(4) {
		speaker := g.pick(g.professionals)
		if !usersSilent && g.chance(35) {
			speaker = g.pick(g.users)
		}
		add(speaker, minutes.ContributionStatement, 15, 120)
	}

	if usersSilent {
		return discussion
	}
	if kind == voiceOnly || g.chance(20) {
		add(g.pick(g.users), minutes.ContributionStatement, 15, 90)
	}

	if kind == advice || g.chance(15) {
		proposal := add(g.pick(g.users), minutes.ContributionProposal, 20, 90)
		proposal.Text = "Proviamo per due mesi e poi vediamo."
		proposalNumber := len(discussion)
		if g.chance(g.rates().adviceAnswered) {
			reply := pick(g.rng, []minutes.Reply{
				minutes.ReplyAccepted, minutes.ReplyAccepted, minutes.ReplyPartly, minutes.ReplyRefused,
			})
			response := add(g.pick(g.professionals), minutes.ContributionStatement, 15, 60)
			response.Answers, response.Reply = int64(proposalNumber), reply
		}
	}

	return discussion
}
