package apiinput

import (
	"errors"
	"slices"
	"strings"

	"google.golang.org/protobuf/proto"

	"tavolo/pkg/domain/decider"
)

// ExplainDenial is Explain for denied access, which an absent or incomplete id can cause. speakers are the paths of the
// fields that say for whom the request is made. It reads only the request, so it tells nothing about the record.
func ExplainDenial(request proto.Message, err error, speakers []string) error {
	refusal, isRefusal := errors.AsType[*decider.Refusal](err)
	if !isRefusal {
		return err
	}

	var fault *Fault
	switch s := (suspects{request, refusal}); refusal.Code {
	case "gateway/not-permitted":
		fault = s.target()
	case "gateway/for-oneself":
		fault = s.speaker(speakers)
	}

	if fault == nil {
		return err
	}
	return fault
}

// target checks the first two fields, which name the workspace and the aggregate. In a query the second is often optional.
func (s suspects) target() *Fault {
	return s.first(func(p place) bool {
		content := contentOf(p.field)
		if _, isID := idForms[content]; !isID || p.parentPath != "" || p.field.Number() > 2 || p.isCollection() {
			return false
		}

		isRequired := content == "workspace" || s.isCommand()
		return p.isMalformed() || (isRequired && !p.isSet())
	})
}

// speaker blames none of several pseudonyms, because the caller may hold a proxy for some of them.
func (s suspects) speaker(paths []string) *Fault {
	var named []place
	for p := range places(s.request.ProtoReflect()) {
		if !slices.ContainsFunc(paths, p.isAt) {
			continue
		}
		if !p.isSet() || p.isMalformed() {
			return alone(s.blame(p))
		}
		named = append(named, p)
	}

	if len(named) != 1 {
		return nil
	}
	return s.blame(named[0])
}

// isAt takes a path of one or two names without indexes, such as ballots.participant.
func (p place) isAt(path string) bool {
	if strings.Contains(p.parentPath, ".") {
		return false
	}
	parent, _, _ := strings.Cut(p.parentPath, "[")
	return fieldPath(parent, string(p.field.Name())) == path
}
