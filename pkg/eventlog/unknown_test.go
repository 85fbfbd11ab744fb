package eventlog

import (
	"fmt"
	"testing"

	"google.golang.org/protobuf/encoding/protowire"
	"google.golang.org/protobuf/reflect/protodesc"
	"google.golang.org/protobuf/reflect/protoreflect"
	"google.golang.org/protobuf/types/descriptorpb"
)

func schemaWithOneField(t *testing.T, number protowire.Number) *messageSchema {
	t.Helper()
	field := &descriptorpb.FieldDescriptorProto{
		Name: new("flag"), Number: new(int32(number)), Type: descriptorpb.FieldDescriptorProto_TYPE_BOOL.Enum(),
	}
	file, err := protodesc.NewFile(&descriptorpb.FileDescriptorProto{
		Name: new("future.proto"), Syntax: new("proto3"),
		MessageType: []*descriptorpb.DescriptorProto{{Name: new("Future"), Field: []*descriptorpb.FieldDescriptorProto{field}}},
	}, nil)
	if err != nil {
		t.Fatal(err)
	}

	return buildMessageSchema(file.Messages().Get(0), map[protoreflect.FullName]*messageSchema{})
}

func TestEventFieldMayHaveAnyNumber(t *testing.T) {
	t.Parallel()
	encode := func(number protowire.Number) []byte {
		return protowire.AppendVarint(protowire.AppendTag(nil, number, protowire.VarintType), 1)
	}

	for _, number := range []protowire.Number{2, maxLowNumber, maxLowNumber + 1, 4096, protowire.MaxValidNumber} {
		t.Run(fmt.Sprint(number), func(t *testing.T) {
			schema := schemaWithOneField(t, number)
			if got := schema.findUnknown(encode(number)); got != "" {
				t.Errorf("the declared field is reported as %q, want no report", got)
			}
			if got, want := schema.findUnknown(encode(number-1)), "an unknown field in Future"; got != want {
				t.Errorf("the field before it is reported as %q, want %q", got, want)
			}
		})
	}
}
