package rpc

import (
	"net/http/httptest"
	"testing"
	"time"

	"google.golang.org/protobuf/reflect/protoreflect"
	"google.golang.org/protobuf/reflect/protoregistry"
	"google.golang.org/protobuf/types/known/timestamppb"
)

func TestEveryTimeInAURLIncludesItsDay(t *testing.T) {
	t.Parallel()

	const lastSecond = "2026-06-30T21:59:59Z"
	want := map[protoreflect.Name]string{
		"from": "2026-06-29T22:00:00Z", "to": "2026-06-30T22:00:00Z", "as_of": lastSecond, "known_at": lastSecond,
	}

	found := 0
	for _, alias := range Aliases {
		method, err := protoregistry.GlobalFiles.FindDescriptorByName(protoreflect.FullName(alias.Method))
		if err != nil {
			t.Fatal(err)
		}
		input := method.(protoreflect.MethodDescriptor).Input()
		requestType, err := protoregistry.GlobalTypes.FindMessageByName(input.FullName())
		if err != nil {
			t.Fatal(err)
		}

		for i := range input.Fields().Len() {
			field := input.Fields().Get(i)
			if field.Message() == nil || field.Message().FullName() != "google.protobuf.Timestamp" {
				continue
			}
			found++

			request := requestType.New()
			if err := parseRequest(httptest.NewRequest("GET", "/?"+field.JSONName()+"=2026-06-30", nil), nil, request); err != nil {
				t.Errorf("%s refuses a day in %s: %v", alias.Path, field.Name(), err)
				continue
			}
			got := request.Get(field).Message().Interface().(*timestamppb.Timestamp).AsTime().Format(time.RFC3339)
			if got != want[field.Name()] {
				t.Errorf("%s reads 2026-06-30 in %s as %s, want %s", alias.Path, field.Name(), got, want[field.Name()])
			}
		}
	}
	if found < len(want) {
		t.Errorf("found %d parameters that take a time, want at least %d", found, len(want))
	}
}
