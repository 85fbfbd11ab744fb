// Package sealing encrypts ("seals") the texts in commands before any service except people receives them: in the
// gateway and in imports.
//
//	commands with texts in clear ──Seal──► people.seal (one request) ──► the same commands with sealed texts ──► ledger
//
// The contract defines which texts exist and who owns them: every field of type tavolo.command.v1.Text, with its
// owner in the sibling field that the option words_of names. New commands therefore need no code here.
//
// services/people manages the keys, pkg/vault does the encryption.
package sealing

import (
	"context"
	"errors"
	"fmt"

	"github.com/nats-io/nats.go"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protoreflect"

	"tavolo/pkg/bus"
	"tavolo/pkg/decider"
	"tavolo/pkg/domain/questionnaire"
	"tavolo/pkg/typed"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	peoplev1 "tavolo/proto/tavolo/people/v1"
)

// subject is the subject on which the people service encrypts texts.
const subject = "people.seal"

// Seal replaces every text in clear in the commands by its encrypted form, with a single request. Each text is
// bound to the id of the outermost command, also in the steps of a correction, because that id becomes the
// commit's. Seal removes control characters and drops empty texts.
//
// It refuses a command that already contains encrypted texts (command/sealed-by-client), because their content
// could not be checked, and one without an id (command/without-id), to which its texts would be bound. Other
// errors are those of bus.Request. After an error the commands are unchanged.
func Seal(ctx context.Context, nc *nats.Conn, workspace string, commands ...*commandv1.Command) error {
	var w textCollector
	for _, c := range commands {
		w.commit = c.GetId()
		if err := w.message(c.ProtoReflect()); err != nil {
			return err
		}
	}

	sealed, err := seal(ctx, nc, workspace, w.words)
	if err != nil {
		return err
	}

	for _, clear := range w.empty {
		clear()
	}

	for i, text := range w.texts {
		text.Form = &commandv1.Text_Sealed{Sealed: sealed[i]}
	}

	return nil
}

func seal(ctx context.Context, nc *nats.Conn, workspace string, words []*peoplev1.Words) ([]*eventv1.Sealed, error) {
	if len(words) == 0 {
		return nil, nil
	}

	var answer peoplev1.SealResponse
	if err := bus.Request(ctx, nc, subject, &peoplev1.SealRequest{Workspace: workspace, Words: words}, &answer); err != nil {
		return nil, err
	}
	if len(answer.Sealed) != len(words) {
		return nil, fmt.Errorf("%w: people sealed %d of %d texts", decider.Refuse(bus.CodeInternal, "service", bus.People), len(answer.Sealed), len(words))
	}

	return answer.Sealed, nil
}

// textCollector collects the texts in clear. It changes nothing, because the commands may change only after the people
// service has responded.
type textCollector struct {
	commit string
	words  []*peoplev1.Words
	texts  []*commandv1.Text // words[i] is the content of texts[i]
	empty  []func()          // each removes one empty text
}

var (
	textName   = (*commandv1.Text)(nil).ProtoReflect().Descriptor().FullName()
	sealedName = (*eventv1.Sealed)(nil).ProtoReflect().Descriptor().FullName()
)

// message visits the set fields of m.
func (w *textCollector) message(m protoreflect.Message) (err error) {
	switch m.Descriptor().FullName() {
	case sealedName:
		return decider.Refuse("command/sealed-by-client")
	case textName:
		return errors.New("sealing: a text stands in a list or a map, where no field says whose it is")
	}

	m.Range(func(f protoreflect.FieldDescriptor, v protoreflect.Value) bool {
		switch {
		case f.IsMap():
			if f.MapValue().Message() != nil {
				v.Map().Range(func(_ protoreflect.MapKey, v protoreflect.Value) bool {
					err = w.message(v.Message())
					return err == nil
				})
			}
		case f.Message() == nil:
		case f.IsList():
			for i := 0; i < v.List().Len() && err == nil; i++ {
				err = w.message(v.List().Get(i).Message())
			}
		case f.Message().FullName() == textName:
			err = w.text(m, f, v.Message())
		default:
			err = w.message(v.Message())
		}

		return err == nil
	})

	return err
}

// text records the text in field f of m.
func (w *textCollector) text(m protoreflect.Message, f protoreflect.FieldDescriptor, v protoreflect.Message) error {
	text, ok := v.Interface().(*commandv1.Text)
	if !ok {
		return fmt.Errorf("sealing: %s holds a text that is not a generated message", f.FullName())
	}

	words := typed.Text(text.GetClear())
	switch {
	case text.GetSealed() != nil:
		return decider.Refuse("command/sealed-by-client")
	case words == "":
		w.empty = append(w.empty, func() { m.Clear(f) })
		return nil
	case w.commit == "":
		return decider.Refuse("command/without-id")
	}

	subject := ""
	if owner, _ := proto.GetExtension(f.Options(), commandv1.E_WordsOf).(string); owner != "" {
		of := m.Descriptor().Fields().ByName(protoreflect.Name(owner))
		if of == nil || of.Kind() != protoreflect.StringKind {
			return fmt.Errorf("sealing: %s: words_of names %q, which is not a string field beside it", f.FullName(), owner)
		}
		if subject = m.Get(of).String(); questionnaire.IsOutside(subject) {
			subject = "" // an organisation, not a person with data of their own
		}
	}

	w.words = append(w.words, &peoplev1.Words{Subject: subject, Commit: w.commit, Field: string(f.Name()), Text: words})
	w.texts = append(w.texts, text)
	return nil
}
