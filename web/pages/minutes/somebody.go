package minutes

import (
	"strings"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protoreflect"

	"tavolo/pkg/formats/doc"
	"tavolo/pkg/text/markedtext"
	"tavolo/services/gateway/access"
)

func somebodyAfter(loc doc.Locale, text string) string {
	if isSentenceStart(text) {
		return capitalized(loc.Say("page/somebody"))
	}
	return loc.Say("page/somebody")
}

// fillGaps says "a person" in place of each name that was left out.
func fillGaps(loc doc.Locale, text string) string {
	pieces := strings.Split(text, markedtext.Ellipsis)
	text = pieces[0]
	for _, piece := range pieces[1:] {
		text += somebodyAfter(loc, text) + piece
	}
	return text
}

// withSomebody returns a copy of a response whose texts say "a person" in place of each gap.
func withSomebody[View proto.Message](loc doc.Locale, view View) View {
	view = proto.CloneOf(view)
	fillTexts(loc, view.ProtoReflect())
	return view
}

func fillTexts(loc doc.Locale, message protoreflect.Message) {
	message.Range(func(field protoreflect.FieldDescriptor, value protoreflect.Value) bool {
		if field.Kind() == protoreflect.StringKind && !field.IsList() && strings.Contains(value.String(), markedtext.Ellipsis) {
			message.Set(field, protoreflect.ValueOfString(fillGaps(loc, value.String())))
		}
		return true
	})
	for nested := range access.NestedMessages(message) {
		fillTexts(loc, nested)
	}
}
