package evidence

import (
	"slices"
	"time"

	"tavolo/pkg/domain/aggregate"
	"tavolo/pkg/domain/initiative"
)

// This file reports how far sides and attendance rest on a facilitator's word.

func peopleWithSide(group *initiative.State) (participants []string) {
	for _, member := range group.Members {
		if group.PersonOf(member.Participant).Side.Constituency != "" && member.OrganisationKind() == "" {
			participants = append(participants, member.Participant)
		}
	}
	return participants
}

// SideChanges returns the people whose stated side, in the 48 hours before openedAt, came to differ from the one that
// they had before. It maps each to the log sequence of the last change. A first answer is no change.
func SideChanges(history []MembershipChange, openedAt time.Time) map[string]uint64 {
	history = slices.Clone(history)
	slices.SortStableFunc(history, compareMembershipChanges)

	earlierSides, changeSeqs := map[string]string{}, map[string]uint64{}
	for _, change := range history {
		earlier := earlierSides[change.Participant]
		switch {
		case change.At.After(openedAt):
		case !isShortlyBeforeVote(change.At, openedAt), earlier == "":
			if change.statesSide() {
				earlierSides[change.Participant] = change.For
			}
		case change.For == earlier:
			delete(changeSeqs, change.Participant)
		default:
			changeSeqs[change.Participant] = change.Seq
		}
	}

	return changeSeqs
}

func sideChangeFindings(d *aggregate.Aggregate, changes RecentChanges) []Finding {
	finding := newFinding(SideChanged, d, d.Decision.OpenedSeq)
	for _, elector := range d.Decision.Electors {
		if seq, hasChanged := changes.Sides[elector.Participant]; hasChanged {
			finding.People++
			finding.Evidence = append(finding.Evidence, seq)
			finding.Groups = appendNew(finding.Groups, constituencyGroupID(elector.Constituency))
		}
	}

	if finding.People == 0 {
		return nil
	}
	slices.Sort(finding.Groups)
	return []Finding{finding}
}

func correctedSideFindings(d *aggregate.Aggregate) []Finding {
	if seqs := d.Decision.RaisedBySideSeqs; len(seqs) > 0 {
		return []Finding{newFinding(SideCorrected, d, slices.Clone(seqs)...)}
	}
	return nil
}

// ForPublication returns the findings that a report or signed figures may count.
func ForPublication(findings []Finding) []Finding {
	return slices.DeleteFunc(findings, func(f Finding) bool { return f.Code == SideCorrected })
}

func attendanceFindings(meeting *aggregate.Aggregate) []Finding {
	corrections := meeting.Session.AttendanceCorrections
	if len(corrections) == 0 {
		return nil
	}

	finding := Finding{
		Code: AttendanceCorrected, Initiative: initiativeOf(meeting.ID), At: meeting.Session.OpenedAt,
		Decisions: slices.Clone(meeting.Session.Votes),
	}
	var people []string
	for _, correction := range corrections {
		people = appendNew(people, correction.Participant)
		finding.Evidence = append(finding.Evidence, correction.Seq)
	}

	finding.People = len(people)
	return []Finding{finding}
}
