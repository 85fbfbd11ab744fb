package gateway_test

import (
	"fmt"
	"sync"
	"testing"

	"google.golang.org/protobuf/proto"

	"tavolo/pkg/decider"
	apiv1 "tavolo/proto/tavolo/api/v1"
)

// Phones drop a connection without a pong, so a ping must not wait while the gateway reads a document.
func TestPingIsAnsweredDuringADocumentRead(t *testing.T) {
	t.Parallel()

	h := open(t)
	reading, end := make(chan struct{}), make(chan struct{})
	var once sync.Once

	h.respond("list_roles", func(proto.Message) (proto.Message, error) {
		once.Do(func() { close(reading) })
		<-end
		return nil, decider.Refuse("projection/not-stored")
	})

	s := h.dial()
	s.subscribe("roles:orari")
	<-reading
	s.send(`{"ping":{}}`)
	what, _, _, _ := s.nextMessage()
	close(end)

	if what != "pong" {
		t.Errorf("heard %s, want pong", what)
	}
}

// When the Wi-Fi of a hall returns, three hundred phones reconnect at once. The
// gateway must read the document once for all of them.
func TestReconnectingPhonesShareOneRead(t *testing.T) {
	t.Parallel()

	h := open(t)
	h.session("uno", 5)
	phones := make([][]string, 300)
	for i := range phones {
		name := fmt.Sprintf("p%d", i)
		phones[i] = h.signIn(name, in(apiv1.Grant_GRANT_TAKE_PART, name))
	}

	first := h.dial(phones[0]...)
	first.subscribe(room)
	first.expect("snapshot", room, "5", "")
	before := h.queryCount("get_session")
	var waking sync.WaitGroup

	for _, headers := range phones {
		waking.Go(func() {
			s := h.dial(headers...)
			s.subscribe(room, "5")
			s.send(`{"ping":{}}`)
			one, _, _, _ := s.nextMessage()
			other, _, _, _ := s.nextMessage()
			if min(one, other) != "current" || max(one, other) != "pong" { // a pong does not wait for a read
				t.Errorf("heard %s and %s, want current and pong in any order", one, other)
			}
		})
	}

	waking.Wait()
	if read := h.queryCount("get_session") - before; read > 4 {
		t.Errorf("300 phones had the document read %d times", read)
	}
}
