package publishing

import (
	"database/sql"
	"errors"
	"net/http"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/cmd/tavolo/node"
	"tavolo/pkg/storage/sqlite"
	"tavolo/pkg/testkit/testclock"
	apiv1 "tavolo/proto/tavolo/api/v1"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	. "tavolo/tests/systemtest"
)

const unendedMeeting, unendedItem = Orari + ":open", Orari + ":item"

// programsMeeting is a public group whose meeting the operator's token has opened.
type programsMeeting struct {
	*NodeServer
	voter, feedToken string
}

func openByProgram(t *testing.T) programsMeeting {
	server := StartServer(t, node.Options{Limits: WithoutRateLimits()})
	program := server.Operator()
	MustCallAs[commandv1.Receipt](program, &commandv1.FoundWorkspace{Workspace: DSM, Name: ClearText("DSM")})
	program.SendAll(
		&commandv1.OpenInitiative{Workspace: DSM, Initiative: Orari, Title: ClearText("Orari")},
		&commandv1.SetPublication{Workspace: DSM, Initiative: Orari, Public: true, WithPast: true},
		&commandv1.PrepareSession{Workspace: DSM, Session: unendedMeeting},
		&commandv1.ProposeItem{Workspace: DSM, Item: unendedItem, Title: ClearText("Varie")},
		&commandv1.SetAgenda{Workspace: DSM, Session: unendedMeeting, Items: []string{unendedItem}},
		&commandv1.OpenSession{Workspace: DSM, Session: unendedMeeting},
	)
	return programsMeeting{server, program.AddByName("Ada", "user"), server.Subscribe(`{}`).Token}
}

func (m programsMeeting) openVote(by *Browser, name string, closesAt *timestamppb.Timestamp) (id string) {
	id = unendedMeeting + ":" + name
	by.SendAll(
		&commandv1.PoseDecision{Workspace: DSM, Decision: id, Item: unendedItem, Question: ClearText("zz" + name)},
		&commandv1.OpenVoting{Workspace: DSM, Decision: id, Electors: []*eventv1.Elector{BindingElector(m.voter)}, ClosesAt: closesAt},
	)
	return id
}

func TestProgramsVoteIsPublishedAtItsDeadline(t *testing.T) {
	t.Parallel()
	m := openByProgram(t)
	m.openVote(m.Operator(), "timed", timestamppb.New(testclock.Now().Add(8*time.Second)))

	ExpectTexts(t, "the feed", m.AwaitEntries(m.feedToken, 1)[0], "zztimed")
	m.Browser().ExpectPage("/public/"+DSM, nil, http.StatusOK, "zztimed")
}

func TestOnlyVotesThatWerePublishedReturn(t *testing.T) {
	t.Parallel()
	m := openByProgram(t)
	facilitator := m.Browser()
	facilitator.Enter(m.Operator().Invite(apiv1.Grant_GRANT_FACILITATE).Secret, "Giulia")

	closedAt := map[string]uint64{}
	for _, name := range []string{"struck", "erased", "unpublished", "published"} {
		closing := &commandv1.CloseVoting{Workspace: DSM, Decision: m.openVote(facilitator, name, nil)}
		closedAt[name] = MustCallAs[commandv1.Receipt](facilitator, closing).Sequence
	}
	facilitator.SendAll(&commandv1.StrikeDecision{Workspace: DSM, Decision: unendedMeeting + ":struck", Reason: ClearText("Errore")})
	wordings := &apiv1.ListWordingsRequest{Workspace: DSM, Initiative: Orari, OfSession: unendedMeeting}
	for _, wording := range MustCallAs[apiv1.ListWordingsResponse](m.Operator(), wordings).Wordings {
		if wording.Text == "zzerased" {
			m.Operator().SendAll(&commandv1.ForgetWording{Workspace: DSM, Initiative: Orari, Wordings: wording.Ids, Reason: ClearText("Offende")})
		}
	}
	m.Stop()

	// Version 1.0.0 wrote the same log, and these rows when it published.
	db, err := sqlite.Open(filepath.Join(m.Options.Dir, "feeds", "feeds.db"), sqlite.Options{Durable: true})
	if err != nil {
		t.Fatal(err)
	}
	err = db.Write(t.Context(), func(tx *sql.Tx) error {
		_, err := tx.Exec(`INSERT INTO entry (workspace, seq, released, initiative, area, outcome)
			SELECT ?, column1, column1, ?, 0, 0 FROM (VALUES (?), (?), (?))`,
			DSM, Orari, closedAt["struck"], closedAt["erased"], closedAt["published"])
		return err
	})
	if err := errors.Join(err, db.Close()); err != nil {
		t.Fatal(err)
	}

	for _, start := range []string{"the upgrade", "a rebuild"} {
		m.Start()
		var page string
		Until(t, "the vote is public after "+start, func() bool {
			page, _, _ = m.Browser().Page("/public/"+DSM, nil)
			return strings.Contains(page, "zzpublished")
		})

		entries := m.AllEntries(m.feedToken, 10)
		if len(entries) != 3 || !strings.Contains(entries[2], "zzpublished") {
			t.Errorf("after %s the feed is %q, want its three entries, and the wording in the last", start, entries)
		}
		ExpectHidden(t, start, map[string]string{"page": page}, regexp.MustCompile(`open(:|%3A)(struck|erased|unpublished)`), "published")

		m.Stop()
		if err := os.RemoveAll(filepath.Join(m.Options.Dir, "views")); err != nil {
			t.Fatal(err)
		}
	}
}
