package commandv1

import (
	"time"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protoreflect"
)

// NewCommand returns a Command whose oneof is set to body. It panics if body is not one of the command types.
func NewCommand(body proto.Message) *Command {
	cmd := &Command{}
	reflected := cmd.ProtoReflect()
	bodyFields := reflected.Descriptor().Oneofs().ByName("of").Fields()
	for i := range bodyFields.Len() {
		if field := bodyFields.Get(i); field.Message() == body.ProtoReflect().Descriptor() {
			reflected.Set(field, protoreflect.ValueOfMessage(body.ProtoReflect()))
			return cmd
		}
	}

	panic("commandv1: NewCommand got an unknown command type: " + string(body.ProtoReflect().Descriptor().FullName()))
}

// Method returns the number of the field that holds the command's body, or 0 if it has none.
func (x *Command) Method() uint32 {
	reflected := x.ProtoReflect()
	if field := reflected.WhichOneof(reflected.Descriptor().Oneofs().ByName("of")); field != nil {
		return uint32(field.Number())
	}
	return 0
}

// Waited returns how long a ballot waited on its device, or 0.
func (x *Command) Waited() time.Duration { return time.Duration(x.GetWaitedMs()) * time.Millisecond }
