package apiinput

import (
	"errors"
	"slices"
	"strings"

	"google.golang.org/protobuf/proto"

	"tavolo/pkg/domain/decider"
	commandv1 "tavolo/proto/tavolo/command/v1"
)

// Explain returns the refusal of a decoded request as a *Fault. It returns err itself if no field is at fault, as when a
// vote has closed.
func Explain(request proto.Message, err error) error {
	refusal, isRefusal := errors.AsType[*decider.Refusal](err)
	if _, isExplained := errors.AsType[*Fault](err); isExplained || !isRefusal {
		return err
	}

	s := suspects{request, refusal}
	for _, search := range []func() *Fault{s.id, s.missing, s.person, s.oversized, s.unsuitable, s.malformed, s.entry} {
		if fault := search(); fault != nil {
			return fault
		}
	}
	return err
}

// suspects searches a request for the cause of its refusal. Each search returns nil if it finds none.
type suspects struct {
	request proto.Message
	refusal *decider.Refusal
}

func (s suspects) blame(p place) *Fault {
	return &Fault{
		Refusal: s.refusal, Field: p.path(), Form: p.form(), IsMissing: !p.isSet(), HasForm: p.isSet() && !p.isMalformed(),
	}
}

func (s suspects) first(matches func(place) bool) *Fault {
	for p := range places(s.request.ProtoReflect()) {
		if matches(p) {
			return s.blame(p)
		}
	}
	return nil
}

func alone(fault *Fault) *Fault {
	if fault != nil {
		fault.StandsAlone = true
	}
	return fault
}

// id finds an id that is incomplete or absent. Queries report such an id as unknown.
func (s suspects) id() *Fault {
	kind, isUnknown := strings.CutSuffix(s.refusal.Code, "/unknown")
	if !isUnknown {
		kind = s.refusal.Args["kind"]
	}
	if _, isID := idForms[kind]; !isID {
		return nil
	}

	isOfKind := func(p place) bool { return contentOf(p.field) == kind && !p.isCollection() }
	if s.refusal.Code == "id/of-another-initiative" {
		return s.ofAnotherGroup(isOfKind)
	}
	if fault := s.first(func(p place) bool { return isOfKind(p) && p.isMalformed() }); fault != nil {
		return alone(fault)
	}
	if isUnknown && s.first(func(p place) bool { return isOfKind(p) && p.isSet() }) != nil {
		return nil
	}
	return alone(s.first(func(p place) bool {
		return isOfKind(p) && !p.isSet() && (!isUnknown || string(p.field.Name()) == kind)
	}))
}

func (s suspects) ofAnotherGroup(isOfKind func(place) bool) *Fault {
	ownGroup := ""
	return s.first(func(p place) bool {
		content := contentOf(p.field)
		if _, isID := idForms[content]; !isID || content == "workspace" || !p.isSet() || p.isCollection() {
			return false
		}

		group, _, _ := strings.Cut(p.value.String(), ":")
		if ownGroup == "" {
			ownGroup = group
		}
		return isOfKind(p) && group != ownGroup
	})
}

// missing tries the fields in the order of their row, which names the likeliest first.
func (s suspects) missing() *Fault {
	names := missingFields[s.refusal.Code]
	participant, isAboutPerson := s.refusal.Args["participant"]
	lacksPerson := isAboutPerson && participant == ""
	if lacksPerson {
		names = requiredPeople
	}

	for name := range strings.FieldsSeq(names) {
		if fault := s.first(func(p place) bool { return p.isNamed(name) && !p.isSet() && s.concerns(p) }); fault != nil {
			fault.StandsAlone = lacksPerson // the refusal's own sentence describes a person whom the request never named
			return fault
		}
	}
	return nil
}

func (p place) isNamed(name string) bool {
	message, field, isQualified := strings.Cut(name, ".")
	if !isQualified {
		return string(p.field.Name()) == name
	}
	return string(p.field.Name()) == field && string(p.field.Parent().Name()) == message
}

// concerns is false for the entry of another person than the one whom the refusal names.
func (s suspects) concerns(p place) bool {
	entry, isOfPerson := p.parent.Interface().(interface{ GetParticipant() string })
	participant := s.refusal.Args["participant"]
	return !isOfPerson || participant == "" || entry.GetParticipant() == participant
}

// person finds a short id or a name in the place of a pseudonym.
func (s suspects) person() *Fault {
	participant, isAboutPerson := s.refusal.Args["participant"]
	if !isAboutPerson {
		return nil
	}
	return alone(s.first(func(p place) bool { return p.holds(participant) && p.isMalformed() }))
}

// entry finds the person whom the refusal names, because one entry is enough to refuse a whole list.
func (s suspects) entry() *Fault {
	participant := s.refusal.Args["participant"]
	if participant == "" {
		return nil
	}
	return s.first(func(p place) bool { return p.holds(participant) && !p.isNamed("entered_by") })
}

func (s suspects) isCommand() bool {
	return proto.MessageName(s.request).Parent() == proto.MessageName(&commandv1.Command{}).Parent()
}

// oversized blames the longest text or list for a limit.
func (s suspects) oversized() (longest *Fault) {
	form, greatest := limitedForms[s.refusal.Code], 1
	if form == "" {
		return nil
	}

	for p := range places(s.request.ProtoReflect()) {
		size := 0
		switch {
		case form == "list" && p.isCollection() && p.field.IsList():
			size = p.value.List().Len()
		case form == "text" && !p.isCollection() && p.field.Message() != nil:
			text, _ := p.value.Message().Interface().(*commandv1.Text)
			size = len(text.GetClear())
		}
		if size > greatest {
			if p.isNamed("ParagraphEdit.names") { // which the gateway has cut from the text
				p.field = p.parent.Descriptor().Fields().ByName("text")
			}
			longest, greatest = s.blame(p), size
			longest.Form, longest.HasForm = Form{Name: "shorter"}, false
		}
	}
	return longest
}

// malformed finds any value of a wrong form. Queries are left out, because some of their filters take a short id.
func (s suspects) malformed() *Fault {
	if !s.isCommand() {
		return nil
	}
	return s.first(place.isMalformed)
}

// unsuitable finds a value whose form is right, and whose range the refusal's own sentence gives.
func (s suspects) unsuitable() *Fault {
	names := strings.Fields(unsuitableFields[s.refusal.Code])
	return s.first(func(p place) bool { return slices.ContainsFunc(names, p.isNamed) && s.concerns(p) })
}
