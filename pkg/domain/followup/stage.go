package followup

// Stage is how far an adopted outcome has come. It is the outcome's label, unless a member questions the outcome or its
// day has passed.
type Stage string

// The values of Stage.
const (
	Unsent     Stage = "unsent"
	Waiting    Stage = "waiting"
	PassedOn   Stage = "passed_on"
	Unanswered Stage = "unanswered" // the group stopped waiting
	Answered   Stage = "answered"   // only an open question
	Refused    Stage = "refused"

	Accepted        Stage = "accepted"
	AcceptedInPart  Stage = "accepted_in_part"
	Decided         Stage = "decided"
	DecidedByOthers Stage = "decided_by_others"
	InProgress      Stage = "in_progress"
	Done            Stage = "done"

	CalledOff Stage = "called_off" // by the group
	Replaced  Stage = "replaced"   // by the group
	Blocked   Stage = "not_done"   // by others
	Reversed  Stage = "reversed"   // by others
)

// Waits reports whether a request has left the group, which waits for its answer.
func (s Stage) Waits() bool { return s == Waiting || s == PassedOn }

// LacksAnswer is also true before a request is sent, and after the group has stopped waiting.
func (s Stage) LacksAnswer() bool { return s.Waits() || s == Unsent || s == Unanswered }

// IsToBeDone reports whether a decision or a granted request remains to be carried out.
func (s Stage) IsToBeDone() bool {
	return s == Accepted || s == AcceptedInPart || s == Decided || s == DecidedByOthers || s == InProgress
}

// IsGivenUp reports whether the group itself no longer wants the outcome, so that no answer can change it.
func (s Stage) IsGivenUp() bool { return s == CalledOff || s == Replaced }

// HasEnded reports whether the group or others have stopped the outcome.
func (s Stage) HasEnded() bool { return s.IsGivenUp() || s == Blocked || s == Reversed }
