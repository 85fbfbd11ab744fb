package architecture

import (
	"testing"

	"google.golang.org/protobuf/reflect/protoreflect"

	eventv1 "tavolo/proto/tavolo/event/v1"
)

// unencrypted lists the string fields that events store unencrypted, with their content. Any text that people type must
// be a Sealed message instead.
var unencrypted = map[protoreflect.Name]string{
	"caution":    "a code",
	"subject":    "the code of a check or a finding",
	"checkpoint": "the department's id, numbers and a signature",
	"line":       "the random name of a line of history",
	"id":         "random", "correlation": "random", "causation": "random", "aggregate": "a word of ours", "aggregate_id": "an id",
	"participant": "a pseudonym", "by": "a pseudonym", "entered_by": "a pseudonym", "proposed_by": "a pseudonym", "precommitted_by": "a pseudonym", "owner": "a pseudonym",
	"objector": "a pseudonym", "took_part": "pseudonyms", "implementer": "a pseudonym", "chair": "a pseudonym", "holder": "a pseudonym", "tutor": "a pseudonym", "among": "pseudonyms", "with": "a pseudonym",
	"to": "a pseudonym", "by_outcome": "a pseudonym", "veto": "pseudonyms", "requires_for": "pseudonyms", "mandate": "an id that the author of a minutes file chose",
	"item": "an id", "items": "ids", "session": "an id", "decision": "an id", "repeats": "an id",
	"letter": "an id", "requests": "ids", "reminders": "ids",
	"from_item": "an id", "in_place_of": "an id", "texts_in": "random", "jointdocument": "an id",
	"contested_by": "a pseudonym", "claimed_by": "a pseudonym", "agreed": "pseudonyms",
	"confirmer": "a pseudonym", "removed": "pseudonyms", "in_session": "an id",
	"participants": "pseudonyms", "option": "an id", "winners": "ids", "tied": "ids", "requires": "codes of constituencies",
	// The keys of maps are constituencies.
	"heard": "pseudonyms", "seat": "a pseudonym",
	"into": "a pseudonym, or an answer about a day", "merged_into": "a pseudonym, or the id of a department",
	"from":   "a pseudonym",
	"answer": "a pseudonym, or characters that only a device can find again", "file": "random", "seed": "random, or what people drew with and wrote into their minutes", "constituency": "a code", "body": "one of a list of words", "speaks_for": "codes of constituencies", "of": "codes of constituencies", "constituencies": "codes", "consent": "a code", "region": "a region", "due": "a day or a moment", "taken_on": "a day",
	"code": "the number of a question or an option", "question": "the number of a question",
	"options": "numbers of options", "almost_all": "the number of an option",
	"respondent": "a pseudonym", "respondents": "pseudonyms, or numbers of recipients", "questionnaire": "an id",
	"asked_if": "the number of a question", "any_of": "numbers of options", "organisation": "a pseudonym",
	"delegates": "pseudonyms", "same_as": "a code of package survey2025", "department": "an id",
	"part_of": "an id", "reports_on": "an id", "kappa": "a number", "low": "a number", "high": "a number",
	"token": "the id of a program's token", "evidenced": "a role",
	"paragraph": "an id", "paragraphs": "ids", "after": "an id", "copy_of": "an id", "numbering": "one of ten styles of a list",
	"others": "pseudonyms", "given_back_by": "a pseudonym", "unread_answers": "ids",
	"area": "the code of an area of Italy", "day": "a day",
}

func TestEventsEncryptTypedText(t *testing.T) {
	seen := map[protoreflect.FullName]bool{}
	var walk func(protoreflect.MessageDescriptor)

	walk = func(m protoreflect.MessageDescriptor) {
		if seen[m.FullName()] {
			return
		}

		seen[m.FullName()] = true
		for i := range m.Fields().Len() {
			f := m.Fields().Get(i)
			if f.Kind() == protoreflect.StringKind && !m.IsMapEntry() && unencrypted[f.Name()] == "" {
				t.Errorf("%s would stay unencrypted in the log: make it Sealed if people type it, or list its content here", f.FullName())
			}
			if f.Message() != nil {
				walk(f.Message())
			}
		}
	}

	walk((&eventv1.Commit{}).ProtoReflect().Descriptor())
	if len(seen) < 40 {
		t.Errorf("checked %d messages, want at least 40", len(seen))
	}
}
