package item

import (
	"slices"
	"strconv"
	"time"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/decider"
	"tavolo/pkg/domain/decision"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// Contributions to an item are numbered 1, 2, 3 … within each session. A proposal
// may replace an earlier one, and name the contribution that it takes up. A turn
// to speak becomes a contribution when it ends; its text can be added later.

// Contribution is one recorded contribution, with its time and its commit.
type Contribution struct {
	*eventv1.ContributionRecorded
	At time.Time
	// Words is the text, as sealed in the log.
	Words decider.Words
	Seq   uint64
	// SortedSeq is the last commit that changed the kind, and SortedAt the latest
	// time of such a change. They may belong to different commits, because changes
	// can be recorded out of order. Both are zero if the kind never changed.
	SortedAt  time.Time
	SortedSeq uint64
	// Corrections is the number of earlier texts, which are destroyed. CorrectedAt is the time of the last correction.
	Corrections uint32
	CorrectedAt time.Time
	// OwnHand means that the speakers wrote the text themselves, while signed in.
	OwnHand bool
	// Withdrawn means that the speaker withdrew the text. Hidden means that the facilitator hid it, for a Reason.
	Withdrawn, Hidden bool
	Reason            decider.Words
	// Forgotten means that the text was destroyed because it contains something about another person.
	Forgotten bool
}

// In returns the contributions of one session, in order.
func (s *State) In(session string) []Contribution {
	var in []Contribution
	for _, c := range s.Contributions {
		if c.Session == session {
			in = append(in, c)
		}
	}
	return in
}

func record(s *State, c *commandv1.RecordContributions, roll decision.Roll, at *timestamppb.Timestamp) ([]*eventv1.Event, error) {
	if err := s.checkDiscussed(); err != nil {
		return nil, err
	}
	if len(c.Contributions) == 0 {
		return nil, decider.Refuse("item/nothing-said")
	}

	said := s.recordedIn(c.Session)
	var events []*eventv1.Event
	for _, x := range c.Contributions {
		r, err := nextContribution(x, c.Session, said, roll)
		if err != nil {
			return nil, err
		}
		said = append(said, r)
		events = append(events, eventv1.NewEvent(at, r))
	}

	return events, nil
}

func correct(s *State, c *commandv1.CorrectContributions, actor *eventv1.Actor, roll decision.Roll) (*eventv1.ContributionsCorrected, error) {
	if err := s.checkReplaceable(c.Session, actor); err != nil {
		return nil, err
	}

	fact := &eventv1.ContributionsCorrected{Session: c.Session}
	for _, x := range c.Contributions {
		r, err := nextContribution(x, c.Session, fact.Contributions, roll)
		if err != nil {
			return nil, err
		}
		if was := s.existing(r); was != nil && was.Withdrawn {
			r.Text = nil // importing a file does not restore a withdrawn text
		}
		fact.Contributions = append(fact.Contributions, r)
	}

	for _, x := range s.In(c.Session) {
		fact.DestroyedKeys = append(fact.DestroyedKeys, decider.Keys(x.Text)...)
	}

	return fact, nil
}

// checkDiscussed refuses items that cannot be on an agenda.
func (s *State) checkDiscussed() error {
	if s.Phase == Withdrawn || s.Phase == Refused {
		return decider.Refuse("item/not-on-any-agenda")
	}
	return nil
}

func (s *State) recordedIn(session string) []*eventv1.ContributionRecorded {
	var said []*eventv1.ContributionRecorded
	for _, c := range s.In(session) {
		said = append(said, c.ContributionRecorded)
	}
	return said
}

// nextContribution returns the next contribution of a session, after those in before.
func nextContribution(
	c *commandv1.Contribution, session string, before []*eventv1.ContributionRecorded, roll decision.Roll,
) (*eventv1.ContributionRecorded, error) {
	for _, id := range []string{c.By, c.EnteredBy} {
		if err := checkEnrolled(roll, id); err != nil {
			return nil, err
		}
	}

	number := len(before) + 1
	switch {
	case c.By == "":
		return nil, decider.Refuse("item/nobody-said-it")
	case c.Kind == eventv1.ContributionKind_CONTRIBUTION_KIND_UNSPECIFIED:
		return nil, decider.Refuse("item/contribution-without-kind")
	case int(c.Answers) >= number:
		return nil, decider.Refuse("item/answers-nothing", "answers", strconv.Itoa(int(c.Answers)))
	case c.Reply != eventv1.Reply_REPLY_UNSPECIFIED && c.Answers == 0:
		return nil, decider.Refuse("item/reply-without-answer")
	case int(c.TakesUp) >= number:
		return nil, decider.Refuse("item/takes-up-nothing", "number", strconv.Itoa(int(c.TakesUp)))
	case c.Amends != 0 && c.Kind != proposal:
		return nil, decider.Refuse("item/amends-without-proposal")
	case c.Amends != 0 && (int(c.Amends) >= number || before[c.Amends-1].Kind != proposal):
		return nil, decider.Refuse("item/amends-nothing", "number", strconv.Itoa(int(c.Amends)))
	}

	return &eventv1.ContributionRecorded{
		Session: session, Number: uint32(number), By: c.By, Kind: c.Kind, Seconds: c.Seconds,
		Text: c.Text.GetSealed(), Answers: c.Answers, Reply: c.Reply, EnteredBy: c.EnteredBy, Amends: c.Amends, TakesUp: c.TakesUp,
		ReportsOn: c.ReportsOn,
	}, nil
}

const proposal = eventv1.ContributionKind_CONTRIBUTION_KIND_PROPOSAL

func (s *State) contribution(session string, number uint32) int {
	return slices.IndexFunc(s.Contributions, func(c Contribution) bool { return c.Session == session && c.Number == number })
}

// evolveContributions folds the events about contributions.
func (s *State) evolveContributions(f decider.Fact) {
	at, session := f.Event.OccurredAt.AsTime(), ""
	switch e := f.Event.Fact.(type) {
	case *eventv1.Event_ContributionRecorded:
		session = e.ContributionRecorded.Session
		s.Contributions = append(s.Contributions, newContribution(e.ContributionRecorded, at, f))
	case *eventv1.Event_ContributionsCorrected:
		session = e.ContributionsCorrected.Session
		kept := slices.DeleteFunc(slices.Clone(s.Contributions), func(c Contribution) bool { return c.Session == session })
		for _, c := range e.ContributionsCorrected.Contributions {
			kept = append(kept, newContribution(c, at, f).withHistoryOf(s.existing(c)))
		}
		s.Contributions = kept
	case *eventv1.Event_ContributionWorded:
		session = e.ContributionWorded.Session
		i := s.contribution(session, e.ContributionWorded.Number)
		if i < 0 {
			return
		}
		s.Contributions[i] = reworded(s.Contributions[i], e.ContributionWorded, at, f)
	case *eventv1.Event_ContributionWithdrawn:
		session = e.ContributionWithdrawn.Session
		s.changeContribution(session, e.ContributionWithdrawn.Number, func(c *Contribution) { c.removeText() })
	case *eventv1.Event_ContributionForgotten:
		session = e.ContributionForgotten.Session
		s.changeContribution(session, e.ContributionForgotten.Number, func(c *Contribution) {
			c.removeText()
			c.Forgotten, c.Reason = true, f.Words("reason", e.ContributionForgotten.Reason)
		})
	case *eventv1.Event_ContributionHidden:
		session = e.ContributionHidden.Session
		s.changeContribution(session, e.ContributionHidden.Number, func(c *Contribution) {
			c.Hidden, c.Words.Hidden, c.Reason = !e.ContributionHidden.Shown, !e.ContributionHidden.Shown, f.Words("reason", e.ContributionHidden.Reason)
		})
	default:
		return
	}

	if s.SaidSeq == nil {
		s.SaidSeq = map[string]uint64{}
	}

	s.SaidSeq[session] = f.Seq
}

func newContribution(c *eventv1.ContributionRecorded, at time.Time, f decider.Fact) Contribution {
	return Contribution{
		ContributionRecorded: c, At: at, Words: f.Words("text", c.Text).By(c.By), Seq: f.Seq,
		OwnHand: c.Text != nil && recordedBySpeaker(f, c.By),
	}
}

// reworded returns the contribution with its new text or kind. It
// clones the recorded event, which other copies of the state share.
func reworded(c Contribution, w *eventv1.ContributionWorded, at time.Time, f decider.Fact) Contribution {
	r := proto.CloneOf(c.ContributionRecorded)
	if w.Kind != r.Kind {
		r.Kind, c.SortedSeq = w.Kind, f.Seq
		if at.After(c.SortedAt) {
			c.SortedAt = at
		}
	}

	if w.Text != nil {
		if r.Text != nil || c.Withdrawn {
			c.Corrections, c.CorrectedAt = c.Corrections+1, at
		}
		r.Text, r.EnteredBy, c.Words, c.OwnHand = w.Text, w.EnteredBy, f.Words(
			"text", w.Text,
		).By(r.By), recordedBySpeaker(f, r.By)
		c.Withdrawn, c.Hidden, c.Forgotten, c.Reason = false, false, false, decider.Words{}
	}

	c.ContributionRecorded = r
	return c
}
