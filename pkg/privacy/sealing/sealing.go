// Package sealing encrypts ("seals") the texts in commands. The gateway and imports call it before sending a command,
// so that only the people service ever receives the plaintext.
//
//	commands with plaintext ──Seal──► people (one request) ──► the same commands with ciphertext ──► ledger
//
// The .proto files define which texts exist and who owns them. Every field of type tavolo.command.v1.Text is a text,
// and its option words_of names the sibling field that holds its owner. New commands therefore need no code here.
//
// services/people manages the keys, and pkg/privacy/vault does the encryption.
package sealing

import (
	"context"
	"errors"
	"fmt"
	"math"
	"slices"
	"strconv"

	"github.com/nats-io/nats.go"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protoreflect"

	"tavolo/pkg/bus"
	"tavolo/pkg/bus/call/peoplecall"
	"tavolo/pkg/domain/decider"
	"tavolo/pkg/domain/questionnaire"
	"tavolo/pkg/privacy/audience"
	"tavolo/pkg/text/markedtext"
	"tavolo/pkg/text/usertext"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	peoplev1 "tavolo/proto/tavolo/people/v1"
)

// Seal encrypts every plaintext in the commands in place, with a single request to the people service, which holds the
// keys. It removes control characters and drops empty texts. Each ciphertext is bound to the id of its top-level
// command, even in nested commands, because that id becomes the id of the commit.
//
// Seal fails with the code command/sealed-by-client if a command already contains ciphertext, whose content could not
// be checked. It fails with command/without-id if a command has texts but no id. Other errors are those of bus.Call.
// After an error, the commands are unchanged.
func Seal(ctx context.Context, nc *nats.Conn, workspace string, commands ...*commandv1.Command) error {
	return SealWithMarks(ctx, nc, workspace, nil, commands...)
}

// Field is the place of a text in a command.
type Field struct {
	// Parent is the message that has the field.
	Parent protoreflect.Message
	// Name is the name under which the text is stored.
	Name string
	// MayNameMembers is the field's option may_name_members.
	MayNameMembers bool
}

// Marker returns a text, which has its writer's marks, with all its marks, and the initiative whose members they name.
type Marker func(field Field, text markedtext.Text) (marked markedtext.Text, initiative string, err error)

// SealWithMarks is like Seal, but gives each name in a field with the option may_name_members a key of its own. In
// other texts that can leave the group it only marks the names, so that outsiders do not read them even after their
// owners have taken another name. Without a Marker, a text is sealed without any marks.
func SealWithMarks(
	ctx context.Context, nc *nats.Conn, workspace string, mark Marker, commands ...*commandv1.Command,
) error {
	return sealInParts(ctx, nc, workspace, mark, math.MaxInt, commands)
}

// SealImport is like SealWithMarks, but takes more texts than the people service does at once, because the file of a
// long meeting can have more.
func SealImport(ctx context.Context, nc *nats.Conn, workspace string, mark Marker, commands ...*commandv1.Command) error {
	const textsPerRequest = 4000
	return sealInParts(ctx, nc, workspace, mark, textsPerRequest, commands)
}

func sealInParts(
	ctx context.Context, nc *nats.Conn, workspace string, mark Marker, textsPerRequest int, commands []*commandv1.Command,
) error {
	collector := textCollector{mark: mark}
	for _, cmd := range commands {
		collector.commitID = cmd.GetId()
		if err := collector.visit(cmd.ProtoReflect()); err != nil {
			return err
		}
	}

	var ciphertexts []*eventv1.Sealed
	for part := range slices.Chunk(collector.plaintexts, textsPerRequest) {
		sealed, err := requestSealing(ctx, nc, workspace, part)
		if err != nil {
			return err
		}
		ciphertexts = append(ciphertexts, sealed...)
	}

	for _, remove := range collector.emptyTextRemovers {
		remove()
	}
	for i, text := range collector.textFields {
		text.Form, text.Runs = &commandv1.Text_Sealed{Sealed: ciphertexts[i]}, nil
	}

	return nil
}

func requestSealing(
	ctx context.Context, nc *nats.Conn, workspace string, plaintexts []*peoplev1.Words,
) ([]*eventv1.Sealed, error) {
	resp, err := bus.Call(ctx, nc, peoplecall.Seal, &peoplev1.SealRequest{Workspace: workspace, Words: plaintexts})
	if err == nil && len(resp.Sealed) != len(plaintexts) {
		refusal := decider.Refuse(bus.CodeInternal, "service", bus.People)
		err = fmt.Errorf("%w: the people service encrypted %d of %d texts", refusal, len(resp.Sealed), len(plaintexts))
	}

	return resp.Sealed, err
}

// textCollector finds the plaintexts in commands. It does not modify the commands, because they must stay unchanged if
// the encryption fails.
type textCollector struct {
	mark              Marker
	commitID          string
	plaintexts        []*peoplev1.Words
	textFields        []*commandv1.Text // the fields to update; plaintexts[i] is the content of textFields[i]
	emptyTextRemovers []func()
}

var (
	textTypeName   = (*commandv1.Text)(nil).ProtoReflect().Descriptor().FullName()
	sealedTypeName = (*eventv1.Sealed)(nil).ProtoReflect().Descriptor().FullName()
)

func (c *textCollector) visit(message protoreflect.Message) (err error) {
	switch message.Descriptor().FullName() {
	case sealedTypeName: // ciphertext, which a client must not send
		return decider.Refuse("command/sealed-by-client")
	case textTypeName: // a Text in an ordinary field never gets here; see the call of addText below
		return errors.New("encrypt command: repeated and map fields of type commandv1.Text are not supported")
	}

	message.Range(func(field protoreflect.FieldDescriptor, value protoreflect.Value) bool {
		switch {
		case field.IsMap():
			if field.MapValue().Message() != nil {
				value.Map().Range(func(_ protoreflect.MapKey, element protoreflect.Value) bool {
					err = c.visit(element.Message())
					return err == nil
				})
			}
		case field.Message() == nil:
		case field.IsList():
			for i := 0; i < value.List().Len() && err == nil; i++ {
				err = c.visit(value.List().Get(i).Message())
			}
		case field.Message().FullName() == textTypeName:
			err = c.addText(message, field, value.Message())
		default:
			err = c.visit(value.Message())
		}

		return err == nil
	})

	return err
}

func (c *textCollector) addText(
	parent protoreflect.Message, field protoreflect.FieldDescriptor, value protoreflect.Message,
) error {
	text, ok := value.Interface().(*commandv1.Text)
	if !ok {
		return fmt.Errorf("sealing: field %s has type %T, want *commandv1.Text", field.FullName(), value.Interface())
	}

	content := markedtext.Plain(usertext.Text(text.GetClear()))
	if len(text.Runs) > 0 {
		content = markedtext.FromRuns(text.Runs).WithoutStyle()
	}
	switch {
	case text.GetSealed() != nil:
		return decider.Refuse("command/sealed-by-client")
	case len(content) == 0:
		c.emptyTextRemovers = append(c.emptyTextRemovers, func() { parent.Clear(field) })
		return nil
	case c.commitID == "":
		return decider.Refuse("command/without-id")
	}

	authorID, err := textOwner(parent, field)
	if err != nil {
		return err
	}

	plaintext := &peoplev1.Words{Subject: authorID, Commit: c.commitID, Field: storedName(field), Text: content.Typed()}
	mayNameMembers := proto.GetExtension(field.Options(), commandv1.E_MayNameMembers) == true
	if c.mark != nil && needsMarks(field) {
		// The people service would refuse it too, but the search for names takes hundreds of bytes for each word.
		if excess := usertext.Excess(plaintext.Text, usertext.MaxText); excess > 0 {
			return decider.Refuse("people/text-too-long", "over", strconv.Itoa(excess),
				"number", strconv.Itoa(len(c.plaintexts)+1), "limit", strconv.Itoa(usertext.MaxText))
		}

		marked, initiative, err := c.mark(Field{Parent: parent, Name: plaintext.Field, MayNameMembers: mayNameMembers}, content)
		if err != nil {
			return err
		}
		plaintext.Text, plaintext.Names = marked.Typed(), marked.Offsets(initiative)
	}
	if !mayNameMembers {
		for _, name := range plaintext.Names {
			name.Participants = nil
		}
	}

	c.plaintexts = append(c.plaintexts, plaintext)
	c.textFields = append(c.textFields, text)
	return nil
}

// unmarkedMessages hold what people say and answer. No outsider gets these texts, and many are sent within seconds.
var unmarkedMessages = []protoreflect.Name{
	"Contribution", "ReturnFloor", "WordContribution", "ParagraphEdit", "GivenAnswer",
}

func needsMarks(field protoreflect.FieldDescriptor) bool {
	name := storedName(field)
	isPersonsName := name == "name" && field.ContainingMessage().Name() != "NewOrganisation"
	return !isPersonsName && name != "ref" && !audience.IsVerbatim(name) &&
		!slices.Contains(unmarkedMessages, field.ContainingMessage().Name())
}

func storedName(field protoreflect.FieldDescriptor) string {
	if name, _ := proto.GetExtension(field.Options(), commandv1.E_SealedAs).(string); name != "" {
		return name
	}
	return string(field.Name())
}

// textOwner returns the id of the person who owns the text in a field of parent, or "" if no person does. The field's
// protobuf option words_of gives the name of the sibling field that holds this id.
func textOwner(parent protoreflect.Message, field protoreflect.FieldDescriptor) (string, error) {
	ownerFieldName, _ := proto.GetExtension(field.Options(), commandv1.E_WordsOf).(string)
	if ownerFieldName == "" {
		return "", nil
	}

	ownerField := parent.Descriptor().Fields().ByName(protoreflect.Name(ownerFieldName))
	if ownerField == nil || ownerField.Kind() != protoreflect.StringKind {
		return "", fmt.Errorf("encrypt command: field %s names %q as its author field, but that is not a string field",
			field.FullName(), ownerFieldName)
	}

	owner := parent.Get(ownerField).String()
	if questionnaire.IsOutside(owner) {
		return "", nil // an external organisation has no personal data to erase
	}
	return owner, nil
}
