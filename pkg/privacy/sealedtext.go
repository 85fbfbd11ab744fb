package privacy

import (
	"google.golang.org/protobuf/reflect/protoreflect"

	eventv1 "tavolo/proto/tavolo/event/v1"
)

// SealedText is an encrypted field of an event.
type SealedText struct {
	Sealed *eventv1.Sealed
	// Field is the name to which the ciphertext is bound.
	Field string
	// Parent is the message that has the field.
	Parent protoreflect.Message
}

// SealedTexts returns the encrypted fields of a commit. It finds them by their type, so a new event needs no code here.
func SealedTexts(commit *eventv1.Commit) []SealedText { return appendTexts(nil, commit.ProtoReflect()) }

func appendTexts(texts []SealedText, parent protoreflect.Message) []SealedText {
	parent.Range(func(field protoreflect.FieldDescriptor, value protoreflect.Value) bool {
		visit := func(child protoreflect.Message) {
			sealed, isText := child.Interface().(*eventv1.Sealed)
			if !isText {
				texts = appendTexts(texts, child)
			} else if len(sealed.KeyId) > 0 {
				texts = append(texts, SealedText{Sealed: sealed, Field: string(field.Name()), Parent: parent})
			}
		}

		switch {
		case field.Message() == nil || field.IsMap():
		case field.IsList():
			for i := range value.List().Len() {
				visit(value.List().Get(i).Message())
			}
		default:
			visit(value.Message())
		}
		return true
	})

	return texts
}
