package projector

import (
	"bytes"
	"path/filepath"
	"slices"
	"testing"

	"tavolo/pkg/storage/sqlq"
	peoplev1 "tavolo/proto/tavolo/people/v1"
	"tavolo/services/views/internal/tables"
)

func TestErasureTakesOnlyItsEarlierWordingsAlong(t *testing.T) {
	db, err := tables.Open(filepath.Join(t.TempDir(), "views"), "dsm")
	if err != nil {
		t.Fatal(err)
	}
	defer db.Close()

	keys := func(letters string) [][]byte { return bytes.Split([]byte(letters), nil) }
	letters := func(keys [][]byte) string {
		return string(slices.Sorted(slices.Values(bytes.Join(keys, nil))))
	}

	b := &batch{Projector: &Projector{ToDestroy: &peoplev1.DestroyRequest{}}}
	err = sqlq.Write(t.Context(), db, func(tx sqlq.Conn) error {
		for _, correction := range [][2]string{{"a", "b"}, {"bc", "de"}, {"x", "y"}} {
			if err := b.writeCorrected(tx, keys(correction[0]), keys(correction[1])); err != nil {
				return err
			}
		}
		return b.writeErased(tx, keys("e"))
	})
	if got := letters(b.ToDestroy.Keys); err != nil || got != "abce" {
		t.Errorf("erased keys = %s, %v; want abce", got, err)
	}

	all, err := AllToDestroy(t.Context(), db.Read())
	if erased, replaced := letters(all.GetKeys()), letters(all.GetReplacedKeys()); erased != "abce" || replaced != "x" {
		t.Errorf("after a restart: erased %s, replaced %s, %v; want abce and x", erased, replaced, err)
	}
}
