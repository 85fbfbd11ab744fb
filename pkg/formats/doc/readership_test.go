package doc

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	apiv1 "tavolo/proto/tavolo/api/v1"
)

func TestLineAdmitsThatConsentsAreWithheld(t *testing.T) {
	t.Parallel()

	readers := Readership(func() *apiv1.ReadersView { return &apiv1.ReadersView{AnswersWithheld: true} })
	const want = "with your name. If you said no to your name or your words, your no still holds."
	if got := readers.Line("en", "page/who-reads-dispute"); !strings.HasSuffix(got, want) {
		t.Errorf("got %q, want it to end in %q", got, want)
	}
}

func TestTitleInNameEndsNoSentence(t *testing.T) {
	t.Parallel()

	readers := Readership(func() *apiv1.ReadersView { return &apiv1.ReadersView{Facilitators: []string{"Dott. Neri"}} })
	const want = "Neri), read your answer, with your name."
	if got := Private(readers.Line("en", "page/who-reads-side")).Lead; !strings.HasSuffix(got, want) {
		t.Errorf("got %q, want it to end in %q", got, want)
	}
}

// The client's texts refer to those of the pages, which tests/privacy compares with what readers get.
func TestClientFollowsTheSameConsents(t *testing.T) {
	t.Parallel()

	files, err := filepath.Glob("../../../web/client/src/*/*.tsx")
	if len(files) == 0 {
		t.Fatalf("found no file of the client: %v", err)
	}
	for _, file := range files {
		source, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}

		says := func(key string) bool {
			return strings.Contains(string(source), strings.Replace(key, "page/", `"web/`, 1)+`"`)
		}
		for line, unquoted := range unquotedLines {
			if says(line) && !says(unquoted) {
				t.Errorf("%s has %s, want also %s", file, line, unquoted)
			}
		}
	}
}
