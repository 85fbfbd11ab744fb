package gatewaytest

import (
	"bytes"
	"context"
	"crypto/sha256"
	"strconv"
	"sync"

	"github.com/nats-io/nats.go"
	"google.golang.org/protobuf/proto"

	"tavolo/pkg/bus"
	"tavolo/pkg/bus/call"
	"tavolo/pkg/bus/call/announce"
	"tavolo/pkg/bus/call/ballotcall"
	"tavolo/pkg/bus/call/clerkcall"
	"tavolo/pkg/bus/call/feedcall"
	"tavolo/pkg/bus/call/ledgercall"
	"tavolo/pkg/bus/call/peoplecall"
	"tavolo/pkg/bus/call/query"
	"tavolo/pkg/domain/decider"
	apiv1 "tavolo/proto/tavolo/api/v1"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	peoplev1 "tavolo/proto/tavolo/people/v1"
)

func (s *Server) startFakes() {
	s.serve(bus.Ledger, map[string]bus.Handler{
		// One handler serves all of the ledger's subjects. The method Trial only supplies the message types.
		ledgercall.Service.Wildcard(): bus.Handle(ledgercall.Trial, s.handleBatch).Handler,
	})

	forwardToLedger := func(ctx context.Context, cmd *commandv1.Command) (*commandv1.Receipt, error) {
		return s.handleBatch(ctx, &commandv1.CommandBatch{Commands: []*commandv1.Command{cmd}})
	}
	ballotHandlers := s.handlers(ballotcall.Service)
	ballotHandlers[ballotcall.Execute.Subject] = bus.Handle(ballotcall.Execute, forwardToLedger).Handler
	s.serve(bus.Ballots, ballotHandlers)

	s.serve(bus.Clerk, s.handlers(clerkcall.Service))
	_, s.StopFeeds = s.serve(bus.Feeds, s.handlers(feedcall.Service))
	s.Views, _ = s.serve(bus.Views, s.handlers(query.Service))
	s.People, s.StopPeople = s.serve(bus.People, s.handlers(peoplecall.Service))

	Respond(s, peoplecall.Seal, seal)
	Respond(s, peoplecall.Enrol, enrol)
	Respond(s, peoplecall.Identify, s.identify)
	Respond(s, peoplecall.Me, s.me)
	Return(s, peoplecall.Visitor, &peoplev1.VisitorResponse{Pseudonym: "visitor"})
	Return(s, peoplecall.MakeIcon, &peoplev1.MakeIconResponse{Made: true})

	var lastDraft []*peoplev1.QuestionnaireDraft
	Respond(s, peoplecall.QuestionnaireDrafts,
		func(req *peoplev1.QuestionnaireDraftsRequest) (*peoplev1.QuestionnaireDraftsResponse, error) {
			if draft := req.GetSave(); draft != nil {
				lastDraft = []*peoplev1.QuestionnaireDraft{draft}
			}
			return &peoplev1.QuestionnaireDraftsResponse{Drafts: lastDraft}, nil
		})
}

func (s *Server) serve(service string, handlers map[string]bus.Handler) (conn *nats.Conn, stop func()) {
	conn = s.Connect(service)
	stop, err := bus.Serve(conn, service, "0.0.0", handlers)
	s.must(err)
	s.T.Cleanup(stop)

	return conn, stop
}

func (s *Server) handlers(service *call.Service) map[string]bus.Handler {
	handlers := map[string]bus.Handler{}
	for _, method := range service.Methods() {
		handlers[method.Subject] = func(ctx context.Context, data []byte) ([]byte, error) {
			req := method.Request.New().Interface()
			if err := proto.Unmarshal(data, req); err != nil {
				return nil, err
			}

			s.Mu.Lock()
			defer s.Mu.Unlock()

			s.turns.Add(1)
			defer s.turns.Add(1)

			s.requestsMu.Lock()
			s.requests[method.Subject] = append(s.requests[method.Subject], req)
			s.requestsMu.Unlock()

			s.KnownSequence, s.correlation = bus.KnownSequence(ctx), bus.Correlation(ctx)
			if service == query.Service && !bus.CaughtUp(ctx) {
				s.LaggingQueries = append(s.LaggingQueries, method.Subject)
			}
			respond := s.responses[method.Subject]
			if respond == nil {
				return nil, nil
			}

			response, err := respond(req)
			if err != nil {
				return nil, err
			}

			return proto.Marshal(response)
		}
	}

	return handlers
}

// Respond sets the function with which a fake service answers a method.
func Respond[Req, Resp proto.Message](s *Server, method call.Method[Req, Resp], respond func(Req) (Resp, error)) {
	s.Mu.Lock()
	defer s.Mu.Unlock()
	s.responses[method.Subject] = func(req proto.Message) (proto.Message, error) { return respond(req.(Req)) }
}

// Return makes a fake service answer a method with a fixed response.
func Return[Req, Resp proto.Message](s *Server, method call.Method[Req, Resp], response Resp) {
	Respond(s, method, func(Req) (Resp, error) { return response, nil })
}

// Refuse makes a fake service answer a method with an error code. args contains alternating argument names and values.
func Refuse[Req, Resp proto.Message](s *Server, method call.Method[Req, Resp], code string, args ...string) {
	Respond(s, method, func(Req) (zero Resp, err error) { return zero, decider.Refuse(code, args...) })
}

// Hold makes a fake service block all requests to a method until release is called, and then return response. The
// channel waiting receives a value for each blocked request.
func Hold[Req, Resp proto.Message](
	s *Server, method call.Method[Req, Resp], response Resp,
) (waiting <-chan struct{}, release func()) {
	arrivals, released := make(chan struct{}, 1000), make(chan struct{})
	release = sync.OnceFunc(func() { close(released) })
	s.T.Cleanup(release)

	seen := map[string]bool{}
	Respond(s, method, func(Req) (Resp, error) {
		isResent := seen[s.correlation] // the bus repeats a query that waits
		seen[s.correlation] = true

		// The fake calls this function with s.Mu held. Release it while blocking, so that other requests can run.
		s.Mu.Unlock()
		defer s.Mu.Lock()
		if !isResent {
			arrivals <- struct{}{}
		}
		<-released
		return response, nil
	})

	return arrivals, release
}

// Requests returns the requests that a method has received, in order.
func Requests[Req, Resp proto.Message](s *Server, method call.Method[Req, Resp]) (requests []Req) {
	s.requestsMu.Lock()
	defer s.requestsMu.Unlock()
	for _, req := range s.requests[method.Subject] {
		requests = append(requests, req.(Req))
	}
	return requests
}

// LastRequest returns the last request that a method has received, or nil.
func LastRequest[Req, Resp proto.Message](s *Server, method call.Method[Req, Resp]) (last Req) {
	if requests := Requests(s, method); len(requests) > 0 {
		last = requests[len(requests)-1]
	}
	return last
}

// QueryCount returns how many queries the fake views have received, not counting the gateway's periodic progress polls.
func (s *Server) QueryCount() (count int) {
	s.requestsMu.Lock()
	defer s.requestsMu.Unlock()
	for subject, requests := range s.requests {
		if query.Service.Owns(subject) && subject != query.Progress.Subject {
			count += len(requests)
		}
	}
	return count
}

// ReceivedCommands returns all commands that the fake ledger has received, in order.
func (s *Server) ReceivedCommands() (commands []*commandv1.Command) {
	s.Mu.Lock()
	defer s.Mu.Unlock()
	for _, batch := range s.Commands {
		commands = append(commands, batch.Commands...)
	}
	return commands
}

// WantCommands returns the commands that the fake ledger has received. It stops the test unless their number is want.
func (s *Server) WantCommands(want int) []*commandv1.Command {
	s.T.Helper()
	commands := s.ReceivedCommands()
	if len(commands) != want {
		s.T.Fatalf("the ledger received %d commands, want %d: %v", len(commands), want, commands)
	}
	return commands
}

// RefuseCommands makes the fake ledger reject every batch with an error code. args contains alternating argument names
// and values.
func (s *Server) RefuseCommands(code string, args ...string) {
	s.Mu.Lock()
	defer s.Mu.Unlock()
	s.LedgerResponse = func(*commandv1.CommandBatch) (*commandv1.Receipt, error) {
		return nil, decider.Refuse(code, args...)
	}
}

// handleBatch stores the batch, unless it is a dry run (Trial). It responds with s.LedgerResponse if the test has set
// that function, and otherwise with the next sequence number.
func (s *Server) handleBatch(_ context.Context, batch *commandv1.CommandBatch) (*commandv1.Receipt, error) {
	s.Mu.Lock()
	defer s.Mu.Unlock()

	s.turns.Add(1)
	defer s.turns.Add(1)

	if !batch.Trial {
		s.Commands = append(s.Commands, batch)
	}

	switch {
	case s.LedgerResponse != nil:
		return s.LedgerResponse(batch)
	case batch.Trial:
		return &commandv1.Receipt{}, nil
	}

	s.Sequence++

	return &commandv1.Receipt{Sequence: s.Sequence, Commits: 1}, nil
}

func seal(req *peoplev1.SealRequest) (*peoplev1.SealResponse, error) {
	response := &peoplev1.SealResponse{}
	for _, words := range req.Words {
		response.Sealed = append(response.Sealed, &eventv1.Sealed{Version: 1, Ciphertext: []byte("sealed:" + words.Text)})
	}
	return response, nil
}

func enrol(req *peoplev1.EnrolRequest) (*peoplev1.EnrolResponse, error) {
	response := &peoplev1.EnrolResponse{}
	for _, shortID := range req.Refs {
		response.Participants = append(response.Participants, "p-of-"+shortID)
	}
	return response, nil
}

func (s *Server) identify(req *peoplev1.IdentifyRequest) (*peoplev1.IdentifyResponse, error) {
	for token, device := range s.Devices {
		if hash := sha256.Sum256([]byte(token)); bytes.Equal(hash[:], req.Token) {
			return device, nil
		}
	}
	return &peoplev1.IdentifyResponse{}, nil
}

func (s *Server) me(req *peoplev1.MeRequest) (*peoplev1.MeResponse, error) {
	for _, device := range s.Devices {
		if device.Device == req.Device {
			return &peoplev1.MeResponse{Me: &apiv1.MeView{Account: device.Account, Memberships: device.Memberships}}, nil
		}
	}
	return &peoplev1.MeResponse{Me: &apiv1.MeView{}}, nil
}

// SignIn creates a signed-in account with the given memberships, using name as the device token. It returns the headers
// that this account's browser would send, as alternating names and values.
func (s *Server) SignIn(name string, memberships ...*apiv1.Membership) (headers []string) {
	s.Mu.Lock()
	defer s.Mu.Unlock()
	s.Devices[name] = &peoplev1.IdentifyResponse{
		Device: "device-" + name, Account: "account-" + name, Memberships: memberships,
	}
	return []string{"Cookie", "tavolo-device=" + name, "Origin", s.URL("")}
}

// ChangeDevice modifies the account or rights of a signed-in device without notifying the gateway.
func (s *Server) ChangeDevice(name string, change func(*peoplev1.IdentifyResponse)) {
	s.Mu.Lock()
	defer s.Mu.Unlock()
	change(s.Devices[name])
}

// RemoveDevice signs a device out without notifying the gateway.
func (s *Server) RemoveDevice(name string) {
	s.Mu.Lock()
	defer s.Mu.Unlock()
	delete(s.Devices, name)
}

// SignOut signs a device out and notifies the gateway, as the real people service does.
func (s *Server) SignOut(name string) {
	s.RemoveDevice(name)
	s.must(s.People.Publish(announce.AccessChanged("device-"+name), nil))
}

// Announce publishes a change notification for an initiative, as the real views do after a commit.
func (s *Server) Announce(workspace, initiative string, sequence uint64) {
	s.must(s.Views.Publish(announce.Changed(workspace, initiative), strconv.AppendUint(nil, sequence, 10)))
}
