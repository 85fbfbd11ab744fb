package apidoc_test

import "testing"

// These are the published addresses, so they are written out.
func TestAsyncAPIKeepsPublishedAddresses(t *testing.T) {
	doc := asyncAPI(t)
	addresses := map[string]bool{}
	for _, c := range doc["channels"].(map[string]any) {
		addresses[c.(map[string]any)["address"].(string)] = true
	}

	for _, want := range []string{
		"/v1/live", "/events", "/live", "{url}", "cmd.{workspace}", "changed.{workspace}.{initiative}",
		"people.seal", "people.open", "people.enrol",
		"query.list_roles", "query.why", "query.power", "query.summarise_roles", "query.list_workspaces",
		"query.get_initiative", "query.get_session", "query.get_decision", "query.export_minutes",
	} {
		if !addresses[want] {
			t.Errorf("the document lacks the channel %s", want)
		}
	}
}
