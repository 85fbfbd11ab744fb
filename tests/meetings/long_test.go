package meetings

import (
	"fmt"
	"net/http"
	"slices"
	"strings"
	"testing"

	"google.golang.org/protobuf/proto"

	"tavolo/cmd/tavolo/node"
	"tavolo/pkg/testkit/testrace"
	apiv1 "tavolo/proto/tavolo/api/v1"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	. "tavolo/tests/systemtest"
)

// One participant writes very long texts in a session. All others can continue, and no text is lost.

// longestText is the longest text that a participant may write: twenty thousand characters, here of three bytes each.
var longestText = strings.Repeat("€", 20_000)

const (
	longSession     = Orari + ":lunga"
	longTexts       = 150 // nine megabytes, more than the largest message between services
	textsPerItem    = 50  // three megabytes, which one item can hold
	textsPerRequest = 10  // texts in one request, which may have a megabyte
)

var longItems = []string{Orari + ":primo", Orari + ":secondo", Orari + ":terzo"}

func TestLongSessionCanBeReadAndFollowed(t *testing.T) {
	t.Parallel()
	testrace.Skip(t)

	_, giulia := StartWithExample(t)
	me := MustCallAs[apiv1.MeView](giulia, &apiv1.BecomeParticipantRequest{
		Workspace: DSM, Initiative: Orari, Constituency: "user",
	})
	seat := ""
	for _, m := range me.Memberships {
		if m.Initiative == Orari {
			seat = m.Participant
		}
	}

	ExpectView(t, giulia, "her seat", func(v *apiv1.InitiativeView) bool {
		return FindParticipant(v,
			seat).Participant == seat
	})

	tell := func(command proto.Message) uint64 {
		t.Helper()
		return MustCallAs[commandv1.Receipt](giulia, command).Sequence
	}

	for _, item := range longItems {
		tell(&commandv1.ProposeItem{Workspace: DSM, Item: item, Title: ClearText("Lungo"), ProposedBy: seat})
		tell(&commandv1.AdmitItem{Workspace: DSM, Item: item, Reason: ClearText("Sì")})
	}
	tell(&commandv1.PrepareSession{
		Workspace: DSM, Session: longSession, Title: ClearText("Lunga"), Kind: eventv1.SessionKind_SESSION_KIND_MEETING,
	})
	tell(&commandv1.SetAgenda{Workspace: DSM, Session: longSession, Items: longItems})
	tell(&commandv1.OpenSession{Workspace: DSM, Session: longSession})
	tell(&commandv1.SeatParticipants{
		Workspace: DSM, Session: longSession, Seats: []*eventv1.ParticipantSeated{{Participant: seat}},
	})

	contribute := func(item string, texts ...string) uint64 {
		t.Helper()
		record := &commandv1.RecordContributions{Workspace: DSM, Item: item, Session: longSession}
		for _, text := range texts {
			record.Contributions = append(record.Contributions, &commandv1.Contribution{
				By: seat, Kind: eventv1.ContributionKind_CONTRIBUTION_KIND_STATEMENT, Text: ClearText(text),
			})
		}
		return tell(record)
	}

	screen := WatchTopic(t, giulia, "session:"+longSession)
	screen.Until("snapshot", longSession)
	var last uint64
	for n := 0; n < longTexts; {
		var texts []string
		for range textsPerRequest {
			n++
			texts = append(texts, fmt.Sprintf("%03d %s", n, longestText[:len(longestText)-3*4]))
		}
		last = contribute(longItems[(n-1)/textsPerItem], texts...)
		if raw := screen.Until("patch", fmt.Sprintf("%03d €", n)); len(raw) > 1<<20 {
			t.Fatalf("after %d texts a patch has %d bytes, want at most 1 MiB", n, len(raw))
		}
	}

	view := MustCallAs[apiv1.SessionView](giulia, &apiv1.GetSessionRequest{
		Workspace: DSM, Session: longSession, AtLeastSequence: last,
	})
	contributions := slices.Concat(view.Items[0].Contributions, view.Items[1].Contributions, view.Items[2].Contributions)
	if len(contributions) != longTexts {
		t.Fatalf("%d contributions are shown, want %d", len(contributions), longTexts)
	}

	for i, c := range contributions {
		if latest := i >= longTexts-4; c.TextLeftOut == latest || (c.Text != "") != latest {
			t.Fatalf("number %d of %d: left out %v, %d bytes of text; want text in the last four only", c.Number, longTexts,
				c.TextLeftOut, len(c.Text))
		}
	}

	contribute(longItems[2], "Basta così")
	screen.Until("patch", "Basta così")
	WatchTopic(t, giulia, "session:"+longSession).Until("snapshot", "Basta così")

	single := MustCallAs[apiv1.ListContributionsResponse](giulia, &apiv1.ListContributionsRequest{
		Workspace: DSM, Item: longItems[0], Session: longSession, From: 7, Most: 1,
	})
	if len(single.Contributions) != 1 || single.Next != 8 || !strings.HasPrefix(single.Contributions[0].Text, "007 €") ||
		len(single.Contributions[0].Text) < 59_000 {
		t.Errorf("number 7 alone: %d contributions, next %d; want its whole text, and next 8", len(single.Contributions),
			single.Next)
	}

	for _, path := range []string{
		"/w/" + DSM + "/s/" + longSession + "/minutes",
		"/v1/workspaces/" + DSM + "/sessions/" + longSession + "/minutes.md",
	} {
		body, _, status := giulia.Page(path, nil)
		if status != http.StatusOK || len(body) < longTexts*59_000 {
			t.Fatalf("%s has status %d and %d bytes, want 200 and every text in full: %.500s", path, status, len(body), body)
		}
		ExpectTexts(t, path, body, "001 €", "Basta così")
	}
}

func TestFileWithThousandsOfTextsImports(t *testing.T) {
	t.Parallel()
	testrace.Skip(t)
	const items, textsOfItem = 26, 200

	file := []byte(`format: tavolo-minutes/1
department: {id: lungo, name: DSM}
initiative: {id: g, title: Comitato}
session: {id: s, opened_at: 2025-03-05, closed_at: 2025-03-05}
participants: [{id: u1, constituency: user}]
items:
`)
	for item := range items {
		file = fmt.Appendf(file, "  - id: i%d\n    title: Punto\n    contributions:\n", item)
		for text := range textsOfItem {
			file = fmt.Appendf(file, "      - {by: u1, kind: statement, text: Intervento %d.%d}\n", item, text)
		}
	}

	server := StartServer(t, node.Options{})
	server.ImportMinutes(file)
	exported := MustCallAs[apiv1.ExportMinutesResponse](server.Operator(), &apiv1.ExportMinutesRequest{Workspace: "lungo", Session: "g:s"})
	if got := strings.Count(string(exported.File), "Intervento "); got != items*textsOfItem {
		t.Errorf("the export has %d texts, want %d", got, items*textsOfItem)
	}
}
