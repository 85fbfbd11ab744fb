package aggregate_test

import (
	"errors"
	"slices"
	"strings"
	"testing"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protoreflect"
	"google.golang.org/protobuf/reflect/protoregistry"

	"tavolo/pkg/domain/decider"
	"tavolo/pkg/domain/decider/decidertest"
	_ "tavolo/proto/tavolo/api/v1" // registers the services of the API
	"tavolo/services/gateway/apiinput"
)

// optionalFields can be left out. The command then means something else, which the tour's record happens to refuse.
var optionalFields = []string{
	"AnswerConfirmation.confirmed", "CastBallots.ballots[0].selection", "CorrectAttendance.absent", "OpenVoting.blind",
	"OpenVoting.electors[0].present", "OpenVoting.electors[0].standing", "RecordMemberRequest.replace", "TakeNotes.moveFrom",
}

var filledByGateway = []string{
	"AnswerAgreement.answer", "AskDates.link", "OpenQuestionnaire.link", "RecordVisit.by", "RecordVisit.evaluator",
	"WithdrawVisit.by",
}

// The tour has every command of the contract, so each field is left out of a command that would be accepted.
func TestRefusalNamesTheFieldThatWasLeftOut(t *testing.T) {
	t.Parallel()

	ledger, isInAPI, refused := newTestLedger(), requestsOfAPI(), 0
	for _, step := range tour {
		cmd := proto.CloneOf(decidertest.Command(step))
		envelope := cmd.ProtoReflect()
		body := envelope.Get(envelope.WhichOneof(envelope.Descriptor().Oneofs().ByName("of"))).Message()

		leaveOutEach(body, "", func(path string) {
			name := string(body.Descriptor().Name()) + "." + path
			_, _, err := ledger.decide(cmd)
			isExempt := slices.Contains(optionalFields, name) || slices.Contains(filledByGateway, name)
			if err == nil || isExempt || !isInAPI[body.Descriptor().FullName()] {
				return
			}

			refused++
			fault, isNamed := errors.AsType[*apiinput.Fault](apiinput.Explain(body.Interface(), err))
			if !isNamed || !strings.HasPrefix(path, fault.Field) {
				t.Errorf("without %s: %s does not name it; add a row to services/gateway/apiinput/codes.go", name, decider.CodeOf(err))
			}
		})
		ledger.accept(t, step)
	}

	if refused < 2*len(tour) {
		t.Errorf("%d omissions were refused, want at least %d", refused, 2*len(tour))
	}
}

func requestsOfAPI() map[protoreflect.FullName]bool {
	requests := map[protoreflect.FullName]bool{}
	protoregistry.GlobalFiles.RangeFilesByPackage("tavolo.api.v1", func(file protoreflect.FileDescriptor) bool {
		for i := range file.Services().Len() {
			methods := file.Services().Get(i).Methods()
			for j := range methods.Len() {
				requests[methods.Get(j).Input().FullName()] = true
			}
		}
		return true
	})
	return requests
}

// leaveOutEach calls try while one field is missing, also within objects and the first element of lists.
func leaveOutEach(message protoreflect.Message, prefix string, try func(path string)) {
	fields := message.Descriptor().Fields()
	for i := range fields.Len() {
		field := fields.Get(i)
		if !message.Has(field) {
			continue
		}

		whole, path := proto.Clone(message.Interface()).ProtoReflect(), prefix+field.JSONName()
		message.Clear(field)
		try(path)
		message.Set(field, whole.Get(field))

		switch {
		case field.IsMap(), apiinput.FormOfValue(field).Name != "object", field.Message().Name() == "Command":
		case field.IsList():
			leaveOutEach(message.Get(field).List().Get(0).Message(), path+"[0].", try)
		default:
			leaveOutEach(message.Get(field).Message(), path+".", try)
		}
	}
}
