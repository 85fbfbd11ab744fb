package meeting

import (
	"cmp"
	"context"
	"slices"
	"time"

	"tavolo/pkg/bus"
	"tavolo/pkg/domain/aggregate"
	"tavolo/pkg/domain/session"
	apiv1 "tavolo/proto/tavolo/api/v1"
	"tavolo/services/views/internal/present"
	"tavolo/services/views/internal/store"
	"tavolo/services/views/internal/survey"
	"tavolo/services/views/internal/tables"
	"tavolo/services/views/internal/voting"
)

// sessionRecord holds everything that the view of a session needs, read in one transaction at the log sequence seq.
// Clients then follow the changes after seq.
type sessionRecord struct {
	seq            uint64
	now            time.Time
	meeting, group *aggregate.Aggregate
	decisions      []*aggregate.Aggregate
	// privacyThreshold is the number of people below which a count must be hidden, or 0 for the default.
	privacyThreshold uint32

	// items holds the items that are on the session's agenda or were discussed in it. jointDocuments (texts that the
	// group writes together) and sources (such as questionnaires) are linked to these items.
	items, jointDocuments []*aggregate.Aggregate
	sources               survey.Sources
	// proposals and disputedDecisions hold the whole initiative's undecided proposals and disputed decisions, for the
	// facilitator's to-do list. Both are empty for a closed session.
	proposals, disputedDecisions []*aggregate.Aggregate

	// previousSession is the earlier session whose minutes are approved at the start of this session, or nil.
	previousSession *aggregate.Aggregate
	// previousAgreements holds the agreements that come up with those minutes, and deniedItems the items of denied ones.
	previousAgreements, deniedItems []*aggregate.Aggregate
	// earlierSessions holds the sessions before previousSession whose minutes come up too, oldest first.
	earlierSessions []*aggregate.Aggregate
	openPoints      []openPoint
	// contestedSessionIDs is the set of sessions that have a disputed decision.
	contestedSessionIDs map[string]bool

	// lateChanges are those of this session, and changesToApprove those of the minutes that come up in it.
	lateChanges, changesToApprove []lateChange
	// postponedIn has the meeting that postponed an item to this one, by the item's id.
	postponedIn map[string]*aggregate.Aggregate

	// calledOff holds the meetings that were called off after people had written on these items for them.
	calledOff []*aggregate.Aggregate

	// withLaterNotes holds the meetings whose approved minutes got a note after laterNotesSince.
	withLaterNotes  []*aggregate.Aggregate
	laterNotesSince time.Time

	// frame is nil unless the session is read for its minutes.
	frame *minutesFrame

	hasItemsOfClose bool
	// lastEntryAt and earlierEnd are zero unless the session is open.
	lastEntryAt, earlierEnd time.Time
}

func readSession(ctx context.Context, ws *store.Workspace, id string, forMinutes bool) (*sessionRecord, error) {
	ws, seq, endTransaction, err := ws.Begin(ctx)
	if err != nil {
		return nil, err
	}
	defer endTransaction()

	r := &sessionRecord{seq: seq}
	if forMinutes {
		if ws, r.frame, err = readMinutesFrame(ctx, ws, id); err != nil {
			return nil, err
		}
		r.seq = cmp.Or(ws.ApprovalSeq(), seq)
	}

	r.now = ws.Now()
	if r.meeting, r.group, err = ws.GetWithInitiative(ctx, aggregate.Session, id); err != nil {
		return nil, err
	}

	if r.items, err = sessionItems(ctx, ws, r.meeting); err != nil {
		return nil, err
	}

	r.hasItemsOfClose = r.keepsItemsOfClose(ctx, ws)

	var errs [9]error
	r.privacyThreshold, errs[0] = ws.PrivacyThreshold(ctx, r.group.ID)
	r.decisions, errs[1] = ws.List(ctx, aggregate.Decision, id)
	r.jointDocuments, errs[2] = ws.DocumentsVotedOn(ctx, id, r.meeting.Session.Items...)
	r.sources, errs[3] = survey.ReadSources(ctx, ws, r.group.Initiative, id, r.items)
	if !r.isOver() {
		r.proposals, errs[4] = ws.UndecidedProposals(ctx, r.group.ID)
		r.disputedDecisions, errs[5] = ws.Linked(ctx, tables.DisputedDecisionToGroup, r.group.ID)
	}
	errs[6] = cmp.Or(r.loadMinutesApproval(ctx, ws), r.loadOpenPoints(ctx, ws), r.loadLateChanges(ctx, ws))
	errs[7] = r.loadCalledOff(ctx, ws)
	if !forMinutes && r.meeting.Session.CanEndByItself() {
		r.lastEntryAt, r.earlierEnd, errs[8] = aggregate.LastEntryAt(r.meeting, ws.Loader(ctx))
		// Each gesture sends this time to every phone, so it drops its fraction. It must not fall before the entry.
		r.lastEntryAt = r.lastEntryAt.Add(time.Second - 1).Truncate(time.Second)
	}
	if !forMinutes {
		errs[6] = cmp.Or(errs[6], r.loadPostponements(ctx, ws), r.loadLaterNotes(ctx, ws))
	}

	return r, cmp.Or(errs[:]...)
}

// isOver is also true for imported minutes of a past day that state no end, and so have no ClosedAt.
func (r *sessionRecord) isOver() bool { return r.meeting.Session.PhaseAt(r.now) == session.Closed }

// isImported also holds after a file has corrected the meeting, which then no longer says where it comes from.
func (r *sessionRecord) isImported() bool {
	meeting := r.meeting.Session
	isHeldLive := func(vote *aggregate.Aggregate) bool { return vote.Decision.HeldLive() }
	return r.isOver() && (!meeting.HeldLive() || meeting.Corrections > 0) && !slices.ContainsFunc(r.decisions, isHeldLive)
}

func sessionItems(
	ctx context.Context, ws *store.Workspace, meeting *aggregate.Aggregate,
) ([]*aggregate.Aggregate, error) {
	ids := append([]string{meeting.Session.CurrentItem}, meeting.Session.Items...)
	agendaItems, agendaErr := ws.FindAll(ctx, aggregate.Item, ids...)
	discussed, discussedErr := ws.Linked(ctx, tables.ItemToSession, meeting.ID)

	return store.Union(agendaItems, discussed), cmp.Or(agendaErr, discussedErr)
}

// getSession omits the attendance list (Seats) if the caller already has the current list, because decrypting the names
// is most of the cost in a large meeting.
func getSession(ctx context.Context, ws *store.Workspace, req *apiv1.GetSessionRequest) (*apiv1.SessionView, error) {
	record, err := readSession(ctx, ws, req.Session, req.ForMinutes)
	if err != nil {
		return nil, err
	}

	// Bring the decisions up to date with the current attendance and membership.
	attendance := aggregate.VoteContext(record.group, record.meeting)
	for i, vote := range record.decisions {
		record.decisions[i] = vote.WithRoom(attendance)
	}

	meeting, group := record.meeting.Session, record.group.Initiative
	agenda := record.buildAgenda(req)
	todos := record.facilitatorTodos(ctx, ws)
	now := record.now
	view := record.viewWithoutTexts()
	view.PeopleNeeded = uint32(attendance.PeopleNeeded(cmp.Or(meeting.OpenedAt, now)))

	clientCacheSeq := bus.KnownSequence(ctx)                   // the sequence of the client's cached view, or 0
	attendanceSeq := max(record.meeting.Seq, record.group.Seq) // ballots, for example, do not change the attendance
	// Send the attendance list if the client's copy is outdated, or is newer than this view and so may not match it.
	mustSendAttendance := clientCacheSeq < attendanceSeq || clientCacheSeq > record.seq
	abridgedAttendees := shortAttendanceList(meeting, req.SeatOf)
	view.SeatsOmitted, view.NoSeats = abridgedAttendees != nil, clientCacheSeq > 0 && len(meeting.Seats) == 0

	texts := ws
	if req.ForMinutes { // approved minutes have their own rules for names
		if texts, err = ws.AsApproved(ctx, req.Session); err != nil {
			return nil, err
		}
	}

	decrypter := texts.Decrypter().In(group).Truncating()
	err = decrypter.Build(ctx, func(decrypt present.Decrypt) {
		view.Session = summaryWithApproval(record.meeting, record.contestedSessionIDs, decrypt, now)
		view.Session.Imported = record.isImported()
		if record.previousSession != nil {
			view.PreviousMinutes = summaryWithApproval(record.previousSession, record.contestedSessionIDs, decrypt, now)
		}
		view.EarlierMinutes, view.OpenPoints = nil, record.openPointViews(decrypt)
		for _, earlier := range record.earlierSessions {
			view.EarlierMinutes = append(view.EarlierMinutes,
				summaryWithApproval(earlier, record.contestedSessionIDs, decrypt, now))
		}
		view.PreviousAgreements = record.previousAgreementViews(decrypt)
		view.LateChanges = record.lateChangeViews(record.lateChanges, decrypt)
		view.ChangesToApprove = record.lateChangeViews(record.changesToApprove, decrypt)
		view.UsualRule = present.StandingRule(usualRule(group, cmp.Or(meeting.OpenedAt, now)), decrypt)
		view.Tasks = present.Tasks(group, record.tasks(), decrypt)
		view.Documents, view.Dates = documentViews(meeting, group, decrypt), datesView(meeting, group, decrypt)
		view.Themes = survey.Themes(meeting.Themes, decrypt)
		view.AttendanceCorrections = attendanceCorrections(meeting, decrypt)
		if view.MinutesFrame = record.frame.view(decrypt, now); view.MinutesFrame != nil {
			view.MinutesFrame.OutcomesAtClose = record.outcomesAtClose(decrypt)
		}

		view.Waiting = todos
		for _, todo := range todos {
			if todo.Kind == apiv1.WaitingKind_WAITING_KIND_PROPOSAL {
				todo.Name = decrypt(findByID(record.proposals, todo.Item).Item.Title)
			}
		}
		view.Guests = attendeeViews(meeting.Guests, group, decrypt)
		if view.SeatsOmitted {
			view.Seats = attendeeViews(abridgedAttendees, group, decrypt)
		} else if mustSendAttendance {
			view.Seats = attendeeViews(meeting.Seats, group, decrypt)
		}

		view.Questionnaires = record.sources.ForSession(record.meeting.ID, decrypt, now)
		view.Items = nil // Build calls this function twice
		for _, entry := range agenda {
			view.Items = append(view.Items, record.agendaItemView(entry, req.WithoutLists, decrypt, now))
		}
	})
	if err != nil {
		return nil, err
	}

	if view.LaterNotes, err = record.laterNoteViews(ctx, ws); err != nil {
		return nil, err
	}

	if mustSendAttendance && !view.SeatsOmitted {
		view.Waiting = slices.Concat(todos, duplicateAttendees(meeting, group, decrypter.Text))
		if err := numberSeatedNamesakes(ctx, ws, record.group, view.Seats); err != nil {
			return nil, err
		}
	}

	record.sources.AddTurnout(ctx, ws, view.Questionnaires)
	for _, itemView := range view.Items {
		record.sources.AddTurnout(ctx, ws, itemView.Sources)
		voting.AddBallotBoxes(ctx, ws, itemView.Decisions...)
	}

	return view, nil
}

func (r *sessionRecord) viewWithoutTexts() *apiv1.SessionView {
	meeting, speaking := r.meeting.Session, r.measureSpeaking()
	view := &apiv1.SessionView{
		Sequence: r.seq, Sides: attendeesBySide(r.meeting), Lead: leadView(meeting),
		CurrentItem: meeting.CurrentItem, Paused: meeting.Paused, Floor: r.floorView(speaking), Talk: r.talkTimes(speaking),
		SmallCells: r.privacyThreshold, WithoutBreakSince: present.Time(meeting.WithoutBreakSince()),
		MinutesSequence: r.minutesSequence(), Management: present.Management(r.group.Initiative),

		MissingSides: uint32(aggregate.MissingSides(meeting, r.group.Initiative)), LastEntryAt: present.Time(r.lastEntryAt),
		EarlierEndAt: present.Time(r.earlierEnd),

		Unnamed: meeting.Unnamed,
		Unclear: meeting.Unclear,
		Calls:   uint32(len(meeting.Calls)),
	}

	view.ApprovedBy = meeting.ApprovedSince(view.MinutesSequence)

	if circle := meeting.Circle; circle != nil {
		view.Circle = &apiv1.CircleView{Form: circle.Form, Next: circle.Next, Spoke: circle.Spoke, Passed: circle.Passed}
	}
	if writing := meeting.Writing(); writing != nil {
		view.Writing = &apiv1.WritingView{Notes: writing.Notes}
	}
	for _, f := range meeting.Forms {
		view.Forms = append(view.Forms, &apiv1.FormView{
			Kind: f.Kind, Item: f.Item, At: present.Time(f.At), Until: present.Time(f.Until),
			Spoke: f.Spoke, Passed: f.Passed, Notes: f.Notes,
			Up: f.Up, Between: f.Between, Down: f.Down,
		})
	}

	return view
}

// minutesSequence returns the sequence of the last commit that changed the content of the minutes: the session, its
// contributions, its tasks, its decisions or their follow-up.
func (r *sessionRecord) minutesSequence() uint64 {
	lastSeq := max(r.meeting.Session.MinutesSeq, r.group.Initiative.TasksChangedSeq(r.meeting.ID))
	for _, storedItem := range r.items {
		lastSeq = max(lastSeq, storedItem.Item.SaidSeq[r.meeting.ID])
	}
	for _, vote := range r.decisions {
		lastSeq = max(lastSeq, vote.Decision.MinutesSeq)
		for _, act := range vote.Decision.Acts {
			if act.FromTasks && r.meeting.Session.Adoption.IsOfEarlierVersion { // their annex printed it
				lastSeq = max(lastSeq, act.Seq)
			}
		}
	}

	return lastSeq
}
