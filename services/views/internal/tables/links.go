package tables

import (
	"maps"
	"slices"
	"time"

	"tavolo/pkg/domain/aggregate"
	"tavolo/pkg/domain/decision"
	"tavolo/pkg/domain/item"
	"tavolo/pkg/domain/questionnaire"
	"tavolo/pkg/domain/session"
)

// Relation is a kind of link from an aggregate to a target, such as from an item to a session in which it was
// discussed. Links follow from the aggregate's current state. They let queries find an aggregate without loading all
// others of its initiative.
type Relation string

// The relations. Each comment reads "from the aggregate to the target".
const (
	DiscussedIn Relation = "discussed" // from an item to each session in which it has contributions
	SpokenBy    Relation = "spoken"    // from an item to each pair of speaker and session (see Speech)
	FiledBy     Relation = "filed"     // from a session to each participant who uploaded a document
	ProposedIn  Relation = "proposed"  // from an item to its initiative, until it is admitted, refused or withdrawn
	AcceptedIn  Relation = "accepted"  // from an admitted item to its initiative
	DealtWith   Relation = "dealt"     // from a closed session to each agenda item; At is the closing time
	RefusedIn   Relation = "refused"   // from an item to its initiative; At is the time of its last refusal
	LedBy       Relation = "led"       // from a session to the participant who leads it
	PartOf      Relation = "part"      // from a working group's session to its plenary session
	HeldIn      Relation = "held"      // from a closed plenary session to its initiative; At is the opening time
	ApprovedIn  Relation = "approved"  // from a session to the later session that approved its minutes
	ContestedIn Relation = "contested" // from a disputed decision to its initiative
	AsksAbout   Relation = "about"     // from a questionnaire to its agenda item
	AsksIn      Relation = "asks"      // from a questionnaire to the session whose participants answer it
	OpenIn      Relation = "open"      // from an open questionnaire to its initiative
	TabledOn    Relation = "tabled"    // from a joint document to each item under which a passage is discussed
)

// Link is a reference from an aggregate to a target, as stored in the "link" table.
type Link struct {
	Relation Relation
	Target   string // the id of an aggregate or of a participant, or the result of Speech
	At       int64  // unix ms; 0 unless the relation has a time
}

// Speech returns the target of a SpokenBy link: the speaker and the session, separated by a space.
func Speech(participant, sessionID string) string { return participant + " " + sessionID }

// Links returns an aggregate's references to other aggregates and to people, without duplicates. They are stored as an
// index, so that queries can find, for example, the agenda items that were discussed in a session.
func Links(agg *aggregate.Aggregate) []Link {
	links := map[Link]bool{}
	add := func(relation Relation, target string) {
		if target != "" {
			links[Link{Relation: relation, Target: target}] = true
		}
	}
	addWithTime := func(relation Relation, target string, at time.Time) {
		links[Link{Relation: relation, Target: target, At: at.UnixMilli()}] = true
	}

	initiativeID := InitiativeID(agg.ID)
	switch agg.Kind {
	case aggregate.Item:
		for sessionID := range agg.Item.SaidSeq { // has a key for each session with contributions
			add(DiscussedIn, sessionID)
		}
		for _, c := range agg.Item.Contributions {
			add(SpokenBy, Speech(c.By, c.Session))
		}
		switch agg.Item.Phase {
		case item.Proposed:
			add(ProposedIn, initiativeID)
		case item.Admitted:
			add(AcceptedIn, initiativeID)
		}
		if !agg.Item.RefusedAt.IsZero() {
			addWithTime(RefusedIn, initiativeID, agg.Item.RefusedAt)
		}
	case aggregate.Session:
		meeting := agg.Session
		add(LedBy, meeting.Lead)
		for _, document := range meeting.Documents {
			add(FiledBy, document.By)
		}
		add(PartOf, meeting.PartOf)
		add(ApprovedIn, meeting.Adoption.BySession) // the later session that approved the minutes
		if meeting.Phase == session.Closed {
			if meeting.PartOf == "" { // a plenary session, not a working group's
				addWithTime(HeldIn, initiativeID, meeting.OpenedAt)
			}
			for _, itemID := range meeting.Items {
				addWithTime(DealtWith, itemID, meeting.ClosedAt)
			}
		}
	case aggregate.Decision:
		if vote := agg.Decision; vote.Disputed && vote.Phase != decision.Struck {
			add(ContestedIn, initiativeID)
		}
	case aggregate.Questionnaire:
		add(AsksAbout, agg.Questionnaire.Item)
		add(AsksIn, agg.Questionnaire.Session)
		if agg.Questionnaire.Phase == questionnaire.Open {
			add(OpenIn, initiativeID)
		}
	case aggregate.JointDocument:
		for _, passage := range agg.JointDocument.Passages {
			for _, agendaEntry := range passage.Tabled { // "tabled" means put on the agenda
				add(TabledOn, agendaEntry.Item)
			}
		}
	}

	return slices.Collect(maps.Keys(links))
}
