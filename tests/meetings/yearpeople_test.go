package meetings

import (
	. "tavolo/internal/systemtest"
	apiv1 "tavolo/proto/tavolo/api/v1"
)

// This file has the steps of the drawn year that rename and erase members.

// drawOther returns a service user whose device no reader uses.
func (y *drawnYear) drawOther() (*modelPerson, bool) {
	return drawOne(y, y.people, func(p *modelPerson) bool { return y.isServiceUser(p) && p != y.reader })
}

func (y *drawnYear) rename() bool {
	person, found := y.drawOther()
	if !found || len(y.unusedNames) == 0 {
		return false
	}

	y.note("%s becomes %s", person.name(), y.unusedNames[0])
	person.names, y.unusedNames = append(person.names, y.unusedNames[0]), y.unusedNames[1:]
	MustCallAs[apiv1.MeView](y.devices[person], &apiv1.RenameRequest{Name: person.name()})
	y.awaitName(person, person.name())
	return true
}

func (y *drawnYear) erase() bool {
	const leastMembers = 7
	person, found := y.drawOther()
	if !found || len(y.members()) <= leastMembers || len(y.meetings) < 3 { // so that some texts have the name
		return false
	}

	y.note("%s is erased", person.name())
	MustCallAs[apiv1.ForgetPersonResponse](y.operator, &apiv1.ForgetPersonRequest{
		Workspace: DSM, Initiative: Orari, Participant: person.id, Reason: "Chiesto per iscritto", AtOnce: true,
	})
	y.forget(person)
	y.awaitName(person, "")
	return true
}
