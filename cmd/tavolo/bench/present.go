package bench

import (
	"context"
	"crypto/sha256"
	"slices"
	"strings"
	"time"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/cmd/tavolo/sampledata"
	"tavolo/pkg/bus"
	"tavolo/pkg/bus/call/apipath"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// This file records the three current meetings of a DepartmentServer. They follow the imported history, in the first
// group.

// The ids of the three current sessions of a DepartmentServer. The suffixes are Italian for yesterday, today and
// tomorrow.
var (
	endedSession   = sampledata.HistoryGroup(1) + ":ieri"
	runningSession = sampledata.HistoryGroup(1) + ":oggi"
	nextSession    = sampledata.HistoryGroup(1) + ":domani"
)

// linkSecret is the fixed secret in two links that the benchmark creates: one to a poll on a meeting's date, and one
// with which the management confirms a decision.
const linkSecret = "segreto"

func (d *DepartmentServer) recordCurrentSessions(ctx context.Context) error {
	const workspace = sampledata.HistoryWorkspace
	nc, err := d.Dial(bus.Operator)
	if err != nil {
		return err
	}

	inDays := func(days int) *timestamppb.Timestamp { return timestamppb.New(time.Now().AddDate(0, 0, days)) }
	err = d.call(ctx, Administrator, apipath.QuestionnaireServiceOpenInfluencePeriod,
		&commandv1.OpenInfluencePeriod{Workspace: workspace, ClosesAt: inDays(90)}, &commandv1.Receipt{})
	if err != nil {
		return err
	}

	newMeeting := func(session, item string) *Meeting {
		return &Meeting{
			Workspace: workspace, Session: session, Item: sampledata.HistoryGroup(1) + ":" + item,
			People: []string{d.participantID}, Conn: nc,
		}
	}
	d.meeting, d.voteID = newMeeting(runningSession, "porta"), runningSession+":d1"
	datePoll := []proto.Message{
		&commandv1.PrepareSession{
			Workspace: workspace, Session: nextSession, Kind: eventv1.SessionKind_SESSION_KIND_MEETING,
			Title: clearText("Il prossimo incontro"),
		},
		&commandv1.AskDates{
			Workspace: workspace, Session: nextSession, StartsAt: []*timestamppb.Timestamp{inDays(30), inDays(31)},
			Link: clearText(linkSecret),
		},
	}

	focusGroup := newMeeting(endedSession, "orari")
	if _, err := focusGroup.Record(ctx, focusGroup.focusGroupCommands()...); err != nil {
		return err
	}
	if err := d.recordBlindVote(ctx, focusGroup.Item); err != nil {
		return err
	}

	closing := []proto.Message{&commandv1.CloseSession{Workspace: workspace, Session: endedSession}}
	meetingCommands := d.meeting.voteCommands("L'incontro di oggi")
	if _, err := d.meeting.Record(ctx, slices.Concat(closing, meetingCommands, datePoll)...); err != nil {
		return err
	}

	return d.meeting.awaitViews(ctx)
}

func (r *Meeting) voteCommands(title string) []proto.Message {
	agenda := &commandv1.SetAgenda{Workspace: r.Workspace, Session: r.Session, Items: []string{r.Item}}
	return slices.Concat(
		r.sessionCommands(title), r.itemCommands(r.Item, "La porta"), []proto.Message{agenda},
		r.openingCommands(r.Session+":d1"))
}

func (r *Meeting) focusGroupCommands() []proto.Message {
	commands := r.voteCommands("Ascolto degli utenti")
	// Adapt the commands of an ordinary meeting: make it a focus group, and let the decision require confirmation.
	for _, command := range commands {
		switch c := command.(type) {
		case *commandv1.PrepareSession:
			c.Kind = eventv1.SessionKind_SESSION_KIND_FOCUS_GROUP
		case *commandv1.WriteCharter:
			c.Charter.Ratification = eventv1.Ratification_RATIFICATION_MERIT
		}
	}

	groupID, _, _ := strings.Cut(r.Session, ":")
	voteID, linkHash := r.Session+":d1", sha256.Sum256([]byte(linkSecret))
	return append(commands,
		r.contribution(r.Item, r.People[0], 200),
		r.ballot(voteID, r.People[0], eventv1.Choice_CHOICE_FOR),
		&commandv1.CloseVoting{Workspace: r.Workspace, Decision: voteID},
		&commandv1.RequestConfirmation{Workspace: r.Workspace, Decision: voteID, LinkHash: linkHash[:]},
		&commandv1.NameManagement{Workspace: r.Workspace, Initiative: groupID, LinkHash: linkHash[:]},
		&commandv1.SendLetter{Workspace: r.Workspace, Initiative: groupID, Letter: letterID, Reminders: []string{voteID}},
	)
}

const letterID = "first"
