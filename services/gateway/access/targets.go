package access

import (
	"iter"
	"strings"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protoreflect"

	apiv1 "tavolo/proto/tavolo/api/v1"
)

// idFields lists the request fields that hold ids of the form "initiative:rest".
var idFields = []protoreflect.Name{"session", "item", "decision", "items", "questionnaire", "jointdocument"}

// Targets returns the initiatives (groups) or workspaces in which a request needs permission. It finds initiatives in
// the field "initiative" and in ids of the form "initiative:session", also in nested messages. If a message names no
// initiative, the target is its workspace. For a statistics query, it can be each department in the query's filter.
func Targets(req proto.Message) []InitiativeRef { return appendTargets(nil, req.ProtoReflect()) }

// Target returns the first group or workspace that a request refers to, or the zero value if there is none.
func Target(req proto.Message) InitiativeRef { return firstTarget(Targets(req)) }

func firstTarget(targets []InitiativeRef) InitiativeRef {
	if len(targets) == 0 {
		return InitiativeRef{}
	}
	return targets[0]
}

// A message without a workspace field adds nothing itself.
func appendTargets(targets []InitiativeRef, message protoreflect.Message) []InitiativeRef {
	if values := stringValues(message, "workspace"); len(values) > 0 {
		workspace := values[0] // the field is never repeated
		targets = append(targets, directTargets(message, workspace)...)
	}
	for nested := range NestedMessages(message) {
		targets = appendTargets(targets, nested)
	}

	return targets
}

// NestedMessages iterates over the messages in the fields and lists of a message, one level deep. It skips maps.
func NestedMessages(message protoreflect.Message) iter.Seq[protoreflect.Message] {
	return func(yield func(protoreflect.Message) bool) {
		message.Range(func(field protoreflect.FieldDescriptor, value protoreflect.Value) bool {
			return field.Message() == nil || field.IsMap() || yieldMessages(field, value, yield)
		})
	}
}

// yieldMessages yields the message of a field, or each one of a list, and reports whether to go on.
func yieldMessages(field protoreflect.FieldDescriptor, value protoreflect.Value, yield func(protoreflect.Message) bool) bool {
	if !field.IsList() {
		return yield(value.Message())
	}

	for i, list := 0, value.List(); i < list.Len(); i++ {
		if !yield(list.Get(i).Message()) {
			return false
		}
	}
	return true
}

func directTargets(message protoreflect.Message, workspace string) (targets []InitiativeRef) {
	for _, initiative := range stringValues(message, "initiative") {
		if initiative != "" {
			targets = append(targets, InitiativeRef{Workspace: workspace, Initiative: initiative})
		}
	}

	// Ids of sessions, decisions and the like have the form "initiative:rest".
	for _, name := range idFields {
		for _, id := range stringValues(message, name) {
			if initiative, _, found := strings.Cut(id, ":"); found {
				targets = append(targets, InitiativeRef{Workspace: workspace, Initiative: initiative})
			}
		}
	}

	// A statistics query without a workspace may list departments (workspaces) in its filter, the field Period. The
	// caller then needs permission only in those departments.
	statisticsQuery, isStatisticsQuery := message.Interface().(interface{ GetPeriod() *apiv1.EvidencePeriod })
	if len(targets) == 0 && workspace == "" && isStatisticsQuery {
		for _, department := range statisticsQuery.GetPeriod().GetDepartments() {
			targets = append(targets, InitiativeRef{Workspace: department})
		}
	}

	if len(targets) == 0 {
		return []InitiativeRef{{Workspace: workspace}}
	}

	return targets
}

func stringValues(message protoreflect.Message, name protoreflect.Name) (values []string) {
	field := message.Descriptor().Fields().ByName(name)
	if field == nil || field.Kind() != protoreflect.StringKind {
		return nil
	}
	if !field.IsList() {
		return []string{message.Get(field).String()}
	}

	list := message.Get(field).List()
	for i := range list.Len() {
		values = append(values, list.Get(i).String())
	}

	return values
}
