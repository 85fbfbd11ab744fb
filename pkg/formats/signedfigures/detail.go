package signedfigures

import (
	"errors"
	"regexp"
	"slices"
	"time"

	"google.golang.org/protobuf/encoding/protojson"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protoreflect"

	"tavolo/pkg/domain/decision"
	"tavolo/pkg/domain/disclosure"
	"tavolo/pkg/readmodel/evidence"
	apiv1 "tavolo/proto/tavolo/api/v1"
)

const (
	maxCheckpointLength = 1000
	// maxCount keeps the sums over a country within the API's 32 bits.
	maxCount = 20_000_000
	// minYear and maxYear keep a mistyped date from stretching a chart over centuries.
	minYear, maxYear = 1900, 2200
)

var (
	idPattern   = regexp.MustCompile(`^[A-Za-z0-9][A-Za-z0-9_-]{0,63}$`)
	codePattern = regexp.MustCompile(`^[a-z0-9_:Q-]{1,40}$`)

	errInvalidDetail = errors.New("figurefiles: invalid figures of a department")
)

// codeFields are the only texts below a year or a quarter that a file carries besides PublicPlans, so a new id, name or
// answer in the API stays out of it by default.
var codeFields = []protoreflect.Name{
	"who", "code", "role", "reason", "measure", "band", "word", "kind", "day",
}

// retiredCautions are those that a file of version 2 can have, and that no longer exist.
var retiredCautions = []string{
	"no_role", "not_invited", "proposals_failed", "few_proposals", "vetoed", "deferred", "unanswered", "not_carried_out",
	"no_due_date", "reversed", "new_users", "few_turns", "fragile", "frequent_finding", "not_discussed", "not_decided",
	"not_adopted", "not_in_time", "not_seen",
}

// Detail holds the figures of a department.
type Detail struct{ *apiv1.SignedFigures }

// MarshalJSON writes the figures without any id, and with no text but PublicPlans.
func (d *Detail) MarshalJSON() ([]byte, error) {
	figures := proto.CloneOf(d.SignedFigures)
	walk(figures.ProtoReflect(), dropTexts)
	return protojson.Marshal(figures)
}

// UnmarshalJSON reads figures that another server wrote. It refuses counts and codes that no record could give.
func (d *Detail) UnmarshalJSON(data []byte) error {
	d.SignedFigures = &apiv1.SignedFigures{}
	if err := (protojson.UnmarshalOptions{DiscardUnknown: true}).Unmarshal(data, d.SignedFigures); err != nil {
		return err
	}

	isValid := true
	walk(d.ProtoReflect(), func(message protoreflect.Message) {
		dropTexts(message)
		if headline, ok := message.Interface().(*apiv1.Headline); ok {
			headline.Cautions = slices.DeleteFunc(headline.Cautions, isRetired)
		}

		isValid = isValid && hasValidValues(message) && isConsistent(message.Interface())
		if share, ok := message.Interface().(*apiv1.TableShare); ok && isValid {
			share.Percent = evidence.Share{Part: int(share.N), Whole: int(share.Of)}.Percent()
		}
	})
	if !isValid {
		return errInvalidDetail
	}
	return nil
}

func isRetired(caution *apiv1.Caution) bool { return slices.Contains(retiredCautions, caution.Code) }

func walk(message protoreflect.Message, visit func(protoreflect.Message)) {
	visit(message)
	for field, value := range message.Range {
		switch {
		case field.Message() == nil || field.IsMap() || field.Name() == "public_plans":
		case field.IsList():
			for i := range value.List().Len() {
				walk(value.List().Get(i).Message(), visit)
			}
		default:
			walk(value.Message(), visit)
		}
	}
}

func dropTexts(message protoreflect.Message) {
	switch m := message.Interface().(type) {
	case *apiv1.SignedFigures, *apiv1.SignedQuarter:
		return
	case *apiv1.Headline:
		m.Groups, m.Votes, m.Proposals = nil, nil, nil
		m.PublicPlans = PublicPlans(m.PublicPlans)
	case *apiv1.FirstPage:
		DropSingleCases(m)
	case *apiv1.Caution:
		m.AnsweredAt = nil
	}

	for field := range message.Range {
		if field.Kind() == protoreflect.StringKind && !slices.Contains(codeFields, field.Name()) {
			message.Clear(field)
		}
	}
}

func hasValidValues(message protoreflect.Message) bool {
	for field, value := range message.Range {
		switch {
		case field.IsMap():
			for key, n := range value.Map().Range {
				if !isRole(key.String()) || n.Uint() > maxCount {
					return false
				}
			}
		case field.IsList():
		case field.Kind() == protoreflect.Uint32Kind && value.Uint() > maxCount:
			return false
		case field.Kind() == protoreflect.DoubleKind && !(-maxCount <= value.Float() && value.Float() <= maxCount):
			return false
		case slices.Contains(codeFields, field.Name()) && !codePattern.MatchString(value.String()):
			return false
		}
	}
	return true
}

func isRole(code string) bool { return evidence.IsAnswer("role", code) }

func isConsistent(message proto.Message) bool {
	switch m := message.(type) {
	case *apiv1.SignedFigures:
		return len(m.Checkpoint) <= maxCheckpointLength && disclosure.CheckThreshold(int(m.SmallCells)) == nil
	case *apiv1.SignedView:
		return evidence.IsUserGroup(m.Who) && hasOrderedQuarters(m.Quarters)
	case *apiv1.SignedQuarter:
		return minYear <= m.Year && m.Year <= maxYear && 1 <= m.Quarter && m.Quarter <= 4 && len(m.Region) <= maxNameLength
	case *apiv1.SignedTally:
		return isRole(m.Role) && m.Reason != "" && (m.Matter == 0 || slices.Contains(decision.Matters(), m.Matter))
	case *apiv1.FirstPage:
		return isValidFirstPage(m)
	case *apiv1.Headline:
		return !slices.ContainsFunc(m.PublicPlans, hasInvalidOutcome)
	case *apiv1.Basis:
		return m.People == nil || m.GetUsers() <= *m.People
	case *apiv1.RowProgress:
		return m.Done+m.Distant <= m.InForce
	case *apiv1.AnswersDue:
		_, err := time.Parse(time.DateOnly, m.Day)
		return err == nil || m.Day == ""
	case *apiv1.VisitView:
		return isValidVisit(m)
	case *apiv1.SignedYear:
		return m.Headline.GetBasis() != nil && m.Headline.Path != nil
	case *apiv1.Path:
		withoutSides := len(m.Users)+len(m.Others) == 0
		return hasAllSteps(m.All) && (withoutSides || hasAllSteps(m.Users) && hasAllSteps(m.Others))
	case *apiv1.BallotSpan:
		return slices.Contains([]evidence.Band{evidence.BandLow, evidence.BandMiddle, evidence.BandHigh}, evidence.Band(m.Band)) &&
			(m.Measure == string(evidence.VotesWon) || m.Measure == string(evidence.AllAbstained))
	case *apiv1.TableShare:
		return m.N <= m.Of
	case *apiv1.Caution:
		return slices.Contains(evidence.CautionCodes, evidence.CautionCode(m.Code))
	case *apiv1.FindingCount:
		return slices.Contains(evidence.Codes, evidence.Code(m.Code))
	}
	return true
}

func hasAllSteps(steps []*apiv1.PathStep) bool {
	return slices.EqualFunc(steps, evidence.Steps, func(step *apiv1.PathStep, code evidence.Step) bool {
		return step.Code == string(code)
	})
}

func hasOrderedQuarters(quarters []*apiv1.SignedQuarter) bool {
	for i := 1; i < len(quarters); i++ {
		if 4*quarters[i-1].Year+quarters[i-1].Quarter >= 4*quarters[i].Year+quarters[i].Quarter {
			return false
		}
	}
	return true
}
