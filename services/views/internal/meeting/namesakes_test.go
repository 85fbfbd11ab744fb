package meeting

import (
	"context"
	"strings"
	"sync"
	"testing"

	"tavolo/pkg/bus"
	"tavolo/pkg/bus/call/peoplecall"
	"tavolo/pkg/bus/call/query"
	"tavolo/pkg/domain/initiative"
	apiv1 "tavolo/proto/tavolo/api/v1"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	peoplev1 "tavolo/proto/tavolo/people/v1"
	"tavolo/services/views/internal/viewstest"
)

// namedGroup is a group with an open meeting. Its members are given as "id Name", which is also the key of their name.
type namedGroup struct {
	*viewstest.Server
	mu     sync.Mutex
	opened []string
}

func startNamedGroup(t *testing.T, members ...string) *namedGroup {
	g := &namedGroup{Server: viewstest.New(t, features...)}
	open := func(_ context.Context, req *peoplev1.OpenRequest) (*peoplev1.OpenResponse, error) {
		g.mu.Lock()
		defer g.mu.Unlock()

		resp := &peoplev1.OpenResponse{}
		for _, text := range req.Words {
			id, name, _ := strings.Cut(strings.TrimRight(string(text.Sealed.KeyId), "-"), " ")
			g.opened, resp.Words = append(g.opened, id), append(resp.Words, &peoplev1.OpenedWords{Text: name})
		}
		return resp, nil
	}
	stop, err := bus.ServeEndpoints(g.Connect(bus.People), bus.People, "0.0.1", bus.Handle(peoplecall.Open, open))
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(stop)

	g.Do(&commandv1.FoundWorkspace{Workspace: "dsm"}, &commandv1.OpenInitiative{Workspace: "dsm", Initiative: "csm"},
		&commandv1.PrepareSession{Workspace: "dsm", Session: "csm:s1"}, &commandv1.OpenSession{Workspace: "dsm", Session: "csm:s1"})
	g.enrol(members...)
	return g
}

func (g *namedGroup) enrol(members ...string) {
	for _, member := range members {
		id, _, _ := strings.Cut(member, " ")
		g.Do(&commandv1.EnrolParticipants{
			Workspace: "dsm", Initiative: "csm", Enrolments: []*commandv1.Enrolment{{Participant: id, Name: viewstest.Sealed(member)}},
		})
	}
}

func (g *namedGroup) seat(ids ...string) {
	for _, id := range ids {
		g.Do(&commandv1.SeatParticipants{Workspace: "dsm", Session: "csm:s1", Seats: []*eventv1.ParticipantSeated{{Participant: id}}})
	}
}

// takeOpened returns whose names were decrypted since its last call.
func (g *namedGroup) takeOpened() (ids []string) {
	g.mu.Lock()
	defer g.mu.Unlock()
	ids, g.opened = g.opened, nil
	return ids
}

func (g *namedGroup) knownNames() (names []string) {
	g.CatchUp("dsm")
	request := &apiv1.NamedPeopleRequest{Workspace: "dsm", Initiative: "csm"}
	for _, member := range viewstest.Call(g.Server, query.KnownMembers, request).People {
		names = append(names, member.Name)
	}
	return names
}

func TestSession_DecryptsOnlyTheNamesOfAttendees(t *testing.T) {
	t.Parallel()
	group := startNamedGroup(t, "a Anna", "b Bruno", "c Anna", "d Dario")
	group.seat("b", "c")

	seats := group.Session().Seats
	viewstest.Equal(t, "decrypted names", group.takeOpened(), []string{"b", "c"})
	viewstest.Equal(t, "the only Anna in the room", []any{seats[1].Name, seats[1].Namesake}, []any{"Anna", uint32(0)})
}

func TestSession_DecryptsNoNameWithoutSeats(t *testing.T) {
	t.Parallel()
	group := startNamedGroup(t, "a Anna", "b Bruno")
	group.seat("a", "b")

	view := viewstest.Call(group.Server, query.GetSession,
		&apiv1.GetSessionRequest{Workspace: "dsm", Session: "csm:s1", SeatOf: query.NoSeats, AtLeastSequence: group.Seq})
	viewstest.Equal(t, "seats and decrypted names", len(view.Seats)+len(group.takeOpened()), 0)
	viewstest.Equal(t, "phase", view.Session.Phase, apiv1.SessionPhase_SESSION_PHASE_OPEN)
}

func TestSession_NumbersAndReportsNamesakesWhoCame(t *testing.T) {
	t.Parallel()
	group := startNamedGroup(t, "a Anna", "b Anna", "c Carla", "d anna")
	group.seat("d", "c", "b")

	view := group.Session()
	viewstest.Equal(t, "numbers", []uint32{view.Seats[0].Namesake, view.Seats[1].Namesake, view.Seats[2].Namesake}, []uint32{3, 0, 2})
	viewstest.Equal(t, "who may be here twice", view.Waiting,
		[]*apiv1.Waiting{{Kind: apiv1.WaitingKind_WAITING_KIND_TWICE, Participant: "d", With: "b"}})

	group.Do(&commandv1.UnseatParticipant{Workspace: "dsm", Session: "csm:s1", Participant: "d"})
	viewstest.Equal(t, "warnings after the newer one left", len(group.Session().Waiting), 0)
}

func TestKnownMembers_FollowTheGroupWithoutDecryptingAgain(t *testing.T) {
	t.Parallel()
	group := startNamedGroup(t, "a Anna", "b Bruno", "c Carla")
	viewstest.Equal(t, "names", group.knownNames(), []string{"Anna", "Bruno", "Carla"})
	group.takeOpened()

	group.enrol("d Dario")
	viewstest.Equal(t, "names after an arrival", group.knownNames(), []string{"Anna", "Bruno", "Carla", "Dario"})
	viewstest.Equal(t, "names decrypted for it", group.takeOpened(), []string{"d"})

	group.Do(
		&commandv1.ForgetParticipant{Workspace: "dsm", Initiative: "csm", Participant: "a"},
		&commandv1.StateConsents{Workspace: "dsm", Initiative: "csm", Participant: "b", Consents: []*eventv1.ConsentStated{
			{Participant: "b", Consent: initiative.NameInMinutes, Version: 1},
		}},
		&commandv1.NameParticipant{Workspace: "dsm", Initiative: "csm", Participant: "c", Name: viewstest.Sealed("c Carlotta")},
	)
	viewstest.Equal(t, "names after an erasure, a refusal and a change", group.knownNames(), []string{"Carlotta", "Dario"})
}
