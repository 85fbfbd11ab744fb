package apiinput

import (
	"google.golang.org/protobuf/proto"

	"tavolo/pkg/domain/decider"
	"tavolo/pkg/formats/minutesfile"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// CheckSides refuses a side that resembles a standard one, as minutes files do. It would count as a side of its own.
func CheckSides(request proto.Message) error {
	switch request.(type) {
	case *commandv1.CastBallots, *commandv1.CastSecretBallot: // they name no side, and the search would slow a large vote
		return nil
	}

	for p := range places(request.ProtoReflect()) {
		for _, code := range p.newSides() {
			if meant := minutesfile.MeantConstituency(code); meant != "" {
				refusal := decider.Refuse("command/misspelt-side", "meant", meant)
				return &Fault{Refusal: refusal, Field: p.path(), Form: p.form(), HasForm: true}
			}
		}
	}
	return nil
}

var electorMessage = (&eventv1.Elector{}).ProtoReflect().Descriptor().FullName()

// newSides omits a voter's side, which only repeats the record. A member whose side is already misspelt can still vote.
func (p place) newSides() (codes []string) {
	switch {
	case !p.isSet() || contentOf(p.field) != side || p.field.ContainingMessage().FullName() == electorMessage:
	case p.field.IsMap():
		for code := range p.value.Map().Range {
			codes = append(codes, code.String())
		}
	case !p.isCollection():
		codes = append(codes, p.value.String())
	}
	return codes
}
