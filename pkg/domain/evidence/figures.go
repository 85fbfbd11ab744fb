package evidence

import (
	"slices"
	"time"

	"tavolo/pkg/domain/role"
)

// Figures over many decisions for one view of users. They are shown beside the roles and never change them.

// LeastDivergent is the number of divergent decisions that conditional success requires. With fewer, the figure
// mostly shows chance.
const LeastDivergent = 5

// Success is how often the outcome was what most users wanted.
type Success struct {
	// All is the share among decisions in which a majority of users wanted the same. It includes decisions on which
	// everyone agreed, so it does not measure influence.
	All Share
	// Divergent is the share among decisions in which most professionals wanted the opposite, which is the
	// meaningful figure. It must not be shown with fewer than LeastDivergent decisions (Enough).
	Divergent Share
	Interval  Interval
	Enough    bool
	Decisions []string // the divergent ones, full ids
}

// professionals is the group that conditional success compares users with.
const professionals = "constituency:professional"

// Success compares the users' majority with the outcome, in decisions with open ballots.
func (r *Reading) Success(view string, from, to time.Time) Success {
	var s Success
	for _, d := range r.decisions {
		e := d.users.of(view)
		if e.success == "" || !inPeriod(d.at, from, to) {
			continue
		}
		s.All.count(e.success == "yes")
		if e.divergent {
			s.Divergent.count(e.success == "yes")
			s.Decisions = append(s.Decisions, d.id)
		}
	}

	s.Interval, s.Enough = s.Divergent.Wilson(), s.Divergent.Whole >= LeastDivergent
	return s
}

// Join adds the successes of another workspace.
func (s Success) Join(o Success) Success {
	s.All, s.Divergent = s.All.plus(o.All), s.Divergent.plus(o.Divergent)
	s.Decisions = append(slices.Clone(s.Decisions), o.Decisions...)
	s.Interval, s.Enough = s.Divergent.Wilson(), s.Divergent.Whole >= LeastDivergent
	return s
}

func (s *Share) count(is bool) {
	s.Whole++
	if is {
		s.Part++
	}
}

func (s Share) plus(o Share) Share { return Share{s.Part + o.Part, s.Whole + o.Whole} }

// Voice is the users' share of the discussion.
type Voice struct {
	// Seconds is the users' share of speaking time in sessions that measured it. Turns is their share of
	// contributions in all sessions.
	Seconds, Turns Share
	// Expected is the users' speaking time if everyone in each session had spoken equally long.
	Expected float64
	// Sessions counts the sessions with measured time.
	Sessions int
	// Gini is the Gini coefficient of speaking time among all participants: 0 if all spoke equally long, near 1 if
	// one person spoke.
	Gini float64
}

// Ratio returns the users' speaking time relative to their number; 1 is proportional. ok is false without measured
// time.
func (v *Voice) Ratio() (ratio float64, ok bool) {
	if v.Expected == 0 {
		return 0, false
	}
	return float64(v.Seconds.Part) / v.Expected, true
}

// Voice evaluates the sessions that began in a period.
func (r *Reading) Voice(view string, from, to time.Time) Voice {
	var v Voice
	var spoken []int
	for _, s := range r.sessions {
		if !inPeriod(s.at, from, to) {
			continue
		}

		v.Turns = v.Turns.plus(Share{s.usersTurns.of(view), s.turns})
		if s.seconds == 0 {
			continue
		}

		v.Sessions++
		v.Seconds = v.Seconds.plus(Share{s.usersSeconds.of(view), s.seconds})
		v.Expected += float64(s.seconds) * float64(s.users.of(view)) / float64(s.seats)
		spoken = append(spoken, s.spoken...)
	}

	v.Gini = gini(spoken)
	return v
}

// gini returns the Gini coefficient of amounts, or 0 if their sum is 0.
func gini(amounts []int) float64 {
	slices.Sort(amounts)
	weighted, sum := 0, 0
	for i, x := range amounts {
		weighted += (2*(i+1) - len(amounts) - 1) * x
		sum += x
	}

	if sum == 0 {
		return 0
	}

	return float64(weighted) / (float64(len(amounts)) * float64(sum))
}

// Agenda shows who set the agenda, the second face of power.
type Agenda struct {
	// Decided is the share of users' items among decided items with a recorded proposer.
	Decided Share
	// Unattributed counts decided items without a recorded proposer.
	Unattributed int
	// Refused is the share of users' items that were refused for the agenda, RefusedOthers that of all other items.
	Refused, RefusedOthers Share
	RefusedItems           []string // full ids
	// DaysToAdmission is the median time from proposal to admission of users' items, whose number is Admitted. The
	// Others fields cover all other items.
	DaysToAdmission, DaysToAdmissionOthers float64
	Admitted, AdmittedOthers               int
}

// Agenda evaluates the items proposed in a period. The roll determines whether a proposer is a user.
func (r *Reading) Agenda(view string, from, to time.Time) Agenda {
	return AgendaOver([]*Reading{r}, view, from, to)
}

// AgendaOver is Agenda over several readings together.
func AgendaOver(readings []*Reading, view string, from, to time.Time) Agenda {
	var a Agenda
	var days, daysOthers []float64
	for _, r := range readings {
		for n := range r.items {
			i := &r.items[n]
			if !inPeriod(i.at, from, to) {
				continue
			}

			if i.by == "" {
				if i.decided {
					a.Unattributed++
				}
				continue
			}

			users := i.users.of(view)
			if i.decided {
				a.Decided.count(users)
			}

			refused, waits := &a.RefusedOthers, &daysOthers
			if users {
				refused, waits = &a.Refused, &days
			}

			refused.count(i.refused)
			if !i.admitted.IsZero() {
				*waits = append(*waits, i.admitted.Sub(i.at).Hours()/24)
			}
			if users && i.refused {
				a.RefusedItems = append(a.RefusedItems, i.id)
			}
		}
	}

	a.DaysToAdmission, a.Admitted = median(days), len(days)
	a.DaysToAdmissionOthers, a.AdmittedOthers = median(daysOthers), len(daysOthers)
	return a
}

// Reach is what the users' votes could achieve: before the vote under the rule, and afterwards with the actual
// ballots.
type Reach struct {
	// Pivotal is the share of decisions that would have had another outcome without the users' ballots, where that
	// is known.
	Pivotal Share
	// MedianPower is the median power of the users voting together, in [0,1], over the WithPower decisions where it
	// is defined. In WithoutPower of them it is 0.
	MedianPower             float64
	WithPower, WithoutPower int
	// MedianMargin is the median of the smallest number of users' ballots that would have changed the outcome, over
	// the WithMargin decisions where they could have.
	MedianMargin float64
	WithMargin   int
}

// Reach evaluates the decisions closed in a period.
func (r *Reading) Reach(view string, from, to time.Time) Reach {
	var out Reach
	var powers, margins []float64
	for _, d := range r.decisions {
		if !inPeriod(d.at, from, to) {
			continue
		}

		e := d.users.of(view)
		if e.pivotal == role.IsPivotal || e.pivotal == role.NotPivotal {
			out.Pivotal.count(e.pivotal == role.IsPivotal)
		}
		if e.power >= 0 {
			powers = append(powers, e.power)
		}
		if e.power == 0 {
			out.WithoutPower++
		}
		if e.margin > 0 {
			margins = append(margins, float64(e.margin))
		}
	}

	out.MedianPower, out.WithPower, out.MedianMargin, out.WithMargin = median(powers), len(powers), median(margins), len(margins)
	return out
}

// Figures has all figures of one workspace.
type Figures struct {
	View           string
	Reach          Reach
	Success        Success
	Voice          Voice
	Agenda         Agenda
	Responsiveness Responsiveness
	Changes        Changes
	Implementation Implementation
}

// Figures computes all figures of a period from the facts known at an instant.
func (r *Reading) Figures(view string, from, to, asOf time.Time) Figures {
	return Figures{view, r.Reach(view, from, to), r.Success(view, from, to), r.Voice(view, from, to), r.Agenda(view, from, to), r.Responsiveness(view, from, to, asOf), r.Changes(view, from, to), r.Implementation(from, to, asOf)}
}

// UserView reports whether who is one of the two views of users.
func UserView(who string) bool { return who == Strict || who == Broad }
