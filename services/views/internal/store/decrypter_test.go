package store

import (
	"context"
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/google/go-cmp/cmp"
	"golang.org/x/sync/semaphore"

	"tavolo/pkg/domain/decider"
	eventv1 "tavolo/proto/tavolo/event/v1"
	peoplev1 "tavolo/proto/tavolo/people/v1"
	"tavolo/services/views/internal/present"
)

func TestOnlyTheDecrypterDecrypts(t *testing.T) {
	t.Parallel()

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

func TestLargeResponsesWaitForRoom(t *testing.T) {
	t.Parallel()

	synctest.Test(t, func(t *testing.T) {
		ws := &Workspace{Reader: &Reader{Store: &Store{largeTexts: semaphore.NewWeighted(maxBytesInProgress)}}}
		withText := func(bytes int) *Decrypter {
			d := ws.Decrypter()
			d.Add(decider.Words{Sealed: &eventv1.Sealed{Ciphertext: make([]byte, bytes)}})
			return d
		}

		release, err := withText(2 * maxBytesInProgress).awaitRoom(t.Context())
		if err != nil {
			t.Fatal(err)
		}
		if _, err := withText(largeResponseBytes).awaitRoom(t.Context()); err != nil {
			t.Errorf("a small response: got %v, want room", err)
		}

		inTransaction := withText(largeResponseBytes + 1)
		inTransaction.ws = &Workspace{Reader: ws.Reader, snapshotSeq: 1}
		if _, err := inTransaction.awaitRoom(t.Context()); err != nil {
			t.Errorf("a response that holds a connection: got %v, want room", err)
		}

		ctx, cancel := context.WithTimeout(t.Context(), time.Second)
		defer cancel()
		err = withText(largeResponseBytes+1).Build(ctx, func(present.Decrypt) {})
		if !errors.Is(err, context.DeadlineExceeded) {
			t.Errorf("a second large response: got %v, want it to wait until its caller has gone", err)
		}

		release()
		if _, err := withText(maxBytesInProgress).awaitRoom(t.Context()); err != nil {
			t.Errorf("after the first response: got %v, want room", err)
		}
	})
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
