package demo

import (
	"slices"
	"strconv"

	"tavolo/pkg/domain/initiative"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// founders is the FirstMeeting of those who belong to the group from its beginning.
const founders = 0

func shortID(position int) string { return "t" + strconv.Itoa(position+1) }

// names returns the names in the order of their short ids. It is alphabetical, so that a position does not reveal a
// stakeholder group, and the people without a phone follow.
func (s scenario) names() []string {
	var names []string
	for _, members := range s.People {
		names = append(names, members...)
	}
	slices.Sort(names)
	return append(slices.DeleteFunc(names, s.lacksPhone), s.WithoutPhone...)
}

func (s scenario) lacksPhone(name string) bool { return slices.Contains(s.WithoutPhone, name) }

func (s scenario) side(name string) string {
	for constituency, people := range s.People {
		if slices.Contains(people, name) {
			return constituency
		}
	}
	return ""
}

func (s scenario) attendees(m meeting) []string {
	return slices.DeleteFunc(s.names(), func(name string) bool {
		joinsLater := s.FirstMeeting[name] != founders && s.FirstMeeting[name] < m.WeeksAgo
		hasStoppedComing := s.LastMeeting[name] > m.WeeksAgo
		return joinsLater || hasStoppedComing || name == s.Director || slices.Contains(m.Absent, name)
	})
}

// enrol adds the people with that FirstMeeting, who give their consents.
func (b *commandBuilder) enrol(firstMeeting int) {
	var names []string
	command := &commandv1.EnrolParticipants{Workspace: Workspace, Initiative: Initiative}
	for i, name := range b.names() {
		if b.FirstMeeting[name] != firstMeeting {
			continue
		}

		enrolment := &commandv1.Enrolment{
			Participant: b.pseudonyms[name], Ref: text(shortID(i)), Name: text(name), Constituency: b.side(name),
		}
		if b.lacksPhone(name) {
			enrolment.Consents = b.consents(name)
		}
		names, command.Enrolments = append(names, name), append(command.Enrolments, enrolment)
	}
	if len(names) == 0 {
		return
	}

	b.addAsFacilitator(command)
	for _, name := range slices.DeleteFunc(names, b.lacksPhone) {
		b.addAs(name, &commandv1.StateConsents{
			Workspace: Workspace, Initiative: Initiative, Participant: b.pseudonyms[name], Consents: b.consents(name),
		})
	}
}

func (s scenario) consents(name string) []*eventv1.ConsentStated {
	return []*eventv1.ConsentStated{
		{Consent: initiative.NameInMinutes, Version: 1, Given: true},
		{Consent: initiative.WordsInMinutes, Version: 1, Given: true},
		{Consent: initiative.Research, Version: initiative.ConsentsVersion, Given: true},
		{Consent: initiative.CapacityBesideName, Version: initiative.ConsentsVersion, Given: !slices.Contains(s.HideSide, name)},
	}
}
