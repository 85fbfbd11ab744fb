package erasurelist

import (
	"bytes"
	"regexp"
	"slices"
	"testing"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protoreflect"
	"google.golang.org/protobuf/reflect/protoregistry"

	_ "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// fill gives a message the destroyed key "old", and each of its texts the key "new".
func fill(message protoreflect.Message) {
	fields := message.Descriptor().Fields()
	for i := range fields.Len() {
		switch field := fields.Get(i); {
		case field.IsMap():
		case field.Kind() == protoreflect.BytesKind && field.IsList():
			message.Mutable(field).List().Append(protoreflect.ValueOfBytes([]byte("old")))
		case field.Kind() == protoreflect.BytesKind:
			message.Set(field, protoreflect.ValueOfBytes([]byte("new")))
		case field.Message() != nil && field.IsList():
			fill(message.Mutable(field).List().AppendMutable().Message())
		case field.Message() != nil:
			fill(message.Mutable(field).Message())
		}
	}
}

// An event that destroys keys is an erasure unless Corrections has it, so a new one needs a decision only if it also
// has a new text.
func TestEveryEventThatDestroysKeysIsClassified(t *testing.T) {
	clerk := &eventv1.Actor{Capacity: eventv1.Capacity_CAPACITY_CLERK}
	corrections := 0
	facts := (&eventv1.Event{}).ProtoReflect().Descriptor().Oneofs().ByName("fact").Fields()
	for i := range facts.Len() {
		fields := facts.Get(i).Message().Fields()
		if fields.ByName("destroyed_keys") == nil {
			continue
		}

		event := &eventv1.Event{}
		fact := event.ProtoReflect().Mutable(facts.Get(i)).Message()
		if len(Successors(nil, event)) > 0 {
			t.Errorf("%s without a new text counts as a correction, want an erasure", event.Name())
		}

		fill(fact)
		if len(event.DestroyedKeys()) == 0 {
			t.Errorf("Event.DestroyedKeys ignores %s", event.Name())
		}

		if reason := fields.ByName("reason"); reason != nil {
			fact.Clear(reason)
		}
		encoded, _ := proto.Marshal(event)
		hasNewText := bytes.Contains(encoded, []byte("new"))
		isCorrection := len(Successors(nil, event)) > 0
		if hasNewText != isCorrection {
			t.Errorf("%s: has a new text %v, is in Corrections %v; want both or neither", event.Name(), hasNewText, isCorrection)
		}
		if len(Successors(clerk, event)) > 0 {
			t.Errorf("%s of the clerk counts as a correction, want an erasure", event.Name())
		}
		if isCorrection {
			corrections++
		}
	}

	if corrections != len(Corrections) {
		t.Errorf("%d events correct a text, but Corrections has %d", corrections, len(Corrections))
	}
}

// endingVerbs begin the names of the methods that may take something away.
var endingVerbs = regexp.MustCompile(`^(AskToBeForgotten|Block|Cancel|Delete|Drop|End|Erase|Forget|Hide|Leave|Remove|` +
	`Revoke|SignOut|Stay|Stop|TakeBack|Unlink|Unsubscribe|Withdraw)`)

func TestEveryMethodThatTakesAwayIsListed(t *testing.T) {
	listedAs := map[protoreflect.Name]Kind{
		"AskToBeForgotten": Request, "ForgetPerson": Request, "Stay": Request, "CancelErasure": Request,
		"SignOut": SignIn, "StopNews": Channel,
		"RevokeInvitation": Invitation, "WithdrawRight": Right, "EndMembership": Right, "WithdrawToken": Token,
		"RemovePasskey": Passkey, "RemoveLogin": Login, "RevokeSubscription": Subscription, "EndWebhook": Webhook,
		"WithdrawDocument": File, "ForgetDocument": File, "RevokeLetterLink": AnswerLink, "TakeBackLetter": AnswerLink,
	}
	listedByKeys := []protoreflect.Name{
		"DeleteAnswerText", "ForgetAnswers", "ForgetWording", "ForgetNotes", "TakeBackDatesAnswer", "EndDates",
		"WithdrawContribution", "ForgetContribution", "TakeBackOutcome",
	}
	// These are steps of a group's work. They erase nothing, and a restore loses them like any other step.
	steps := []protoreflect.Name{
		"CancelQuestionnaire", "CancelVoting", "EndInitiative", "EndTask", "EndWriting", "HideContribution", "HideDocument",
		"RemoveAttachment", "RemovePassage", "TakeBackOpening", "TakeBackProxy", "WithdrawDispute", "WithdrawItem",
		"WithdrawVisit", "TakeBackStep",
	}

	found := 0
	protoregistry.GlobalFiles.RangeFilesByPackage("tavolo.api.v1", func(file protoreflect.FileDescriptor) bool {
		for i := range file.Services().Len() {
			methods := file.Services().Get(i).Methods()
			for j := range methods.Len() {
				name := methods.Get(j).Name()
				if IDCounts[listedAs[name]] > 0 || slices.Contains(listedByKeys, name) || slices.Contains(steps, name) {
					found++
				} else if endingVerbs.MatchString(string(name)) {
					t.Errorf("%s may take something away: list it as an erasure, or name it here as a step", name)
				}
			}
		}
		return true
	})

	if want := len(listedAs) + len(listedByKeys) + len(steps); found != want {
		t.Errorf("the contract has %d of the %d methods that this test names", found, want)
	}
}
