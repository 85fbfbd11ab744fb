package gateway_test

import (
	"encoding/json"
	"slices"
	"testing"

	"tavolo/pkg/bus/call/apipath"
	"tavolo/pkg/bus/call/query"
	"tavolo/services/gateway/rpc"
	. "tavolo/tests/gatewaytest"
)

func TestNoChangeAsksViewsThatLag(t *testing.T) {
	t.Parallel()
	server := Start(t)
	callers := [][]string{nil, server.SignIn("member", Member(TakePart, "me"))}
	ids := map[string]string{
		"workspace": "dsm", "initiative": "orari", "session": "orari:s", "item": "orari:i", "decision": "orari:s:d",
		"jointdocument": "orari:t", "questionnaire": "orari:q",
	}

	methods, err := rpc.Methods()
	if err != nil {
		t.Fatal(err)
	}
	mayLag := func(m *rpc.Method) bool { return m.ReadOnly() && m.Procedure != apipath.MinutesServiceExportMinutes }
	for _, method := range slices.DeleteFunc(methods, mayLag) {
		request, fields := map[string]string{}, method.Descriptor.Input().Fields()
		for name, id := range ids {
			if fields.ByTextName(name) != nil {
				request[name] = id
			}
		}
		body, _ := json.Marshal(request)
		for _, headers := range callers {
			server.Post(method.Procedure, string(body), headers...)
		}

		server.Mu.Lock()
		isProgress := func(subject string) bool { return subject == query.Progress.Subject } // asked in the background
		if lagging := slices.DeleteFunc(server.LaggingQueries, isProgress); len(lagging) > 0 {
			t.Errorf("%s sends %q without waiting for the views", method.Procedure, lagging)
		}
		server.LaggingQueries = nil
		server.Mu.Unlock()
	}

	if count := server.QueryCount(); count < 20 {
		t.Errorf("the methods sent %d queries, want at least 20", count)
	}
}
