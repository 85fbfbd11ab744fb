// Package apiinput tells a program which field of its request is at fault, and which form that field takes. It refuses
// only misspelt sides itself, and explains every other refusal after the fact.
package apiinput

import (
	"strings"

	"tavolo/pkg/domain/decider"
)

// Fault is a refusal with the field that caused it. It quotes no value of the request.
type Fault struct {
	Refusal *decider.Refusal
	// Field is a path of JSON names, such as ballots[1].choice. It is empty if the request is no JSON object.
	Field string
	Form
	IsMissing bool
	// HasForm is set if the value has the form that the field takes, so that advice on its form would mislead.
	HasForm bool
	// StandsAlone is set if the refusal's own sentence, which is written for screens, would mislead or add nothing.
	StandsAlone bool
}

func (f *Fault) Error() string { return f.Refusal.Error() }

func (f *Fault) Unwrap() error { return f.Refusal }

// Sentence returns the message for a program's author. general is the refusal's own sentence, and say translates a key.
func (f *Fault) Sentence(general string, say func(key string, args map[string]string) string) string {
	args := map[string]string{"field": f.Field, "example": f.Example, "choices": strings.Join(f.Choices, ", ")}

	var sentences []string
	if !f.StandsAlone {
		sentences = append(sentences, general)
	}
	if f.HasForm {
		return strings.Join(append(sentences, say("input/check", args)), " ")
	}
	if f.IsMissing {
		sentences = append(sentences, say("input/missing", args))
	}
	return strings.Join(append(sentences, say(f.key(), args)), " ")
}

// Detail returns the same for programs.
func (f *Fault) Detail() map[string]any {
	detail := map[string]any{"field": f.Field, "expected": f.Name}
	if f.Example != "" {
		detail["example"] = f.Example
	}

	var choices []any
	for _, choice := range f.Choices {
		choices = append(choices, choice)
	}
	if choices != nil {
		detail["choices"] = choices
	}
	return detail
}
