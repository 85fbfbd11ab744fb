package publishing

import (
	"encoding/json"
	"encoding/xml"
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"tavolo/pkg/testkit/testclock"
	commandv1 "tavolo/proto/tavolo/command/v1"
	. "tavolo/tests/systemtest"
)

func TestFeedsDateEntriesByTheirRelease(t *testing.T) {
	t.Parallel()

	server := StartWithRoom(t)
	server.Decide()
	token := server.Subscribe(`{}`).Token
	server.Record(&commandv1.CloseSession{Workspace: server.Room.Workspace, Session: server.Room.Session})
	beforeRelease := testclock.Now().Truncate(time.Millisecond)
	server.Publish(true)

	readDates := func() (dates []time.Time) {
		server.AwaitEntries(token, 3)
		for _, feed := range []struct{ path, token string }{{"/v1/feeds/", token}, {"/public/feed.", ""}} {
			path, token := feed.path, feed.token
			var atom struct {
				Updated   time.Time   `xml:"updated"`
				Published []time.Time `xml:"entry>published"`
			}
			if _, data := server.Get(token, path+"atom"); xml.Unmarshal(data, &atom) != nil || len(atom.Published) == 0 {
				t.Fatalf("%satom = %s, want entries", path, data)
			}
			dates = append(append(dates, atom.Updated), atom.Published...)

			var list struct {
				Items []struct {
					Published time.Time `json:"date_published"`
				}
			}
			if _, data := server.Get(token, path+"json"); json.Unmarshal(data, &list) != nil || len(list.Items) == 0 {
				t.Fatalf("%sjson = %s, want items", path, data)
			}
			for _, item := range list.Items {
				dates = append(dates, item.Published)
			}
		}
		return dates
	}

	dates := readDates()
	for _, date := range dates {
		if date.Before(beforeRelease) {
			t.Errorf("a feed has the date %v, want that of the release after %v", date, beforeRelease)
		}
	}

	server.Stop()
	if err := os.Rename(filepath.Join(server.Options.Dir, "views"), filepath.Join(t.TempDir(), "views")); err != nil {
		t.Fatal(err)
	}
	server.Start()
	server.AwaitViews()
	if diff := cmp.Diff(dates, readDates()); diff != "" {
		t.Errorf("dates after a rebuild (-want +got):\n%s", diff)
	}
}
