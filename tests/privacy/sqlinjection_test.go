package privacy

import (
	"strings"
	"testing"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protoreflect"
	"google.golang.org/protobuf/reflect/protoregistry"
	"google.golang.org/protobuf/types/descriptorpb"
	"google.golang.org/protobuf/types/dynamicpb"

	. "tavolo/tests/systemtest"
)

// A quotation mark in any field of any query is a value like others. If it became a part of an SQL statement, the query
// would fail with an internal error.
func TestQueriesTreatInputAsValues(t *testing.T) {
	t.Parallel()

	server, giulia := StartWithExample(t)
	view := giulia.Initiative()
	valid := map[string]string{
		"workspace": DSM, "initiative": Orari, "session": view.Sessions[0].Id, "decision": view.Decisions[0].Id,
		"item": view.Items[0].Id,
	}
	tried := 0

	for _, method := range APIMethods() {
		options, _ := method.Descriptor.Options().(*descriptorpb.MethodOptions)
		if options.GetIdempotencyLevel() != descriptorpb.MethodOptions_NO_SIDE_EFFECTS {
			continue
		}

		for _, request := range quotedRequests(t, method.Descriptor.Input(), valid) {
			tried++
			if code := giulia.Call(request, dynamicpb.NewMessage(method.Descriptor.Output())); strings.HasSuffix(code,
				"/internal") {
				t.Errorf("%s(%v) = %s, want no internal error", method.Procedure, request, code)
			}
		}
	}

	if tried < 100 || strings.Contains(server.Log.String(), "SQL") {
		t.Errorf("%d queries were tried, want at least 100, and no SQL error in the log:\n%s", tried, server.Log)
	}
}

// quotedRequests returns a request for each text field of a message, also of messages in it, with a quotation mark in
// this field and valid ids in the others.
func quotedRequests(t *testing.T, message protoreflect.MessageDescriptor, valid map[string]string) (requests []proto.Message) {
	t.Helper()

	kind, err := protoregistry.GlobalTypes.FindMessageByName(message.FullName())
	if err != nil {
		t.Fatal(err)
	}

	filled := func() protoreflect.Message {
		m := kind.New()
		for i := range message.Fields().Len() {
			f := message.Fields().Get(i)
			if id := valid[string(f.Name())]; id != "" && f.Kind() == protoreflect.StringKind && !f.IsList() {
				m.Set(f, protoreflect.ValueOfString(id))
			}
		}
		return m
	}

	const quoted = `x' OR "x`
	for i := range message.Fields().Len() {
		switch f := message.Fields().Get(i); {
		case f.IsMap():
		case f.Kind() == protoreflect.StringKind:
			m := filled()
			if f.IsList() {
				m.Mutable(f).List().Append(protoreflect.ValueOfString(quoted))
			} else {
				m.Set(f, protoreflect.ValueOfString(quoted))
			}
			requests = append(requests, m.Interface())
		case f.Kind() == protoreflect.MessageKind && !f.IsList() && f.Message().ParentFile().Package() == "tavolo.api.v1":
			for _, inner := range quotedRequests(t, f.Message(), valid) {
				m := filled()
				m.Set(f, protoreflect.ValueOfMessage(inner.ProtoReflect()))
				requests = append(requests, m.Interface())
			}
		}
	}

	return requests
}
