package access

import (
	"cmp"
	"context"
	"fmt"
	"maps"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protoreflect"

	"tavolo/pkg/bus"
	"tavolo/pkg/bus/call/query"
	apiv1 "tavolo/proto/tavolo/api/v1"
)

// This file takes single people out of an evaluator's responses (docs/rules/readers.md, "Single people's roles"). It
// looks for their pseudonyms, which are UUIDs, in every field, so a new field of the contract needs no entry here.

type countsOnlyKey struct{}

// WithCountsOnly returns a context in which an evaluator reads of single people only in the table of people, whatever
// their consent. Pages use it.
func WithCountsOnly(ctx context.Context) context.Context {
	return context.WithValue(ctx, countsOnlyKey{}, true)
}

// LeaveOutPeople removes from an evaluator's response the people who stay out of research, and disguises the others
// (aliases.go). It must run after the method's own redaction, which needs all voters to decide which totals are safe.
// Responses about a whole department have single people only in lists of roles, which the views filter.
func (g *Guard) LeaveOutPeople(ctx context.Context, reader Reader, request, response proto.Message) error {
	if !reader.IsEvaluator {
		return nil
	}

	_, isTableOfPeople := response.(*apiv1.PeopleTable)
	leavesOutAll := ctx.Value(countsOnlyKey{}) != nil && !isTableOfPeople

	// Another instance of the views may answer, which must know everyone who is in the response.
	var sequence uint64
	if view, ok := response.(interface{ GetSequence() uint64 }); ok {
		sequence = view.GetSequence()
	}

	numbers, err := g.researchNumbers(ctx, request, sequence)
	if err != nil {
		return err
	}

	leftOut := map[string]bool{}
	for participant, number := range numbers {
		if number == 0 || leavesOutAll {
			leftOut[participant] = true
		}
	}
	if len(leftOut) > 0 {
		removePeople(response.ProtoReflect(), leftOut)
	}

	addNumbersOfRows(response.ProtoReflect(), numbers)
	if len(numbers) > 0 {
		disguisePeople(response.ProtoReflect(), numbers)
	}
	return nil
}

// ResolveAliases returns the ids of an evaluator's request with pseudonyms in the place of aliases.
func (g *Guard) ResolveAliases(ctx context.Context, req *Request, ids ...string) ([]string, error) {
	if !req.Reader().IsEvaluator || len(ids) == 0 {
		return ids, nil
	}

	numbers, err := g.researchNumbers(ctx, req.Message, 0)
	if err != nil {
		return nil, err
	}

	pseudonyms := map[string]string{}
	for participant := range numbers {
		pseudonyms[alias(participant)] = participant
	}

	resolved := make([]string, len(ids))
	for i, id := range ids {
		resolved[i] = cmp.Or(pseudonyms[id], id)
	}
	return resolved, nil
}

// researchNumbers returns everyone in the groups that a request names. Those who stay out of research have the number 0.
func (g *Guard) researchNumbers(ctx context.Context, request proto.Message, sequence uint64) (map[string]uint32, error) {
	numbers, asked := map[string]uint32{}, map[InitiativeRef]bool{}
	for _, group := range Targets(request) {
		if group.Workspace == "" || group.Initiative == "" || asked[group] {
			continue
		}
		asked[group] = true

		people, err := bus.Call(ctx, g.Conn, query.ResearchNumbers, &apiv1.ResearchNumbersRequest{
			Workspace: group.Workspace, Initiative: group.Initiative, AtLeastSequence: sequence,
		})
		if err != nil {
			return nil, fmt.Errorf("read who takes part in research: %w", err)
		}
		maps.Copy(numbers, people.Numbers)
	}
	return numbers, nil
}

// In these fields, an empty value would state something untrue, such as that no one has a veto.
var fieldsWithPlaceholder = map[protoreflect.FullName]bool{
	"tavolo.event.v1.Rule.veto": true, "tavolo.event.v1.Rule.requires_for": true,
	"tavolo.event.v1.Rule.chair": true, "tavolo.event.v1.Rule.holder": true,
	"tavolo.event.v1.Charter.precommitted_by": true, "tavolo.api.v1.LeadView.participant": true,
}

// removePeople drops the entries about these people from all lists. Facts of the group, such as an item or a step,
// stay without their author.
func removePeople(message protoreflect.Message, people map[string]bool) {
	for field, value := range message.Range {
		switch {
		case field.IsMap(): // maps are keyed by codes, and hold no pseudonyms
		case field.IsList():
			removePeopleFromList(field, value.List(), people)
		case field.Message() != nil:
			removePeople(value.Message(), people)
		case field.Kind() != protoreflect.StringKind || !people[value.String()]:
		case fieldsWithPlaceholder[field.FullName()]:
			message.Set(field, protoreflect.ValueOfString(pseudonym(0)))
		default:
			message.Clear(field)
		}
	}
}

func removePeopleFromList(field protoreflect.FieldDescriptor, list protoreflect.List, people map[string]bool) {
	length := 0
	for i := range list.Len() {
		element := list.Get(i)
		switch {
		case field.Message() != nil && people[subject(element.Message())]:
			continue
		case field.Message() != nil:
			removePeople(element.Message(), people)
		case field.Kind() != protoreflect.StringKind || !people[element.String()]:
		case fieldsWithPlaceholder[field.FullName()]:
			element = protoreflect.ValueOfString(pseudonym(0))
		default:
			continue
		}

		list.Set(length, element)
		length++
	}
	list.Truncate(length)
}
