// Package doctest contains helpers for testing pages: a demo meeting as a fixture, functions that render pages, and
// assertions about their text.
package doctest

import (
	"archive/zip"
	"bytes"
	"embed"
	"flag"
	"io/fs"
	"net/url"
	"os"
	"reflect"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"google.golang.org/protobuf/encoding/protojson"
	"google.golang.org/protobuf/proto"

	"tavolo/pkg/domain/role"
	"tavolo/pkg/formats/doc"
	"tavolo/pkg/text/catalogue"
	apiv1 "tavolo/proto/tavolo/api/v1"
)

var update = flag.Bool("update", false, "rewrite the golden files")

//go:embed testdata/*.json
var responses embed.FS

// loadResponse reads a query response that was recorded for a demo meeting.
func loadResponse[M proto.Message](t *testing.T, name string, response M) M {
	t.Helper()
	data, err := responses.ReadFile("testdata/" + name + ".json")
	if err != nil {
		t.Fatal(err)
	}
	if err := protojson.Unmarshal(data, response); err != nil {
		t.Fatal(err)
	}
	return response
}

// Session returns the demo session.
func Session(t *testing.T) *apiv1.SessionView {
	return loadResponse(t, "session", &apiv1.SessionView{})
}

// Initiative returns the initiative of the demo session.
func Initiative(t *testing.T) *apiv1.InitiativeView {
	return loadResponse(t, "initiative", &apiv1.InitiativeView{})
}

// Roles returns the role, such as decisive or consultative, that each person and group had in each decision of the demo
// session.
func Roles(t *testing.T) []*apiv1.DecisionRoles {
	return loadResponse(t, "roles", &apiv1.ListRolesResponse{}).Decisions
}

// MembersRoles is like Roles for a member, who reads the roles by standing in place of those of sides.
func MembersRoles(t *testing.T) []*apiv1.DecisionRoles {
	decisions := Roles(t)
	for _, decided := range decisions {
		decided.Roles = append(slices.DeleteFunc(decided.Roles, func(j *apiv1.Judgement) bool { return j.Participant == "" }),
			&apiv1.Judgement{Who: role.Voters, Role: "decisive", RoleAtDecision: "decisive", Rule: 13, Reason: "binding_vote"},
			&apiv1.Judgement{Who: role.Advisers, Role: "none", RoleAtDecision: "none", Rule: 4, Reason: "silent"})
	}
	return decisions
}

// HTML renders a page.
func HTML(t *testing.T, lang doc.Locale, page doc.Page) string {
	t.Helper()
	var text strings.Builder
	frame := doc.Frame{Lang: lang, Here: &url.URL{Path: "/here"}, Style: "/assets/app.css"}
	if err := page.Render(&text, frame); err != nil {
		t.Fatal(err)
	}
	return text.String()
}

// Markdown renders a document as Markdown.
func Markdown(t *testing.T, d doc.Document) string {
	t.Helper()
	var b bytes.Buffer
	if err := doc.Markdown(&b, d); err != nil {
		t.Fatal(err)
	}
	return b.String()
}

// Golden compares got with the file testdata/<name> of the calling package. With -update it rewrites the file first.
func Golden(t *testing.T, name, got string) {
	t.Helper()

	name = "testdata/" + name
	if *update {
		if err := os.WriteFile(name, []byte(got), 0o600); err != nil {
			t.Fatal(err)
		}
	}

	want, err := os.ReadFile(name)
	if err != nil {
		t.Fatal(err)
	}
	if diff := cmp.Diff(string(want), got); diff != "" {
		t.Errorf("%s (-want +got; run with -update to rewrite the golden file):\n%s", name, diff)
	}
}

// WantTexts fails the test for each of the texts that page does not contain.
func WantTexts(t testing.TB, label, page string, texts ...string) {
	t.Helper()
	for _, text := range texts {
		if !strings.Contains(page, text) {
			t.Errorf("%s: page does not contain %q:\n%s", label, text, page)
		}
	}
}

// WantNoTexts fails the test for each of the texts that page contains.
func WantNoTexts(t testing.TB, label, page string, texts ...string) {
	t.Helper()
	for _, text := range texts {
		if strings.Contains(page, text) {
			t.Errorf("%s: page contains unwanted text %q:\n%s", label, text, page)
		}
	}
}

// Locales returns all languages.
func Locales() (locales []doc.Locale) {
	for _, lang := range catalogue.Languages() {
		locales = append(locales, doc.Locale(lang))
	}
	return locales
}

// WantUniqueIDs fails the test for each HTML id attribute that occurs more than once in page.
func WantUniqueIDs(t testing.TB, page string) {
	t.Helper()
	seenIDs := map[string]bool{}
	for _, fragment := range strings.Split(page, ` id="`)[1:] {
		id, _, _ := strings.Cut(fragment, `"`)
		if seenIDs[id] {
			t.Errorf("HTML id %q occurs more than once in the page", id)
		}
		seenIDs[id] = true
	}
}

// Want fails the test if got is not deeply equal to want.
func Want[T any](t testing.TB, label string, got, want T) {
	t.Helper()
	if !reflect.DeepEqual(got, want) {
		t.Errorf("%s = %+v, want %+v", label, got, want)
	}
}

// Unzip unpacks a ZIP archive, such as an office document. It returns the contents by file name, and the names in
// archive order.
func Unzip(t testing.TB, file []byte) (contentByName map[string]string, names []string) {
	t.Helper()
	archive, err := zip.NewReader(bytes.NewReader(file), int64(len(file)))
	if err != nil {
		t.Fatal(err)
	}

	contentByName = map[string]string{}
	for _, entry := range archive.File {
		content, err := fs.ReadFile(archive, entry.Name)
		if err != nil {
			t.Fatal(err)
		}
		contentByName[entry.Name] = string(content)
		names = append(names, entry.Name)
	}

	return contentByName, names
}
