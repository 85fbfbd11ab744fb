package people_test

import (
	"strings"
	"testing"

	"github.com/nats-io/nats.go/micro"

	"tavolo/pkg/bus"
	"tavolo/pkg/bus/call/peoplecall"
	. "tavolo/services/people/internal/peopletest"
)

func TestEveryDeclaredMethodHasAHandler(t *testing.T) {
	t.Parallel()
	s := Start(t)
	operator := OK(s.Bus.Connect(bus.Operator))(t)

	for _, method := range peoplecall.Service.Methods() {
		// Only a handler responds to an undecodable request with this code.
		resp, err := operator.Request(method.Subject, []byte("{}"), bus.RequestTimeout)
		if err != nil {
			t.Errorf("%s: got %v, want a response", method.Subject, err)
			continue
		}
		WantEqual(t, method.Subject, resp.Header.Get(micro.ErrorCodeHeader), "people/request-unreadable")
	}
}

func TestSignInsAreLoggedWithoutNames(t *testing.T) {
	t.Parallel()
	s := Start(t)

	s.JoinFirst()
	WantCode(t, ErrorOf(s.TryEnter(EnterForm{Secret: "wrong", Name: "Anna"})), "account/invitation-unknown")
	s.Stop()

	for _, event := range []string{"event=enter result=done", "event=enter result=account/invitation-unknown"} {
		WantEqual(t, "log lines with "+event, strings.Count(s.Log.String(), event), 1)
	}
	WantLacks(t, "log", s.Log.String(), "Giulia", "Anna")
}
