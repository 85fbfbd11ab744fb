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

func hideAdvice(message protoreflect.Message) {
	adopted := protoreflect.ValueOfString(string(role.AdviceAdopted))
	given := protoreflect.ValueOfString(string(role.AdviceGiven))

	for field, value := range message.Range {
		switch {
		case field.Name() == "reason" && value.Equal(adopted):
			message.Set(field, given)
		case field.Name() == "reasons" && field.IsMap() && value.Map().Has(adopted.MapKey()):
			counts := value.Map()
			sum := counts.Get(adopted.MapKey()).Uint()
			if counts.Has(given.MapKey()) {
				sum += counts.Get(given.MapKey()).Uint()
			}
			counts.Set(given.MapKey(), protoreflect.ValueOfUint32(uint32(sum)))
			counts.Clear(adopted.MapKey())
		}
	}

	for nested := range NestedMessages(message) {
		hideAdvice(nested)
	}
}
