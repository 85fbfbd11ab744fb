package operations

import (
	"cmp"
	"encoding/json"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync"
	"testing"

	"tavolo/pkg/domain/decision"
	apiv1 "tavolo/proto/tavolo/api/v1"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	feedv1 "tavolo/proto/tavolo/feed/v1"
	. "tavolo/tests/systemtest"
)

const (
	loopbackWebhooks = "TAVOLO_WEBHOOKS_TO_THIS_MACHINE=true"
	// restoreSubject stands for the subject of an event that reports a restore, which has none.
	restoreSubject = "restore"
	// forbiddenPrefix begins the id of a decision that a test system takes.
	forbiddenPrefix = Orari + ":prova-"
)

// subscriber is an association's webhook. Like a real one, it drops an event whose id it knows.
type subscriber struct {
	t            *testing.T
	url, webhook string

	mu        sync.Mutex // guards the maps
	timeByID  map[string]string
	bySubject map[string]int
}

func (o *operation) subscribe() {
	s := &subscriber{t: o.t, timeByID: map[string]string{}, bySubject: map[string]int{}}
	server := httptest.NewServer(s)
	o.t.Cleanup(server.Close)

	o.record(&commandv1.SetPublication{Workspace: DSM, Initiative: Orari, Public: true, WithPast: true})
	id, _ := o.addSubscription()
	added := o.send(o.operator, &apiv1.AddWebhookRequest{Subscription: id, Url: server.URL}).(*feedv1.WebhookAdded)
	s.url, s.webhook, o.subscriber = server.URL, added.Webhook.Id, s
}

func (s *subscriber) ServeHTTP(_ http.ResponseWriter, r *http.Request) {
	var event struct{ ID, Subject, Time string }
	if json.NewDecoder(r.Body).Decode(&event) != nil {
		return // the sender was killed
	}
	if strings.HasPrefix(event.Subject, forbiddenPrefix) {
		s.t.Errorf("the webhook got %s from a test system, want nothing", event.Subject)
	}

	s.mu.Lock()
	defer s.mu.Unlock()
	if earlier, isKnown := s.timeByID[event.ID]; !isKnown {
		s.timeByID[event.ID] = event.Time
		s.bySubject[cmp.Or(event.Subject, restoreSubject)]++
	} else if earlier != event.Time {
		s.t.Errorf("the events of %s and %s both have the id %s, want one id for each", earlier, event.Time, event.ID)
	}
}

func (s *subscriber) forbiddenDecision() string { return forbiddenPrefix + NewID() + ":voto" }

// forget is for a test that sets the whole installation back, so that ids recur.
func (s *subscriber) forget() {
	s.mu.Lock()
	defer s.mu.Unlock()
	clear(s.timeByID)
	clear(s.bySubject)
}

func (s *subscriber) count(subject string) int {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.bySubject[subject]
}

func (s *subscriber) await(subject string, events int) {
	s.t.Helper()
	Until(s.t, "the webhook has the event about "+subject, func() bool { return s.count(subject) >= events })
}

// decide holds a short meeting of its own, because a decision enters the feeds only when its meeting has closed.
func (m *runningMeeting) decide(id string) {
	_, meeting, _ := decision.Split(id)
	electors := []*eventv1.Elector{BindingElector(m.electors[0].participant), BindingElector(m.electors[1].participant)}
	m.record(
		&commandv1.PrepareSession{Workspace: DSM, Session: meeting, Title: ClearText("Breve")},
		&commandv1.SetAgenda{Workspace: DSM, Session: meeting, Items: []string{slipsItem}},
		&commandv1.OpenSession{Workspace: DSM, Session: meeting},
		&commandv1.PoseDecision{Workspace: DSM, Decision: id, Item: slipsItem, Question: ClearText("E questo?")},
		&commandv1.WriteCharter{Workspace: DSM, Decision: id, Charter: majority},
		&commandv1.OpenVoting{Workspace: DSM, Decision: id, Electors: electors},
		&commandv1.CloseVoting{Workspace: DSM, Decision: id},
		&commandv1.CloseSession{Workspace: DSM, Session: meeting},
	)
}
