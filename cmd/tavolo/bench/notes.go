package bench

import (
	"context"
	"fmt"
	"strings"

	"tavolo/pkg/bus"
	"tavolo/pkg/bus/call/apipath"
	"tavolo/pkg/bus/call/query"
	"tavolo/pkg/eventlog"
	"tavolo/pkg/privacy/audience"
	"tavolo/pkg/readmodel/evidence"
	apiv1 "tavolo/proto/tavolo/api/v1"
	commandv1 "tavolo/proto/tavolo/command/v1"
)

const (
	// notedParagraphs of notedSentence make 20,000 characters, the notes of a long evening.
	notedParagraphs = 100
	notedSentence   = "Persona 1 propone di tenere aperta la porta sul retro, ma per Persona 2 d'inverno entra troppo freddo. " +
		"Si può provare per un mese, solo il pomeriggio, e poi riparlarne con chi lavora nella cucina qui."
	notedPeople, notedDecisions = 9, 14
)

func benchNotes(ctx context.Context, node Node, _ string, rounds int) (rows []ResultRow, err error) {
	token, err := node.Token()
	if err != nil {
		return nil, err
	}
	send := func(request benchRequest) error {
		_, err := sendRequest(ctx, "http://"+node.Address(), token, request)
		return err
	}

	var millis [2][]float64
	var logBytes int
	for i, decisions := range []int{1, notedDecisions} {
		meeting, err := OpenMeeting(ctx, node, i, MeetingSize{People: notedPeople, Items: decisions, votes: decisions})
		if err != nil {
			return nil, err
		}
		if logBytes, err = meeting.takeNotes(ctx, node, send); err != nil {
			return nil, err
		}

		open := func() error { return meeting.openNotebook(send) }
		if millis[i], err = measureWarm(fmt.Sprint("notes-", decisions), rounds, open); err != nil {
			return nil, err
		}
	}

	typedBytes := len(strings.Repeat(notedSentence, notedParagraphs))
	return []ResultRow{
		compareToBaseline(fmt.Sprintf("the log of %d paragraphs with two names each", notedParagraphs), "KB",
			"one commit for each paragraph", "floor: the typed text",
			[]float64{float64(typedBytes) / 1000}, []float64{float64(logBytes) / 1000}),
		compareToBaseline(fmt.Sprintf("opening a meeting with those notes and %d decisions", notedDecisions), "ms",
			"< 20 ms", "processor time; floor: the same with one decision", millis[0], millis[1]),
	}, nil
}

func (r *Meeting) takeNotes(ctx context.Context, node Node, send func(benchRequest) error) (logBytes int, err error) {
	for i := range notedParagraphs {
		edit := &commandv1.ParagraphEdit{Paragraph: NewCommandID(), After: "the-last", Text: clearText(notedSentence)}
		err := send(benchRequest{apipath.SessionServiceTakeNotes, &commandv1.TakeNotes{
			Workspace: r.Workspace, Session: r.Session, Item: r.Item, Edits: []*commandv1.ParagraphEdit{edit},
		}})
		if err != nil {
			return 0, fmt.Errorf("write paragraph %d: %w", i+1, err)
		}
	}

	// This query waits until the views have the notes.
	ctx = audience.ForProgram(ctx)
	_, err = bus.Call(ctx, r.Conn, query.NamedPeople, &apiv1.NamedPeopleRequest{Workspace: r.Workspace, Session: r.Session})
	if err != nil {
		return 0, err
	}

	conn, err := node.Dial(bus.Ledger)
	if err != nil {
		return 0, err
	}
	log, err := eventlog.New(conn)
	if err != nil {
		return 0, err
	}

	commits, err := log.Load(ctx, r.Workspace, "session", r.Session, 0)
	for _, recorded := range commits {
		if recorded.Commit.Events[0].GetParagraphWritten() != nil {
			logBytes += len(recorded.Data)
		}
	}
	return logBytes, err
}

func (r *Meeting) openNotebook(send func(benchRequest) error) error {
	initiative, _, _ := strings.Cut(r.Session, ":")
	for _, request := range []benchRequest{
		{apipath.SessionServiceGetSession,
			&apiv1.GetSessionRequest{Workspace: r.Workspace, Session: r.Session, WithoutLists: true}},
		{apipath.SessionServiceGetNotebook, &apiv1.GetNotebookRequest{Workspace: r.Workspace, Session: r.Session}},
		{apipath.InitiativeServiceGetInitiative,
			&apiv1.GetInitiativeRequest{Workspace: r.Workspace, Initiative: initiative, Recent: true, WithoutLists: true}},
		{apipath.RoleServiceListRoles,
			&apiv1.ListRolesRequest{Workspace: r.Workspace, Session: r.Session, Who: evidence.Strict}},
	} {
		if err := send(request); err != nil {
			return err
		}
	}
	return nil
}
