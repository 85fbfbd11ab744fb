package minutes

import (
	"slices"

	"google.golang.org/protobuf/proto"

	"tavolo/pkg/formats/doc"
	apiv1 "tavolo/proto/tavolo/api/v1"
	"tavolo/services/gateway/site/forms"
	"tavolo/web/pages/decisions"
)

// Input is the data from which the minutes of a session are built.
type Input struct {
	Workspace string
	// Session is the session as its minutes show it. Current is the session today, if the minutes are approved.
	Session, Current *apiv1.SessionView
	Notes            *apiv1.NotesView
	Initiative       *apiv1.InitiativeView
	// Sources are the questionnaires that collected opinions on the agenda items.
	Sources []*apiv1.QuestionnaireView
	Roles   []*apiv1.DecisionRoles
	// ShortenTables replaces each long table of people by its row count and a link to the complete table, so that the
	// annex of a large meeting stays readable on a phone.
	ShortenTables bool
	// Reader has the permissions of the person who reads the minutes. The page links only to forms that they may use.
	Reader forms.Viewer
	// Checkpoint is the signed state of the event log when the page was built, or nil.
	Checkpoint *doc.Checkpoint
}

type builder struct {
	doc.People
	input Input
}

// newBuilder writes in the edition of the minutes.
func newBuilder(loc doc.Locale, input Input) builder {
	loc = loc.InEdition(input.Session.GetMinutesFrame().GetEdition())
	people := doc.NewPeople(loc, slices.Concat(input.Initiative.GetParticipants(), input.Initiative.GetGuests()))
	people.Unnamed, people.WithoutAliases = input.Initiative.GetMinutesWithoutNames(), true
	people.TellsWhyUnreported = input.Session.GetMinutesFrame().GetUnexplained()
	numberAsSeated(people, input.Session.GetSeats())

	input.Session, input.Current = withSomebody(loc, input.Session), withSomebody(loc, input.Current)
	input.Sources = slices.Clone(input.Sources)
	for i, source := range input.Sources {
		input.Sources[i] = withSomebody(loc, source)
	}

	b := builder{People: people, input: input}
	if b.saysOnlyAgreed() {
		b.keepOnlyAgreed()
	}
	if !b.statesOnlyItsMeeting() {
		b.keepPresumedSendings()
	}
	return b
}

// numberAsSeated keeps two seats of one person apart in approved minutes, which a later merge does not reach.
func numberAsSeated(people doc.People, seats []*apiv1.ParticipantView) {
	for _, seat := range seats {
		if person := people.ByID[seat.Participant]; person != nil && seat.Namesake > 0 {
			person = proto.CloneOf(person)
			person.Namesake, people.ByID[seat.Participant] = seat.Namesake, person
		}
	}
}

func (b builder) renderer(decision *apiv1.DecisionView) decisions.Builder {
	return decisions.Builder{People: b.People, Decision: decision, IsUnexplained: b.input.Session.GetMinutesFrame().GetUnexplained()}
}
