package privacy

import (
	"net/http"
	"net/url"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"google.golang.org/protobuf/types/known/timestamppb"

	apiv1 "tavolo/proto/tavolo/api/v1"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	. "tavolo/tests/systemtest"
)

// The notices of the exchange test. A server sends none during the meeting, and all in one message when it starts again.

// notifiedReader is the reader who asked for notices by e-mail.
const notifiedReader = "stand-in and companion"

// askForNotices confirms an address of a member. It then waits for the reminder of a meeting, because only what happens
// after the first message counts as news.
func (srv *probedMeeting) askForNotices(member *Browser, in Inbox) {
	srv.T.Helper()

	srv.Record(&commandv1.PrepareSession{
		Workspace: exchangeWorkspace, Session: exchangeGroup + ":domani", Kind: eventv1.SessionKind_SESSION_KIND_MEETING,
		Title: ClearText("Domani"), StartsAt: timestamppb.New(srv.Options.Clock().Add(20 * time.Hour)),
	})
	MustCallAs[apiv1.NewsView](member, &apiv1.AskForNewsRequest{Mail: "bruno@example.org", Language: "en"})

	link := regexp.MustCompile(`/news/\S+`).FindString(in.Next(srv.T))
	MustSend(srv.T, member.Client, http.MethodPost, srv.URL+link, url.Values{"do": {"news-confirm"}}.Encode(),
		"Origin", srv.URL, "Content-Type", "application/x-www-form-urlencoded")
	in.Next(srv.T)
}

// notices starts the server again with e-mail, after the pause between two messages, and returns the message.
func (srv *exchangeServer) notices() string {
	srv.T.Helper()

	later := srv.Options.Clock().Add(7 * time.Hour)
	in, mailServer := OpenInbox(srv.T)

	srv.Stop()
	srv.Options.Mail, srv.Options.Clock = mailServer, func() time.Time { return later }
	srv.Start()

	return in.Next(srv.T)
}

func expectSameNotices(t *testing.T, readers []string, first, second *exchangeServer) {
	t.Helper()

	if !slices.Contains(readers, notifiedReader) {
		return
	}

	want, got := first.notices(), second.notices()
	if !strings.Contains(want, "You can still vote") {
		t.Errorf("notices = %q, want the reminder of the open vote among them", want)
	}
	if got != want {
		t.Errorf("notices after the exchange = %q, want %q", got, want)
	}
}
