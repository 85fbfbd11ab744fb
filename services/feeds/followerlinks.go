package feeds

import (
	"bytes"
	"context"
	"crypto/hmac"
	"encoding/base64"
	"slices"
	"uuid"

	"tavolo/pkg/storage/sqlq"
	feedv1 "tavolo/proto/tavolo/feed/v1"
	"tavolo/services/feeds/internal/summary"
)

const linkMACBytes = 16

// visitLink makes the changes that the holder of a link asks for, and returns the lists of the link's address.
func (f *followers) visitLink(ctx context.Context, request *feedv1.FollowLinkRequest) (*feedv1.FollowLinkResponse, error) {
	response := &feedv1.FollowLinkResponse{}
	id, isValid := f.parseToken(request.Token)
	if !isValid {
		return response, nil
	}

	f.changing.Lock()
	defer f.changing.Unlock()

	var addressHash, listHash []byte
	isKnown, err := f.store.query(ctx, `SELECT address, list FROM follower WHERE id = ?1
		UNION ALL SELECT address, list FROM follower_link WHERE id = ?1`, id).Find(&addressHash, &listHash)
	if err != nil || !isKnown {
		return response, wrap("find link", err)
	}

	rows, err := f.read(ctx, `address = ?`, addressHash)
	if err != nil {
		return nil, err
	}

	if change := planChange(rows, listHash, request); change.exceedsLimit() {
		response.TooManyLists = true
	} else {
		if err := f.apply(ctx, change); err != nil {
			return nil, err
		}
		if rows, err = f.read(ctx, `address = ?`, addressHash); err != nil {
			return nil, err
		}
		response.ConfirmedLists, response.Stopped = uint32(len(change.confirm)), followedLists(change.stop)
	}

	response.Lists = followedLists(rows)
	response.TooManyRequests = len(unconfirmed(rows)) >= maxListsPerAddress
	return response, nil
}

func unconfirmed(rows []followerRow) []followerRow {
	return slices.DeleteFunc(slices.Clone(rows), func(row followerRow) bool { return row.confirmed })
}

func followedLists(rows []followerRow) (lists []*feedv1.FollowedList) {
	for _, row := range rows {
		withoutAddress := &feedv1.Follower{Filter: row.Filter, Frequency: row.Frequency, Language: row.Language}
		lists = append(lists, &feedv1.FollowedList{Id: row.id, Follower: withoutAddress, Confirmed: row.confirmed})
	}
	return lists
}

// listChange is what one visit of a link does to the rows of its address.
type listChange struct {
	stop, confirm []followerRow
	// rowByList has the id of the row that stands for each confirmed list afterwards, by the list's hash.
	rowByList map[string]string
}

func (c listChange) exceedsLimit() bool {
	return len(c.confirm) > 0 && len(c.rowByList) > maxListsPerAddress
}

func planChange(rows []followerRow, listOfLink []byte, request *feedv1.FollowLinkRequest) listChange {
	change := listChange{rowByList: map[string]string{}}
	for _, row := range rows {
		isOfLink := bytes.Equal(row.listHash, listOfLink)
		switch {
		case request.StopAll, request.Stop && isOfLink, slices.Contains(request.StopLists, row.id):
			change.stop = append(change.stop, row)
		case row.confirmed:
			change.rowByList[string(row.listHash)] = row.id
		case request.Confirm && isOfLink, slices.Contains(request.ConfirmLists, row.id):
			change.confirm = append(change.confirm, row)
		}
	}

	for _, row := range change.confirm {
		if change.rowByList[string(row.listHash)] == "" {
			change.rowByList[string(row.listHash)] = row.id
		}
	}

	return change
}

// apply makes the first summary of a new list due. A request for a list that the address already follows only changes
// its frequency and language, so that the list keeps its id and repeats no news.
func (f *followers) apply(ctx context.Context, change listChange) error {
	if len(change.confirm) == 0 {
		return f.delete(ctx, change.stop...)
	}
	defer signal(f.wake)

	now := f.clock()
	err := sqlq.Write(ctx, f.store.db, func(tx sqlq.Conn) error {
		for _, row := range change.confirm {
			id := change.rowByList[string(row.listHash)]
			sealed, err := f.seal(id, row.Follower)
			if err != nil {
				return err
			}

			err = tx.Exec(`UPDATE follower SET follower = ?1, confirmed = ?2,
				due = CASE WHEN confirmed = 0 OR due <= ?2 THEN ?2 ELSE ?3 END WHERE id = ?4`,
				sealed, now.Unix(), summary.NextDue(row.Frequency, now).Unix(), id)
			if err != nil {
				return err
			}
		}
		return tx.Exec(`UPDATE follower_link SET asked = 0 WHERE address = ?`, change.confirm[0].addressHash)
	})
	if err != nil {
		return wrap("confirm follower", err)
	}

	merged := slices.DeleteFunc(slices.Clone(change.confirm), func(row followerRow) bool {
		return change.rowByList[string(row.listHash)] == row.id
	})
	return f.delete(ctx, slices.Concat(change.stop, merged)...)
}

// token returns the secret of a link. It consists of the id and its MAC, so it need not be stored.
func (f *followers) token(id string) string {
	idBytes := uuid.MustParse(id)
	return base64.RawURLEncoding.EncodeToString(append(idBytes[:], f.hash("link", id)[:linkMACBytes]...))
}

func (f *followers) parseToken(token string) (id string, isValid bool) {
	const idBytes = len(uuid.UUID{})
	raw, err := base64.RawURLEncoding.DecodeString(token)
	if err != nil || len(raw) != idBytes+linkMACBytes {
		return "", false
	}

	id = uuid.UUID(raw[:idBytes]).String()
	return id, hmac.Equal([]byte(f.token(id)), []byte(token))
}
