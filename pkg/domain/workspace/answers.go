package workspace

import (
	"cmp"
	"regexp"
	"slices"
	"time"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/decider"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// Answer is the department's comment on a caution: a warning in the evaluation of a period (docs/rules/figures.md).
type Answer struct {
	// Caution is the code of the warning that the comment is about. If the warning concerns one robustness check or
	// finding, Subject is the code of that check or finding.
	Caution, Subject string
	// From (inclusive) and To (exclusive) delimit the comment's period. From is zero if the period has no start.
	From, To time.Time
	// Text is the comment. It is empty if this entry withdraws an earlier comment.
	Text decider.Words
	At   time.Time
}

// CommentOn returns the department's latest comment on a caution (a warning in its evaluation). It considers only
// comments whose period overlaps [start, end); a zero end is unbounded. found is false if there is no such comment, or
// if it was withdrawn.
func (s *State) CommentOn(caution, subject string, start, end time.Time) (comment Answer, found bool) {
	for _, c := range slices.Backward(s.Answers) {
		beginsBeforeEnd := end.IsZero() || c.From.Before(end)
		overlaps := beginsBeforeEnd && c.To.After(start)
		if c.Caution == caution && c.Subject == subject && overlaps {
			isWithdrawal := c.Text.Sealed == nil // an entry without text withdraws the earlier comment
			return c, !isWithdrawal
		}
	}
	return Answer{}, false
}

// CautionCodes lists the cautions (warnings in an evaluation) on which a department can comment. It copies
// evidence.CautionCodes to avoid an import cycle. A test in package evidence checks that the two lists are equal.
var CautionCodes = []string{
	"no_role", "not_invited", "proposals_failed", "vetoed", "outvoted", "not_carried_out", "reversed", "few_users",
	"light_votes", "abstained", "same_meeting", "fragile", "decided_alone", "unrecorded", "left_out", "deferred",
	"one_meeting", "totals_only", "relabelled", "frequent_finding", "unanswered", "new_users", "no_due_date",
	"few_proposals", "few_turns",
}

// subjectPattern matches the code of a robustness check or a finding. It keeps free text out of an unencrypted field.
var subjectPattern = regexp.MustCompile(`^[a-z_]{1,32}$`)

// answerCaution handles the AnswerCaution command: a department comments on a caution (a warning in its evaluation). If
// the command gives no end for the comment's period, the period ends now, so that it excludes later years.
func (s *State) answerCaution(c *commandv1.AnswerCaution, now time.Time) (proto.Message, error) {
	if err := s.requireFounded(c.Workspace); err != nil {
		return nil, err
	}

	periodEnd := cmp.Or(c.To, timestamppb.New(now))
	isKnownCaution := slices.Contains(CautionCodes, c.Caution)
	isValidSubject := c.Subject == "" || subjectPattern.MatchString(c.Subject)
	isEmptyPeriod := c.From != nil && !c.From.AsTime().Before(periodEnd.AsTime())
	if !isKnownCaution || !isValidSubject || isEmptyPeriod {
		return nil, decider.Refuse("command/malformed")
	}

	return &eventv1.CautionAnswered{
		Caution: c.Caution, Subject: c.Subject, From: c.From, To: periodEnd, Text: c.Text.GetSealed(),
	}, nil
}

// evolveCautionComment records the department's comment on a caution (a warning in its evaluation).
func (s *State) evolveCautionComment(e *eventv1.CautionAnswered, f decider.Fact) {
	comment := Answer{
		Caution: e.Caution, Subject: e.Subject, To: e.To.AsTime(), Text: f.Words("text", e.Text),
		At: f.Event.OccurredAt.AsTime(),
	}
	if e.From != nil {
		comment.From = e.From.AsTime()
	}
	s.Answers = append(slices.Clip(s.Answers), comment) // Clip forces a copy, because clones of the state share the slice
}
