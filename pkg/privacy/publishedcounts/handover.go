package publishedcounts

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"slices"

	"github.com/nats-io/nats.go"

	"tavolo/pkg/bus"
	"tavolo/pkg/bus/call/peoplecall"
	"tavolo/pkg/storage/sqlq"
	peoplev1 "tavolo/proto/tavolo/people/v1"
)

// releasesPerRequest keeps a request far below the limit of a NATS message.
const releasesPerRequest = 1000

// HandOver gives the list at path to the people service, and then deletes the file. It does nothing if there is none,
// and can be repeated after an error. Version 1 kept the list in the gateway's folder.
func HandOver(ctx context.Context, nc *nats.Conn, path string) error {
	if _, err := os.Stat(path); errors.Is(err, fs.ErrNotExist) {
		return nil
	}

	all, err := readList(ctx, path)
	if err != nil {
		return err
	}

	for batch := range slices.Chunk(all, releasesPerRequest) {
		if _, err := bus.Call(ctx, nc, peoplecall.AdoptReleases, &peoplev1.AdoptReleasesRequest{Releases: batch}); err != nil {
			return fmt.Errorf("hand published statistics over to the people service: %w", err)
		}
	}
	return os.Remove(path)
}

// Merge adds the entries of the list at source to the list at target. It does nothing if the source is missing or an
// empty file. To open that file would make it a valid list, and so hide its loss from the next start.
func Merge(ctx context.Context, source, target string) error {
	if info, err := os.Stat(source); errors.Is(err, fs.ErrNotExist) || err == nil && info.Size() == 0 {
		return nil
	}

	all, err := readList(ctx, source)
	if err != nil {
		return err
	}
	store, err := Open(target)
	if err != nil {
		return err
	}

	_, err = store.Adopt(ctx, &peoplev1.AdoptReleasesRequest{Releases: all})
	return errors.Join(err, store.Close())
}

func readList(ctx context.Context, path string) ([]*peoplev1.StoredRelease, error) {
	store, err := Open(path)
	if err != nil {
		return nil, err
	}

	query := sqlq.Read(ctx, store.db).Query(`SELECT name, cells FROM release`)
	all, err := query.Messages(func(row *sql.Rows, stored *peoplev1.StoredRelease) error {
		return row.Scan(&stored.Name, &stored.Cells)
	})
	if err = errors.Join(err, store.Close()); err != nil {
		return nil, fmt.Errorf("read published statistics: %w", err)
	}
	return all, nil
}

// Adopt adds the entries of another list.
func (s *Store) Adopt(ctx context.Context, req *peoplev1.AdoptReleasesRequest) (*peoplev1.ReleaseResponse, error) {
	return &peoplev1.ReleaseResponse{}, sqlq.Write(ctx, s.db, func(tx sqlq.Conn) error {
		for _, stored := range req.Releases {
			if err := tx.Exec(insertRelease, stored.Name, stored.Cells); err != nil {
				return fmt.Errorf("store published statistics: %w", err)
			}
		}
		return nil
	})
}
