package systemtest

import (
	"testing"

	"google.golang.org/protobuf/proto"

	"tavolo/cmd/tavolo/bench"
	"tavolo/cmd/tavolo/bench/benchhost"
	"tavolo/cmd/tavolo/node"
	"tavolo/pkg/bus"
	"tavolo/pkg/eventlog"
	"tavolo/pkg/privacy/sealing"
	apiv1 "tavolo/proto/tavolo/api/v1"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// MeetingServer is a server with an open meeting.
type MeetingServer struct{ *NodeServer }

func StartMeeting(t *testing.T, options node.Options, size bench.MeetingSize) *MeetingServer {
	t.Helper()
	server := StartServer(t, options)

	var err error
	if server.Room, err = bench.OpenMeeting(t.Context(), benchhost.Node{Node: server.Node}, 0, size); err != nil {
		t.Fatal(err)
	}

	server.AwaitViews()
	return &MeetingServer{NodeServer: server}
}

// Enter admits a person on a device of their own, and seats them if they are a participant.
func (srv *MeetingServer) Enter(grant, name string) *Browser {
	srv.T.Helper()

	invitation := MustCallAs[apiv1.InvitationMade](srv.Operator(), &apiv1.InviteRequest{
		Workspace: srv.Room.Workspace, Initiative: "casa", Grant: apiv1.Grant(apiv1.Grant_value[grant]),
	})

	b := srv.Browser()
	me := b.Enter(invitation.Secret, name)
	if who := me.Memberships[0].Participant; who != "" {
		srv.Room.People = append(srv.Room.People, who)
		srv.Record(&commandv1.SeatParticipants{
			Workspace: srv.Room.Workspace, Session: srv.Room.Session, Seats: []*eventv1.ParticipantSeated{{Participant: who}},
		})
	}

	return b
}

// RecordAs records a command for another person, without the authorization of the gateway.
func (srv *MeetingServer) RecordAs(actor *eventv1.Actor, command proto.Message) {
	srv.T.Helper()
	if err := srv.tryAs(actor, command); err != nil {
		srv.T.Fatal(err)
	}
}

func (srv *MeetingServer) tryAs(actor *eventv1.Actor, command proto.Message) error {
	srv.T.Helper()
	nc, err := srv.Node.Dial(bus.Gateway)
	if err != nil {
		srv.T.Fatal(err)
	}
	defer nc.Close()

	c := commandv1.NewCommand(command)
	c.Id, c.Actor = NewID(), actor
	if err = sealing.Seal(srv.T.Context(), srv.Room.Conn, srv.Room.Workspace, c); err == nil {
		_, err = bus.Record(srv.T.Context(), nc, srv.Room.Workspace, c)
	}
	awaitViews(srv.T, srv.operator, srv.Room.Workspace)
	return err
}

// LastSequence is the sequence of the last commit.
func (srv *MeetingServer) LastSequence() uint64 {
	srv.T.Helper()
	log, err := eventlog.New(srv.Room.Conn)
	if err != nil {
		srv.T.Fatal(err)
	}

	at, err := log.Last(srv.T.Context(), srv.Room.Workspace)
	if err != nil {
		srv.T.Fatal(err)
	}

	return at
}
