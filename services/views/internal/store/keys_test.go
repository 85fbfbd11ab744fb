package store

import (
	"context"
	"errors"
	"testing"

	"github.com/google/go-cmp/cmp"

	peoplev1 "tavolo/proto/tavolo/people/v1"
)

func TestPendingKeys_HoldUpNoCommitDuringARequest(t *testing.T) {
	t.Parallel()

	pending := pendingKeys{turn: make(chan struct{}, 1)}
	erase := func(id string) { pending.add(&peoplev1.DestroyRequest{Keys: [][]byte{[]byte(id)}}) }
	isName := func(id []byte) bool { return string(id) == "name" }
	var sent []string
	confirm := func(req *peoplev1.DestroyRequest) error {
		for _, id := range req.Keys {
			sent = append(sent, string(id))
		}
		return nil
	}

	erase("first")
	erase("name")
	expired, cancel := context.WithCancel(t.Context())
	cancel()
	errBusy := errors.New("busy")
	err := pending.flush(t.Context(), isName, func(*peoplev1.DestroyRequest) error {
		erase("second")
		return errors.Join(errBusy, pending.flush(expired, isName, confirm))
	})
	if !errors.Is(err, errBusy) {
		t.Errorf("flush = %v, want %v", err, errBusy)
	}

	isNone := func([]byte) bool { return false }
	if err := errors.Join(pending.flush(t.Context(), isName, confirm), pending.flush(t.Context(), isNone, confirm)); err != nil {
		t.Fatal(err)
	}
	if d := cmp.Diff([]string{"first", "second", "name"}, sent); d != "" {
		t.Errorf("confirmed keys (-want +got):\n%s", d)
	}
}
