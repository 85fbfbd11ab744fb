package rpc

import (
	"net/http"
	"os"
	"regexp"
	"testing"
)

func TestGuideListsTheCallsThatIgnoreCommandIDs(t *testing.T) {
	t.Parallel()

	guide, err := os.ReadFile("../../../docs/api.md")
	if err != nil {
		t.Fatal(err)
	}
	list := regexp.MustCompile(`\*\*These calls ignore the header:\*\* queries[^.]*`).Find(guide)
	isListed, exists := map[string]bool{}, map[string]bool{}
	for _, name := range regexp.MustCompile("`(\\w+)`").FindAllSubmatch(list, -1) {
		isListed[string(name[1])] = true
	}

	sent := newCommandID()
	for _, method := range allMethods(t) {
		name, service := string(method.Descriptor.Name()), string(method.Descriptor.Parent().Name())
		exists[name], exists[service] = true, true

		used, _ := commandID(method, http.Header{headerCommandID: {sent}})
		if got, want := used != sent, method.ReadOnly() || isListed[name] || isListed[service]; got != want {
			t.Errorf("%s ignores the header: %t, but docs/api.md says %t", method.Procedure, got, want)
		}
	}

	for name := range isListed {
		if !exists[name] {
			t.Errorf("docs/api.md lists %s, which is no method or service", name)
		}
	}
}
