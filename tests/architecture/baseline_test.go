package architecture

import (
	"regexp"
	"strings"
	"testing"
)

var releaseHeading = regexp.MustCompile(`(?m)^## (\d\S*)`)

// buf guards only what the baseline contains, so a release without a new baseline leaves its additions unguarded.
func TestContractBaselineIsTheNewestRelease(t *testing.T) {
	t.Parallel()

	newest := releaseHeading.FindStringSubmatch(readFile(t, "CHANGELOG.md"))
	if newest == nil {
		t.Fatal("CHANGELOG.md names no version")
	}

	if baseline := strings.TrimSpace(readFile(t, "proto/landed.version")); baseline != newest[1] {
		t.Errorf("the contract's baseline is of version %s, want %s: run task publish-contract", baseline, newest[1])
	}
}
