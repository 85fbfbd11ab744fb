package feeds

import (
	"slices"
	"testing"

	"tavolo/pkg/bus"
	"tavolo/pkg/bus/call/feedcall"
)

func TestEveryDeclaredMethodHasAHandler(t *testing.T) {
	endpoints := (&Service{}).endpoints()
	for _, method := range feedcall.Service.Methods() {
		if !slices.ContainsFunc(endpoints, func(e bus.Endpoint) bool { return e.Method.Subject == method.Subject }) {
			t.Errorf("%s has no handler, want one", method.Subject)
		}
	}
}
