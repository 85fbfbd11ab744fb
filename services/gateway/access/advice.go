package access

import (
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protoreflect"

	"tavolo/pkg/domain/role"
)

// HideAdvice turns the reason "advice adopted" into "advice given" wherever an evaluator's response has it. With the
// outcome, it would tell the advice of a person, and of a side's only adviser. It must run before reasons are put into
// words.
func (r Reader) HideAdvice(response proto.Message) {
	if r.IsEvaluator {
		hideAdvice(response.ProtoReflect())
	}
}

var withReasons = &typeSearch{isWanted: func(message protoreflect.MessageDescriptor) bool {
	return message.Fields().ByName("reason") != nil || message.Fields().ByName("reasons") != nil
}}

func hideAdvice(message protoreflect.Message) {
	adopted := protoreflect.ValueOfString(string(role.AdviceAdopted))
	given := protoreflect.ValueOfString(string(role.AdviceGiven))
	fields := message.Descriptor().Fields()

	if field := fields.ByName("reason"); field != nil && message.Get(field).Equal(adopted) {
		message.Set(field, given)
	}

	if field := fields.ByName("reasons"); field != nil && field.IsMap() && message.Get(field).Map().Has(adopted.MapKey()) {
		counts := message.Mutable(field).Map()
		sum := counts.Get(adopted.MapKey()).Uint()
		if counts.Has(given.MapKey()) {
			sum += counts.Get(given.MapKey()).Uint()
		}
		counts.Set(given.MapKey(), protoreflect.ValueOfUint32(uint32(sum)))
		counts.Clear(adopted.MapKey())
	}

	for nested := range withReasons.nested(message) {
		hideAdvice(nested)
	}
}
