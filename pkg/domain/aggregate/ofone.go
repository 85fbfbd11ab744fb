package aggregate

import (
	"slices"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protoreflect"

	"tavolo/pkg/decider"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// Title returns the text that identifies the aggregate for people, such as the question of a decision.
func (a *Aggregate) Title() decider.Words {
	switch a.Kind {
	case Workspace:
		return a.Workspace.Name
	case Initiative:
		return a.Initiative.Title
	case Session:
		return a.Session.Title
	case Item:
		return a.Item.Title
	case Questionnaire:
		return a.Questionnaire.Title
	case JointDocument:
		return a.JointDocument.Title
	default:
		return a.Decision.Question
	}
}

// OfOne returns the part of an event that concerns one person. involved is false if the person neither caused the
// event nor appears in it. The returned fact lacks sealed texts and everything about the people in others. texts
// are those that the person may read: texts of the group, and the person's own, whose keys are in own.
func OfOne(participant string, c *eventv1.Commit, e *eventv1.Event, own [][]byte, others map[string]bool) (fact proto.Message, texts []decider.Words, involved bool) {
	e = proto.CloneOf(e)
	whole := e.ProtoReflect()
	field := whole.WhichOneof(whole.Descriptor().Oneofs().ByName("fact"))
	if field == nil {
		return nil, nil, false
	}

	involved = c.Actor.GetParticipant() == participant || containsValue(whole, func(value string) bool {
		return value == participant
	})

	if !involved {
		return nil, nil, false
	}

	m := whole.Mutable(field).Message()
	prune(m, participant, others)

	eachSealedText(m, func(of owner, holder protoreflect.Message, key []byte) {
		if !slices.ContainsFunc(own, func(k []byte) bool { return string(k) == string(key) }) && of != ofGroup {
			return
		}

		holder.Range(func(f protoreflect.FieldDescriptor, v protoreflect.Value) bool {
			if f.Message() == nil || f.IsList() || f.IsMap() {
				return true
			}
			if sealed, ok := v.Message().Interface().(*eventv1.Sealed); ok && string(sealed.KeyId) == string(key) &&
				neverReadable[f.Name()] == "" {
				texts = append(texts, decider.Words{Commit: c.Id, Field: string(f.Name()), Sealed: sealed})
			}
			return true
		})
	})

	removeSealed(m)
	return m.Interface(), texts, true
}

// neverReadable lists the sealed fields that no person may read, with the reason.
var neverReadable = map[protoreflect.Name]string{
	"key": "opens a document", "lot": "would tell how a draw ends", "link": "lets others answer",
	"rows": "only for evaluators",
}

// containsValue reports whether is returns true for any string in a message.
func containsValue(m protoreflect.Message, is func(string) bool) (any bool) {
	m.Range(func(f protoreflect.FieldDescriptor, v protoreflect.Value) bool {
		switch {
		case f.IsMap():
		case f.IsList():
			for i := range v.List().Len() {
				if f.Message() != nil {
					any = any || containsValue(v.List().Get(i).Message(), is)
				} else if f.Kind() == protoreflect.StringKind {
					any = any || is(v.List().Get(i).String())
				}
			}
		case f.Message() != nil:
			any = containsValue(v.Message(), is)
		case f.Kind() == protoreflect.StringKind:
			any = is(v.String())
		}

		return !any
	})

	return any
}

// prune removes list entries about other people, and their pseudonyms elsewhere.
func prune(m protoreflect.Message, participant string, others map[string]bool) {
	is := func(value string) bool { return others[value] }
	m.Range(func(f protoreflect.FieldDescriptor, v protoreflect.Value) bool {
		switch {
		case f.IsMap():
		case f.IsList():
			list, kept := m.Mutable(f).List(), 0
			for i := range list.Len() {
				x := list.Get(i)
				switch {
				case f.Message() != nil:
					if containsValue(x.Message(), is) && !containsValue(x.Message(), func(value string) bool {
						return value == participant
					}) {
						continue
					}
					prune(x.Message(), participant, others)
				case f.Kind() == protoreflect.StringKind && others[x.String()]:
					continue
				}

				list.Set(kept, x)
				kept++
			}

			list.Truncate(kept)
		case f.Message() != nil:
			prune(m.Mutable(f).Message(), participant, others)
		case f.Kind() == protoreflect.StringKind && others[v.String()]:
			m.Clear(f)
		}

		return true
	})
}

// removeSealed removes sealed texts, which are of no use in encrypted
// form. The caller returns the readable ones separately.
func removeSealed(m protoreflect.Message) {
	m.Range(func(f protoreflect.FieldDescriptor, v protoreflect.Value) bool {
		switch {
		case f.Message() == nil || f.IsMap():
			if f.Name() == "destroyed_keys" {
				m.Clear(f)
			}
		case f.IsList():
			for i := range v.List().Len() {
				removeSealed(v.List().Get(i).Message())
			}
		default:
			if _, sealed := v.Message().Interface().(*eventv1.Sealed); sealed {
				m.Clear(f)
			} else {
				removeSealed(m.Mutable(f).Message())
			}
		}

		return true
	})
}
