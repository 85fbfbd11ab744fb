package architecture

import (
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
)

const manualIndex = "docs/README.md"

var (
	// linkTarget has the file that a link leads to, without the section.
	linkTarget = regexp.MustCompile(`\]\(([^)#]*)[^)]*\)`)
	// earlierVersion matches a version of Tavolo by its number or in words.
	earlierVersion = regexp.MustCompile(
		`(?i)(^|[^\d.])(0\.1\.0-dev|1\.[01]\.0)\b|\b(earlier|older|previous)\s+(releases?|versions?)\b|version[ei]\s+precedent[ei]`)
)

// proseOf leaves out the blocks of code and the addresses on the web.
func proseOf(t *testing.T, path string) string {
	return webAddress.ReplaceAllString(codeBlock.ReplaceAllString(readFile(t, path), ""), "")
}

func linkedDocuments(t *testing.T, path string) (linked []string) {
	for _, link := range linkTarget.FindAllStringSubmatch(proseOf(t, path), -1) {
		if filepath.Ext(link[1]) == ".md" {
			linked = append(linked, filepath.Join(filepath.Dir(path), link[1]))
		}
	}
	return linked
}

func TestReferencesToDocumentsAreLinks(t *testing.T) {
	for _, path := range projectFiles(t, ".md") {
		for _, name := range document.FindAllString(linkTarget.ReplaceAllString(proseOf(t, path), "]"), -1) {
			if !generated.MatchString(name) {
				t.Errorf("%s names %s, want a link with words as its text", path, name)
			}
		}
	}
}

func TestIndexLeadsToEveryDocument(t *testing.T) {
	listed := append(linkedDocuments(t, manualIndex), manualIndex, "README.md", "README.it.md")
	var oneLinkFurther []string
	for _, path := range listed {
		oneLinkFurther = append(oneLinkFurther, linkedDocuments(t, path)...)
	}

	for _, path := range projectFiles(t, ".md") {
		switch {
		case slices.Contains(listed, path):
		case strings.HasPrefix(path, "docs/"):
			t.Errorf("%s is not in %s", path, manualIndex)
		case !slices.Contains(oneLinkFurther, path):
			t.Errorf("no page of %s links to %s", manualIndex, path)
		}
	}
}

func TestOnlyUpgradingAndCompatibilityNameEarlierVersions(t *testing.T) {
	for _, path := range manual(t) {
		found := earlierVersion.FindAllString(proseOf(t, path), -1)
		want := strings.HasPrefix(path, "docs/upgrading.") || path == "docs/compatibility.md"
		if len(found) > 0 != want {
			t.Errorf("%s speaks of the versions %q, want them in upgrading.md and compatibility.md only", path, found)
		}
	}
}
