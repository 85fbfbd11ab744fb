package keys_test

import (
	"bytes"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"sync"
	"testing"

	"github.com/nats-io/nats.go/micro"
	"google.golang.org/protobuf/proto"
	"pgregory.net/rapid"

	"tavolo/pkg/bus"
	"tavolo/pkg/bus/call/peoplecall"
	"tavolo/pkg/text/uuids"
	peoplev1 "tavolo/proto/tavolo/people/v1"
	. "tavolo/services/people/internal/peopletest"
)

const (
	commit = "01980000-0000-7000-8000-000000000001"
	anna   = "01980000-0000-7000-8000-00000000000a"
)

var (
	gone          = &peoplev1.OpenedWords{Gone: true}
	undecryptable = &peoplev1.OpenedWords{}
)

func newText(subject, field, text string) *peoplev1.Words {
	return &peoplev1.Words{Subject: subject, Commit: commit, Field: field, Text: text}
}

func annaSays(text string) *peoplev1.Words { return newText(anna, "text", text) }

func readable(text string) *peoplev1.OpenedWords { return &peoplev1.OpenedWords{Text: text} }

func twoThousandTexts() (texts []*peoplev1.Words) {
	for i := range 2_000 {
		texts = append(texts, annaSays(fmt.Sprintf(
			"Intervento %d: vorrei che gli orari del centro si decidessero insieme, anche con le famiglie.", i)))
	}
	return texts
}

func trySeal(s *Server, workspace string, texts ...*peoplev1.Words) ([]*peoplev1.SealedWords, error) {
	resp, err := Call(s, peoplecall.Seal, &peoplev1.SealRequest{Workspace: workspace, Words: texts})

	var sealed []*peoplev1.SealedWords
	for i, text := range resp.Sealed {
		sealed = append(sealed, &peoplev1.SealedWords{Commit: texts[i].Commit, Field: texts[i].Field, Sealed: text})
	}

	return sealed, err
}

func seal(s *Server, texts ...*peoplev1.Words) []*peoplev1.SealedWords {
	s.T.Helper()
	return WantLen(s.T, "sealed texts", OK(trySeal(s, "dsm", texts...))(s.T), len(texts))
}

func tryOpen(s *Server, workspace string, sealed ...*peoplev1.SealedWords) ([]*peoplev1.OpenedWords, error) {
	resp, err := Call(s, peoplecall.Open, &peoplev1.OpenRequest{Workspace: workspace, Words: sealed})
	return resp.Words, err
}

func wantOpened(s *Server, what string, sealed []*peoplev1.SealedWords, want ...*peoplev1.OpenedWords) {
	s.T.Helper()
	WantEqual(s.T, what, OK(tryOpen(s, "dsm", sealed...))(s.T), want)
}

func allReadable(texts []*peoplev1.Words) (opened []*peoplev1.OpenedWords) {
	for _, text := range texts {
		opened = append(opened, readable(text.Text))
	}
	return opened
}

func tryEnrol(s *Server, workspace, initiative string, refs ...string) ([]string, error) {
	resp, err := Call(s, peoplecall.Enrol, &peoplev1.EnrolRequest{Workspace: workspace, Initiative: initiative, Refs: refs})
	return resp.Participants, err
}

func countDistinct(values ...string) int {
	return len(slices.Compact(slices.Sorted(slices.Values(values))))
}

func TestOpenKeepsTheOrderOfTheRequest(t *testing.T) {
	t.Parallel()
	s := Start(t)
	texts := []*peoplev1.Words{
		annaSays("Non me la sento più."), newText("", "title", "Orari del centro"), annaSays("Sì"), annaSays("Sì"),
	}

	sealed := seal(s, texts...)
	var keyIDs []string
	for _, text := range sealed {
		keyIDs = append(keyIDs, string(text.Sealed.KeyId))
	}
	WantEqual(t, "number of keys", countDistinct(keyIDs...), len(texts))

	slices.Reverse(texts)
	slices.Reverse(sealed)
	wantOpened(s, "texts in reverse order", sealed, allReadable(texts)...)
	wantOpened(s, "no texts", seal(s))
}

func TestLargeRequestIsOpenedCompletely(t *testing.T) {
	t.Parallel()
	s, texts := Start(t), twoThousandTexts()
	wantOpened(s, "2,000 texts", seal(s, texts...), allReadable(texts)...)
}

func TestAnyTextOpensAfterARestart(t *testing.T) {
	t.Parallel()
	s := Start(t)
	content := rapid.OneOf(rapid.StringN(1, 80, -1), rapid.Just(strings.Repeat("è", 20_000)))
	anyText := rapid.Custom(func(rt *rapid.T) *peoplev1.Words {
		return newText(rapid.SampledFrom([]string{"", anna}).Draw(rt, "subject"), "text", content.Draw(rt, "text"))
	})

	var texts []*peoplev1.Words
	var sealed []*peoplev1.SealedWords
	rapid.Check(t, func(rt *rapid.T) {
		batch := rapid.SliceOfN(anyText, 1, 5).Draw(rt, "texts")
		texts, sealed = append(texts, batch...), append(sealed, seal(s, batch...)...)
	})
	pseudonyms := s.Enrol("orari", "u1", "u2")

	s.Restart()
	for i, text := range texts {
		wantOpened(s, "text after the restart", sealed[i:i+1], readable(text.Text))
	}
	WantEqual(t, "pseudonyms after the restart", s.Enrol("orari", "u1", "u2"), pseudonyms)
}

// A text that cannot be decrypted does not affect others, does not appear as erased, and is logged as an error.
func TestDamagedTextDoesNotHideOthers(t *testing.T) {
	t.Parallel()
	s := Start(t)
	const text = "Vorrei che restasse tra noi."
	sealed := seal(s, annaSays(text), annaSays("Anch'io."))
	intact, other := sealed[0], sealed[1].Sealed

	wantOpened(s, "intact text", sealed[:1], readable(text))
	WantEqual(t, "log after an intact text", s.Log.String(), "")

	for name, damage := range map[string]func(*peoplev1.SealedWords){
		"changed":              func(w *peoplev1.SealedWords) { w.Sealed.Ciphertext[40] ^= 1 },
		"cut":                  func(w *peoplev1.SealedWords) { w.Sealed.Ciphertext = w.Sealed.Ciphertext[:30] },
		"of another commit":    func(w *peoplev1.SealedWords) { w.Commit = strings.Replace(w.Commit, "1", "2", 1) },
		"of another field":     func(w *peoplev1.SealedWords) { w.Field = "reason" },
		"of another text":      func(w *peoplev1.SealedWords) { w.Sealed.Ciphertext = other.Ciphertext },
		"of a newer form":      func(w *peoplev1.SealedWords) { w.Sealed.Version = 2 },
		"without ciphertext":   func(w *peoplev1.SealedWords) { w.Sealed.Ciphertext = nil },
		"nothing at all":       func(w *peoplev1.SealedWords) { w.Sealed = nil },
		"with a cut key id":    func(w *peoplev1.SealedWords) { w.Sealed.KeyId = w.Sealed.KeyId[:15] },
		"with another's key":   func(w *peoplev1.SealedWords) { w.Sealed.KeyId = other.KeyId },
		"with an empty key id": func(w *peoplev1.SealedWords) { w.Sealed.KeyId = nil },
	} {
		damaged, logged := proto.CloneOf(intact), len(s.Log.String())
		damage(damaged)

		wantOpened(s, name, []*peoplev1.SealedWords{intact, damaged, intact}, readable(text), undecryptable, readable(text))
		WantContains(t, name+": log", s.Log.String()[logged:], "level=ERROR", "texts=1")
	}
}

func TestOtherWorkspaceCannotOpenAText(t *testing.T) {
	t.Parallel()
	s := Start(t)
	opened := OK(tryOpen(s, "dsm-sud", seal(s, annaSays("Vorrei che restasse tra noi."))...))(t)
	WantEqual(t, "text in another workspace", opened[0], undecryptable)
}

func TestUnknownKeyIsGoneOnlyIfErased(t *testing.T) {
	t.Parallel()
	s, other := Start(t), Start(t)
	sealed := seal(s, annaSays("Vorrei che restasse tra noi."), annaSays("Anch'io."))

	Must(other, peoplecall.Destroy, &peoplev1.DestroyRequest{Keys: [][]byte{sealed[1].Sealed.KeyId}})
	wantOpened(other, "texts of another store", sealed, undecryptable, gone)
	WantEqual(t, "log", other.Log.String(), "")
}

func TestRepeatedSealCreatesNewKeys(t *testing.T) {
	t.Parallel()
	s := Start(t)
	sealed := append(seal(s, annaSays("Sì")), seal(s, annaSays("Sì"))...)

	WantDifferent(t, "key of the repetition", string(sealed[1].Sealed.KeyId), string(sealed[0].Sealed.KeyId))
	wantOpened(s, "both texts", sealed, readable("Sì"), readable("Sì"))
}

func TestShortIDKeepsItsPseudonym(t *testing.T) {
	t.Parallel()
	s := Start(t)

	first := s.Enrol("orari", "u1", "u2", "u1")
	WantEqual(t, "u1 twice in a request", first[2], first[0])
	for _, pseudonym := range first {
		if _, ok := uuids.ParseV7(pseudonym); !ok {
			t.Errorf("pseudonym = %q, want a UUIDv7 in lower case", pseudonym)
		}
	}

	second := s.Enrol("orari", "u3", "u1", "u2")
	WantEqual(t, "u1 and u2 in a later request", second[1:], first[:2])

	pseudonyms := slices.Concat(
		second, s.Enrol("accoglienza", "u1"), s.Enrol("orari", "U1", "u1 "), OK(tryEnrol(s, "dsm-sud", "orari", "u1"))(t))
	WantEqual(t, "distinct pseudonyms of different people", countDistinct(pseudonyms...), len(pseudonyms))
}

// Two stores assign different pseudonyms to the same short ids, in another order than that of the ids.
func TestPseudonymRevealsNothingAboutTheShortID(t *testing.T) {
	t.Parallel()
	var refs []string
	for i := range 50 {
		refs = append(refs, fmt.Sprintf("u%02d", i))
	}

	first, second := Start(t).Enrol("orari", refs...), Start(t).Enrol("orari", refs...)
	WantEqual(t, "distinct pseudonyms in two stores", countDistinct(slices.Concat(first, second)...), 2*len(refs))
	// By chance, this fails only once in 50! runs.
	WantEqual(t, "pseudonyms are in the order of the ids", slices.IsSorted(first) || slices.IsSorted(second), false)
}

func TestConcurrentRequestsAgree(t *testing.T) {
	t.Parallel()
	s, refs := Start(t), []string{"u1", "u2", "u3", "u4", "u5"}

	var requests sync.WaitGroup
	results := make([][]string, 20)
	for i := range results {
		requests.Go(func() {
			shift := i % len(refs)
			got, err := tryEnrol(s, "dsm", "orari", slices.Concat(refs[shift:], refs[:shift])...)
			if err != nil {
				t.Errorf("enrol: %v", err)
				return
			}
			results[i] = slices.Concat(got[len(refs)-shift:], got[:len(refs)-shift])
		})

		requests.Go(func() {
			text := "voce " + strconv.Itoa(i)
			sealed, sealErr := trySeal(s, "dsm", annaSays(text))
			opened, openErr := tryOpen(s, "dsm", sealed...)
			if err := errors.Join(sealErr, openErr); err != nil || opened[0].Text != text {
				t.Errorf("seal and open = %v, %v, want %q", opened, err, text)
			}
		})
	}
	requests.Wait()

	for _, pseudonyms := range results {
		WantEqual(t, "pseudonyms of concurrent requests", pseudonyms, results[0])
	}
}

func TestSealRefusalNamesTheInvalidText(t *testing.T) {
	t.Parallel()
	s, good := Start(t), annaSays("Sì")
	sealError := func(texts ...*peoplev1.Words) error { return ErrorOf(trySeal(s, "dsm", texts...)) }

	for _, workspace := range []string{"", strings.Repeat("x", 201)} {
		WantRefusal(t, ErrorOf(trySeal(s, workspace, good, good)), "people/id-malformed", "what", "workspace")
	}
	for field, texts := range map[string][]*peoplev1.Words{
		"commit":  {{Field: "text", Text: "Sì"}, {Commit: "c1", Field: "text", Text: "Sì"}},
		"subject": {newText("u1", "text", "Sì"), newText(strings.ToUpper(anna), "text", "Sì")},
		"field":   {newText(anna, "", "Sì")},
	} {
		for _, text := range texts {
			WantRefusal(t, sealError(good, text), "people/id-malformed", "what", field, "number", "2")
		}
	}
	WantRefusal(t, sealError(good, annaSays("")), "people/text-empty", "number", "2")
	WantRefusal(t, sealError(good, annaSays(strings.Repeat("è", 20_001))),
		"people/text-too-long", "over", "1", "number", "2", "limit", "20000")

	many := slices.Repeat([]*peoplev1.Words{good}, 5_001)
	WantRefusal(t, sealError(many...), "people/too-many-words", "count", "5001", "limit", "5000")
	seal(s, many[:5_000]...)

	// The request fits into a message but the response does not. With slightly fewer texts it does.
	long := slices.Repeat([]*peoplev1.Words{newText("", "text", strings.Repeat("x", 1_620))}, 4_900)
	WantCode(t, sealError(long...), "people/answer-too-large")
	seal(s, long[:4_800]...)
}

func TestInvalidRequestsAreRefused(t *testing.T) {
	t.Parallel()
	s := Start(t)
	const malformed, tooMany = "people/id-malformed", "people/too-many-words"

	WantRefusal(t, ErrorOf(tryOpen(s, "")), malformed, "what", "workspace")
	WantRefusal(t, ErrorOf(tryOpen(s, "dsm", make([]*peoplev1.SealedWords, 5_001)...)),
		tooMany, "count", "5001", "limit", "5000")
	WantRefusal(t, ErrorOf(tryEnrol(s, "", "orari", "u1")), malformed, "what", "workspace")
	WantRefusal(t, ErrorOf(tryEnrol(s, "dsm", "", "u1")), malformed, "what", "initiative")
	WantRefusal(t, ErrorOf(tryEnrol(s, "dsm", "orari", "u1", "")), malformed, "what", "ref", "number", "2")
	WantRefusal(t, ErrorOf(tryEnrol(s, "dsm", "orari", strings.Repeat("x", 201))), malformed, "what", "ref", "number", "1")
	WantRefusal(t, ErrorOf(tryEnrol(s, "dsm", "orari", slices.Repeat([]string{"u1"}, 5_001)...)),
		tooMany, "count", "5001", "limit", "5000")

	req := OK(proto.Marshal(&peoplev1.SealRequest{Workspace: "dsm", Words: []*peoplev1.Words{annaSays("caffe")}}))(t)
	for name, data := range map[string][]byte{
		"invalid UTF-8": bytes.Replace(req, []byte("caffe"), []byte("caff\xe9"), 1),
		"cut":           req[:len(req)-1],
		"JSON":          []byte("{}"),
	} {
		resp := OK(s.Gateway.Request(peoplecall.Seal.Subject, data, bus.RequestTimeout))(t)
		WantEqual(t, name, resp.Header.Get(micro.ErrorCodeHeader), "people/request-unreadable")
	}
}

func BenchmarkSeal2000Words(b *testing.B) {
	s, texts := Start(b), twoThousandTexts()
	for b.Loop() {
		seal(s, texts...)
	}
}

func BenchmarkOpen2000Words(b *testing.B) {
	s := Start(b)
	sealed := seal(s, twoThousandTexts()...)
	for b.Loop() {
		OK(tryOpen(s, "dsm", sealed...))(b)
	}
}

func BenchmarkSealOneWord(b *testing.B) {
	s, text := Start(b), twoThousandTexts()[0]
	for b.Loop() {
		seal(s, text)
	}
}

func TestEnrol_NumbersUnnamedPeopleAfterTheUsedIDs(t *testing.T) {
	t.Parallel()
	s := Start(t)
	s.Enrol("orari", "u1", "t1", "t2", "t3", "t4", "t5", "t7")

	for initiative, want := range map[string][]string{"orari": {"t6", "t8", "t9"}, "accoglienza": {"t1", "t2", "t3"}} {
		resp := OK(Call(s, peoplecall.Enrol, &peoplev1.EnrolRequest{Workspace: "dsm", Initiative: initiative, Unnamed: 3}))(t)
		WantEqual(t, "new short ids in "+initiative, resp.ChosenRefs, want)
	}
}
