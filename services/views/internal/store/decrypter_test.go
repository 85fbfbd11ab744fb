package store

import (
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"google.golang.org/protobuf/proto"

	"tavolo/pkg/decider"
	"tavolo/pkg/decider/decidertest"
	"tavolo/pkg/domain/initiative"
	eventv1 "tavolo/proto/tavolo/event/v1"
	peoplev1 "tavolo/proto/tavolo/people/v1"
)

// Pages, files, feeds and live updates all decrypt words in the same way. So a withdrawn consent takes effect
// everywhere at once.
func TestAConsentThatIsWithdrawnTakesEffectWhereverWordsAreShown(t *testing.T) {
	t.Parallel()

	group := &initiative.State{}
	given := func(facts ...proto.Message) {
		for _, fact := range facts {
			initiative.Evolve(group, decider.Fact{Event: decidertest.At(decidertest.Now, fact)})
		}
	}
	title := decider.Words{Sealed: &eventv1.Sealed{}}
	check := func(what string, decrypter *Decrypter, text decider.Words, want bool) {
		if got := decrypter.isWithheld(text); got != want {
			t.Errorf("%s: got withheld %v, want %v", what, got, want)
		}
	}
	forFiles, forGroup := &Decrypter{group: group}, &Decrypter{group: group, forGroup: true}

	given(&eventv1.InitiativeOpened{}, &eventv1.ParticipantEnrolled{Participant: "u1"},
		&eventv1.ConsentStated{Participant: "u1", Consent: initiative.WordsInMinutes, Given: true})
	check("words with consent", forFiles, title.By("u1"), false)

	given(&eventv1.ConsentStated{Participant: "u1", Consent: initiative.WordsInMinutes})
	check("words after the withdrawal, in files", forFiles, title.By("u1"), true)
	check("words after the withdrawal, for the group", forGroup, title.By("u1"), true)
	check("words without the consents", &Decrypter{}, title.By("u1"), true)

	given(&eventv1.ParticipantEnrolled{Participant: "u2"},
		&eventv1.ConsentStated{Participant: "u2", Consent: initiative.WordsInMinutes, Unasked: true})
	check("words before the question of consent, in files", forFiles, title.By("u2"), true)
	check("words before the question of consent, for the group", forGroup, title.By("u2"), false)
	check("a title, which has no owner", forFiles, title, false)

	err := filepath.WalkDir("../..", func(path string, entry fs.DirEntry, err error) error {
		if err != nil || !strings.HasSuffix(path, ".go") || strings.Contains(path, "test") || entry.Name() == "decrypter.go" {
			return err
		}
		source, err := os.ReadFile(path)
		if strings.Contains(string(source), "peoplecall.Open") {
			t.Errorf("%s decrypts texts itself, want only the Decrypter to do that", path)
		}
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
}

func TestWordsRespectRequestAndResponseLimits(t *testing.T) {
	t.Parallel()

	for _, c := range []struct{ size, texts, want int }{
		{maxRequestBytes / 2, 3, 1}, {2 * maxRequestBytes, 2, 1}, {0, maxRequestTexts + 1, maxRequestTexts},
	} {
		text := &peoplev1.SealedWords{Sealed: &eventv1.Sealed{Ciphertext: make([]byte, c.size)}}
		if got := countFitting(slices.Repeat([]*peoplev1.SealedWords{text}, c.texts)); got != c.want {
			t.Errorf("%d texts of %d bytes: got %d in one request, want %d", c.texts, c.size, got, c.want)
		}
	}

	long, screen, file := strings.Repeat("è", 1000), &Decrypter{maxBytes: 3000}, &Decrypter{}
	got := []string{
		screen.truncate(long), screen.truncate(long), screen.truncate("breve"), file.truncate(long), file.truncate(long),
	}
	if diff := cmp.Diff([]string{long, strings.Repeat("è", truncatedLength) + "…", "breve", long, long}, got); diff != "" {
		t.Errorf("three texts for a screen and two for a file (-want +got):\n%s", diff)
	}
}
