package gateway_test

import (
	"strings"
	"testing"

	"google.golang.org/protobuf/proto"

	apiv1 "tavolo/proto/tavolo/api/v1"
	"tavolo/services/gateway"
)

// The views omit the seats whenever the gateway says that it knows them. Pages must not notice that.
func TestSeatsAreReadAgainExceptAfterCalmChanges(t *testing.T) {
	t.Parallel()

	h := open(t, gateway.Calm(0))
	show := func(title, name string, sequence uint64) {
		h.respond("get_session", func(proto.Message) (proto.Message, error) {
			view := &apiv1.SessionView{Session: &apiv1.SessionSummary{Id: "orari:s", Title: title}, Sequence: sequence}
			if h.known == 0 {
				view.Seats = []*apiv1.ParticipantView{{Participant: "p-1", Name: name}}
				view.Waiting = []*apiv1.Waiting{{Kind: apiv1.WaitingKind_WAITING_KIND_TWICE, Participant: "p-1"}}
			}
			return view, nil
		})
	}

	show("uno", "Ada", 5)
	s := h.dial()
	s.followLines(lineTopic, "")
	s.expect("snapshot", lineTopic, "5", "")

	show("un voto", "a name that is not read", 6)
	h.announceCalm(6)
	s.expect("change", lineTopic, "6", patch("un voto", 6))

	show("un voto", "", 6) // her key is destroyed
	h.announce("dsm", "orari", 6)
	s.expect("change", lineTopic, "6", "")
	late := h.dial()
	late.followLines(lineTopic, "")

	if _, _, _, document := late.nextMessage(); !strings.Contains(document, `"name":""`) || strings.Contains(document, "Ada") {
		t.Errorf("the name is still shown: %s", document)
	}
}
