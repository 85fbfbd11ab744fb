package evidence

import (
	"cmp"
	"slices"
	"time"

	"tavolo/pkg/domain/decision"
	"tavolo/pkg/domain/role"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// FirstPage is what is said first about a department (docs/rules/figures.md, "The overview").
type FirstPage struct {
	// Rows has one row for each of decision.Matters.
	Rows []MatterRow
	// MatterAssumed counts decisions in the rows. MatterUnknown and ToOtherBodies count decisions that are in none.
	MatterAssumed, MatterUnknown, ToOtherBodies int
	Requests                                    RequestCounts
	LongestWaits                                []Quote
	Proposals                                   UsersProposals
	Visits                                      []Visit
	NextSteps                                   []NextStep
	// AnswersWithheld is true if some secret answers are in no total, so that more may have been confirmed.
	AnswersWithheld bool
}

// Plans returns the row of plans, which is the first.
func (p FirstPage) Plans() MatterRow { return p.Rows[0] }

// Quote is a decision whose wording a page shows.
type Quote struct {
	Decision string // full id
	At       time.Time
	// PassedOn marks a request that waits for another body.
	PassedOn bool
}

// MatterRow is the role of service users in the decisions on one matter.
type MatterRow struct {
	Matter eventv1.Matter
	Word   RowWord
	// Roles is what the record says, including the roles in questioned agreements.
	Roles      RoleCount
	Parts      []RowPart
	Progress   RowProgress
	Peers      PeersDecided
	AnswersDue AnswersDue
}

// RowWord sums up a row, for programs. Its values are part of the API and must not change.
type RowWord string

// The values of RowWord.
const (
	WordDecisive     = RowWord(role.Decisive)
	WordConsultative = RowWord(role.Consultative)
	WordNone         = RowWord(role.None)
	WordOther        = RowWord(role.Other)

	WordNotConfirmed RowWord = "not_confirmed"
	WordQuestioned   RowWord = "questioned"
	WordTooFew       RowWord = "too_few"
	WordNothing      RowWord = "nothing"
)

// RowPart is the decisions of a row that have the same role, or that are questioned.
type RowPart struct {
	// Kind is one of PartKinds.
	Kind                 RowWord
	Decisions, Confirmed int
	Latest               []Quote
	// Results counts the decisions by the API's ResultCount.code. It is nil unless service users had a say.
	Results map[string]int
}

// PartKinds returns the kinds of a row's parts, in the order in which pages count them.
func PartKinds() []RowWord {
	return []RowWord{WordDecisive, WordConsultative, WordNone, WordOther, WordQuestioned}
}

// CanBeConfirmed reports whether the confirmations of this part are counted.
func (p RowPart) CanBeConfirmed() bool { return p.Kind == WordDecisive || p.Kind == WordConsultative }

// UsersProposals says what came of the items that service users proposed.
type UsersProposals struct {
	Raised, Passed, Failed int
	Listed                 []Proposal
}

const (
	quotesPerPart   = 2
	listedWaits     = 3
	listedProposals = 5
)

// FirstPage returns the first page about the period, as read at asOf.
func (r PeriodData) FirstPage(asOf time.Time) FirstPage {
	page := FirstPage{
		Requests: r.Requests, LongestWaits: firstOf(r.Waits, listedWaits), Proposals: r.usersProposals(), Visits: r.Visits,
	}

	var inRows []*Vote
	for i := range r.Votes {
		switch v := &r.Votes[i]; {
		case v.Row() != eventv1.Matter_MATTER_UNSPECIFIED:
			inRows = append(inRows, v)
			if v.MatterAssumed {
				page.MatterAssumed++
			}
			page.AnswersWithheld = page.AnswersWithheld || v.isAnswerWithheld
		case !v.CountsInRoleStats(), v.isReplaced:
		case v.isForOtherBody:
			page.ToOtherBodies++
		default:
			page.MatterUnknown++
		}
	}

	slices.SortFunc(inRows, func(a, b *Vote) int {
		return cmp.Or(b.ClosedAt.Compare(a.ClosedAt), cmp.Compare(b.Decision, a.Decision))
	})
	for _, matter := range decision.Matters() {
		page.Rows = append(page.Rows, matterRow(matter, inRows, asOf))
	}
	page.NextSteps = page.nextSteps(r.Waits, inRows, asOf)
	return page
}

// Row returns the matter in whose row the decision counts. It is unspecified if it counts in none.
func (v *Vote) Row() eventv1.Matter {
	if !v.CountsInRoleStats() || v.isReplaced {
		return eventv1.Matter_MATTER_UNSPECIFIED
	}
	return v.Matter
}

func (v *Vote) partKind() RowWord {
	if v.Questioned {
		return WordQuestioned
	}
	return RowWord(v.Role)
}

func (v *Vote) mayBeQuoted() bool { return !v.Questioned || !v.fewCouldAnswer }

func (v *Vote) quote() Quote { return Quote{Decision: v.Decision, At: v.ClosedAt} }

func matterRow(matter eventv1.Matter, latestFirst []*Vote, asOf time.Time) MatterRow {
	row, parts, isDeniedAtVisit := MatterRow{Matter: matter}, map[RowWord]RowPart{}, false
	for _, v := range latestFirst {
		if v.Matter != matter {
			continue
		}

		row.Roles.add(v.Role)
		row.Progress.add(v, asOf)
		row.Peers.add(v)
		isDeniedAtVisit = isDeniedAtVisit || v.isDeniedAtVisit
		part := parts[v.partKind()]
		part.count(v)
		if v.isConfirmed && part.CanBeConfirmed() {
			part.Confirmed++
		}
		if part.CanBeConfirmed() {
			row.AnswersDue.keepSoonest(v, asOf)
		}
		if len(part.Latest) < quotesPerPart && v.mayBeQuoted() {
			part.Latest = append(part.Latest, v.quote())
		}
		parts[part.Kind] = part
	}

	for _, kind := range PartKinds() {
		if part, found := parts[kind]; found {
			row.Parts = append(row.Parts, part)
		}
	}

	switch decisions := row.Roles.Cases(); {
	case decisions == 0:
		row.Word = WordNothing
	case isDeniedAtVisit:
		row.Word = WordQuestioned
	case decisions < role.LeastIncluded:
		row.Word = WordTooFew
	case 2*parts[WordQuestioned].Decisions >= decisions:
		row.Word = WordQuestioned
	case row.Roles.Median() == role.Decisive && 2*parts[WordDecisive].Confirmed <= row.Roles.Decisive:
		row.Word = WordNotConfirmed
	default:
		row.Word = RowWord(row.Roles.Median())
	}
	return row
}

func (r PeriodData) usersProposals() (proposals UsersProposals) {
	own := filter(r.Proposals, func(p *Proposal) bool { return p.ByUser })
	for _, p := range own {
		switch p.Result {
		case ProposalPassed:
			proposals.Passed++
		case ProposalFailed:
			proposals.Failed++
		}
	}

	slices.SortStableFunc(own, func(a, b Proposal) int { return b.proposedAt.Compare(a.proposedAt) })
	onPlans := filter(own, func(p *Proposal) bool { return p.isOnPlans })
	others := filter(own, func(p *Proposal) bool { return !p.isOnPlans })
	proposals.Raised, proposals.Listed = len(own), firstOf(append(onPlans, others...), listedProposals)
	return proposals
}

func firstOf[T any](list []T, most int) []T { return list[:min(len(list), most)] }
