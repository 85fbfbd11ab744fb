package feeds_test

import (
	"bytes"
	"context"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"google.golang.org/protobuf/types/known/durationpb"

	"tavolo/pkg/bus"
	"tavolo/pkg/bus/call/feedcall"
	"tavolo/pkg/bus/call/peoplecall"
	feedv1 "tavolo/proto/tavolo/feed/v1"
	peoplev1 "tavolo/proto/tavolo/people/v1"
)

const ada = "ada@example.it"

// followerServer has a stub for the people service, which accepts every message unless a reply is waiting.
type followerServer struct {
	*testServer
	messages chan *peoplev1.SendMailRequest
	replies  chan *peoplev1.SendMailResponse
	requests int
}

func newFollowerServer(t *testing.T) *followerServer {
	s := &followerServer{
		testServer: newTestServer(t),
		messages:   make(chan *peoplev1.SendMailRequest, 100), replies: make(chan *peoplev1.SendMailResponse, 1),
	}

	t.Cleanup(must[func()](t)(bus.ServeEndpoints(s.connect(bus.People), bus.People, "0.0.0",
		bus.Handle(peoplecall.MailAvailable,
			func(context.Context, *peoplev1.MailAvailableRequest) (*peoplev1.MailAvailableResponse, error) {
				return &peoplev1.MailAvailableResponse{Available: true}, nil
			}),
		bus.Handle(peoplecall.SendMail, func(_ context.Context, m *peoplev1.SendMailRequest) (*peoplev1.SendMailResponse, error) {
			defer func() { s.messages <- m }()
			select {
			case reply := <-s.replies:
				return reply, nil
			default:
				return &peoplev1.SendMailResponse{}, nil
			}
		}))))
	return s
}

func (s *followerServer) followFrom(network, address, words string, frequency feedv1.Frequency) error {
	s.advanceClock(time.Second)
	_, err := send(s.testServer, feedcall.Follow, &feedv1.FollowRequest{Network: network, Follower: &feedv1.Follower{
		Address: address, Filter: &feedv1.PublicFilter{Words: words}, Frequency: frequency, Language: "en",
	}})
	return err
}

func (s *followerServer) follow(address, words string) {
	s.t.Helper()
	s.requests++
	if err := s.followFrom(strconv.Itoa(s.requests), address, words, feedv1.Frequency_FREQUENCY_WEEKLY); err != nil {
		s.t.Fatalf("Follow = %v, want the same response for every address", err)
	}
}

var linkPattern = regexp.MustCompile(`/summaries/([\w-]+)`)

func (s *followerServer) nextLink() string {
	return linkPattern.FindStringSubmatch((<-s.messages).Text)[1]
}

// settle returns the messages that were due so far. They leave before the one to a new address.
func (s *followerServer) settle() (messages []*peoplev1.SendMailRequest) {
	last := fmt.Sprintf("last%d@example.it", s.requests)
	s.follow(last, "")
	for message := <-s.messages; message.To != last; message = <-s.messages {
		messages = append(messages, message)
	}
	return messages
}

func (s *followerServer) visit(request *feedv1.FollowLinkRequest) *feedv1.FollowLinkResponse {
	return mustSend(s.testServer, feedcall.FollowLink, request)
}

func (s *followerServer) confirmAll(token string) *feedv1.FollowLinkResponse {
	request := &feedv1.FollowLinkRequest{Token: token}
	for _, list := range s.visit(request).Lists {
		request.ConfirmLists = append(request.ConfirmLists, list.Id)
	}
	return s.visit(request)
}

// wantLists compares the lists that a link opens. A waiting one ends with "?".
func (s *followerServer) wantLists(what, token string, want ...string) {
	s.t.Helper()
	var got []string
	for _, list := range s.visit(&feedv1.FollowLinkRequest{Token: token}).Lists {
		got = append(got, list.Follower.Address+list.Follower.Filter.Words+map[bool]string{false: "?"}[list.Confirmed])
	}
	if d := cmp.Diff(want, got); d != "" {
		s.t.Errorf("lists of %s (-want +got):\n%s", what, d)
	}
}

func TestFollow_LimitsMessagesToStrangers(t *testing.T) {
	t.Parallel()
	s := newFollowerServer(t)

	var messages []*peoplev1.SendMailRequest
	for _, address := range []string{ada, ada, "ADA@example.it", ada, "Ada@example.it"} {
		s.follow(address, "compra qui")
		messages = append(messages, s.settle()...)
	}
	if len(messages) != 3 || strings.Contains(fmt.Sprint(messages), "compra") {
		t.Errorf("five requests sent %v, want three messages without the visitor's words", messages)
	}

	s.advanceClock(s.clock().Truncate(time.Hour).Add(time.Hour).Sub(s.clock()))
	const weekly = feedv1.Frequency_FREQUENCY_WEEKLY
	wantCode(t, s.followFrom("a", "ada@example.it, bruno@example.it", "", weekly), "account/mail-malformed")
	for range 20 {
		wantCode(t, s.followFrom("a", ada, "", weekly), "")
	}
	wantCode(t, s.followFrom("a", "bruno@example.it", "", weekly), "feeds/follow-too-fast")
	wantCode(t, s.followFrom("b", "bruno@example.it", "", weekly), "")
}

func TestFollow_KeepsAddressEncryptedAndOnlyIfConfirmed(t *testing.T) {
	t.Parallel()
	s := newFollowerServer(t)

	s.follow(ada, "compra qui")
	own := s.nextLink()
	s.follow("ada@example.İt", "other")
	other := s.nextLink()

	s.wantLists("a mixed link", own[:22]+other[22:])
	s.wantLists("a similar address", other, "other?")
	s.visit(&feedv1.FollowLinkRequest{Token: own, Confirm: true})

	for _, file := range must[[]string](t)(filepath.Glob(filepath.Join(s.dir, "*"))) {
		if data := must[[]byte](t)(os.ReadFile(file)); bytes.Contains(data, []byte("@example.")) || bytes.Contains(data, []byte("compra")) {
			t.Errorf("%s has an address or a search in clear", file)
		}
	}

	s.advanceClock(15 * 24 * time.Hour)
	// The first round of messages may have begun before the clock moved.
	if messages := append(s.settle(), s.settle()...); len(messages) > 0 {
		t.Errorf("messages in weeks without news = %v, want none", messages)
	}
	s.wantLists("an expired request", other)
	s.wantLists("the confirmed address", own, "compra qui")
}

func TestFollow_OneLinkConfirmsAndEndsAllLists(t *testing.T) {
	t.Parallel()
	s := newFollowerServer(t)

	s.follow(ada, "a")
	first := s.nextLink()
	for _, words := range []string{"b", "c", "d"} {
		s.follow(ada, words)
		s.settle()
	}
	s.confirmAll(first)
	s.wantLists("the first link", first, "a", "b", "c", "d")

	s.visit(&feedv1.FollowLinkRequest{Token: first, Stop: true})
	s.wantLists("the link of an ended list", first, "b", "c", "d")

	s.visit(&feedv1.FollowLinkRequest{Token: first, StopAll: true})
	s.follow(ada, "e")
	s.wantLists("a link from before the address was deleted", first)
}

func TestFollow_AskingAgainKeepsTheListAndItsLinks(t *testing.T) {
	t.Parallel()
	s := newFollowerServer(t)

	s.follow(ada, "a")
	first := s.nextLink()
	before := s.confirmAll(first).Lists[0]

	wantCode(t, s.followFrom("a", ada, "a", feedv1.Frequency_FREQUENCY_MONTHLY), "")
	second := s.nextLink()
	s.wantLists("the address before it confirms", first, "a", "a?")

	after := s.confirmAll(second).Lists
	if len(after) != 1 || after[0].Id != before.Id || after[0].Follower.Frequency != feedv1.Frequency_FREQUENCY_MONTHLY {
		t.Errorf("lists = %v, want only %s, now monthly", after, before.Id)
	}

	s.visit(&feedv1.FollowLinkRequest{Token: first, Stop: true})
	s.wantLists("the later link after the earlier one ended the list", second)
}

func TestFollow_SaysWhenAnAddressHasTooManyLists(t *testing.T) {
	t.Parallel()
	s := newFollowerServer(t)

	for i := range 21 {
		s.follow(ada, strconv.Itoa(i))
	}
	link := s.nextLink()
	if got := s.visit(&feedv1.FollowLinkRequest{Token: link}); len(got.Lists) != 20 || !got.TooManyRequests {
		t.Errorf("after 21 requests: %d lists, TooManyRequests = %v; want 20 and true", len(got.Lists), got.TooManyRequests)
	}
	if got := s.confirmAll(link); got.ConfirmedLists != 20 {
		t.Errorf("confirmed %d lists, want 20", got.ConfirmedLists)
	}

	s.follow(ada, "one more")
	if got := s.confirmAll(link); !got.TooManyLists || got.ConfirmedLists != 0 {
		t.Errorf("21st list: TooManyLists = %v, %d confirmed; want true and 0", got.TooManyLists, got.ConfirmedLists)
	}
}

func TestFollow_RetriesAndDeletesAsTheQueueSays(t *testing.T) {
	t.Parallel()
	s := newFollowerServer(t)

	s.follow(ada, "a")
	link := s.nextLink()
	s.confirmAll(link)

	s.replies <- &peoplev1.SendMailResponse{RecipientUnknown: true}
	s.follow("ADA@example.it", "c")
	s.settle()
	s.wantLists("the address after another spelling was given up", link, "a")

	s.replies <- &peoplev1.SendMailResponse{RetryAfter: durationpb.New(time.Hour)}
	s.follow(ada, "b")
	refused := <-s.messages
	if messages := s.settle(); len(messages) > 0 {
		t.Errorf("messages during the pause = %v, want none", messages)
	}
	s.wantLists("the address during the pause", link, "a", "b?")

	s.replies <- &peoplev1.SendMailResponse{RecipientUnknown: true}
	s.advanceClock(2 * time.Hour)
	if messages := s.settle(); len(messages) != 1 || messages[0].Key != refused.Key {
		t.Errorf("messages after the pause = %v, want one with the key %s", messages, refused.Key)
	}
	s.wantLists("an address that the queue gave up", link)
}

func TestFollow_OffersWaitingMailRightAfterARestart(t *testing.T) {
	t.Parallel()
	s := newFollowerServer(t)

	s.replies <- &peoplev1.SendMailResponse{RetryAfter: durationpb.New(time.Hour)}
	s.follow(ada, "a")
	refused := <-s.messages
	s.settle()
	s.stop()
	s.start()

	select {
	case message := <-s.messages:
		if message.Key != refused.Key {
			t.Errorf("first message after the restart has the key %s, want %s", message.Key, refused.Key)
		}
	case <-time.After(30 * time.Second):
		t.Error("no message after the restart, so the status of e-mail would show no problem")
	}
}
