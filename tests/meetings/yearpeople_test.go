package meetings

import (
	"slices"

	apiv1 "tavolo/proto/tavolo/api/v1"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	. "tavolo/tests/systemtest"
)

// This file has the steps of the drawn year in which people come, change and go.

// drawOther returns a service user with a device that no reader uses.
func (y *drawnYear) drawOther() (*modelPerson, bool) {
	return drawOne(y, y.people, func(p *modelPerson) bool { return y.hasDevice(p) && p != y.reader })
}

func (y *drawnYear) rename() bool {
	person, found := y.drawOther()
	if !found {
		return false
	}

	y.note("%s becomes %s", person.name(), y.unusedNames[0])
	person.names, y.unusedNames = append(person.names, y.unusedNames[0]), y.unusedNames[1:]
	MustCallAs[apiv1.MeView](y.devices[person], &apiv1.RenameRequest{Name: person.name()})
	y.awaitName(person, person.name())
	return true
}

func (y *drawnYear) hasDevice(p *modelPerson) bool { return y.isServiceUser(p) && y.devices[p] != nil }

// addByName adds a person without a device, whom no one asks for a consent.
func (y *drawnYear) addByName(name, side string) *modelPerson {
	person := &modelPerson{id: y.noteTaker.AddByName(name, side), names: []string{name}}
	y.people = append(y.people, person)
	return person
}

// welcomeGuest also records a decision in which the guest has no say.
func (y *drawnYear) welcomeGuest() bool {
	name := y.unusedNames[0]
	y.send(y.noteTaker, &commandv1.EnrolParticipants{
		ByName: true, Enrolments: []*commandv1.Enrolment{{Name: ClearText(name), Guest: true}},
	})

	guests := y.noteTaker.Initiative().Guests
	guest := &modelPerson{id: guests[len(guests)-1].Participant, names: []string{name}, isGuest: true}
	y.people, y.unusedNames = append(y.people, guest), y.unusedNames[1:]
	y.send(y.noteTaker,
		&commandv1.SeatParticipants{Session: y.current.id, Seats: []*eventv1.ParticipantSeated{{Participant: guest.id}}})
	y.agree(outcomeTerms{kind: groupDecision})
	return true
}

func (y *drawnYear) refuse() bool {
	person, found := y.drawOther()
	if found {
		y.send(y.devices[person], &commandv1.StateConsents{
			Participant: person.id, Consents: []*eventv1.ConsentStated{{Participant: person.id, Consent: "name_in_minutes"}},
		})
	}
	return found
}

// leastMembers keeps enough service users for their role to be shown.
const leastMembers = 7

// leave takes a member without an open task, because the model does not say what becomes of it.
func (y *drawnYear) leave() bool {
	person, found := drawOne(y, y.people, func(p *modelPerson) bool {
		hasTask := func(t *modelTask) bool { return t.isOpen() && slices.Contains(t.people, p) }
		return y.hasDevice(p) && p != y.reader && !slices.ContainsFunc(y.tasks, hasTask)
	})
	if !found || len(y.members()) <= leastMembers {
		return false
	}

	y.send(y.noteTaker, &commandv1.EndMembership{Participant: person.id, Reason: ClearText("Ha cambiato città")})
	person.left = true
	delete(y.devices, person)
	return true
}

func (y *drawnYear) erase() bool {
	person, found := y.drawOther()
	if !found || len(y.members()) <= leastMembers || len(y.meetings) < 3 { // so that some texts have the name
		return false
	}

	y.note("%s is erased", person.name())
	MustCallAs[apiv1.ForgetPersonResponse](y.operator, &apiv1.ForgetPersonRequest{
		Workspace: DSM, Initiative: Orari, Participant: person.id, AtOnce: true,
		Reason: y.withLastingNames("Chiesto per iscritto"),
	})
	y.forget(person)
	y.awaitName(person, "")
	return true
}
