package decision_test

import (
	"reflect"
	"slices"
	"strings"
	"testing"
	"unsafe"

	"tavolo/pkg/domain/decider"
	"tavolo/pkg/domain/decision"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// resetByCorrection has the fields of State that the events after DecisionCorrected state again.
var resetByCorrection = strings.Fields(`
	Phase Item Question PosedAt PosedSeq Charter CharterSeq Stated StandingSince RuleRecordedAt Options Winners Tied
	Lot Ratifier Planned Proposal Amendments Round ConsentRound Reworded Electors AtOpening Joined Merged OpenedAt
	SmallCells OpenedSeq ShortAtOpening ClosesAt Ballots Advice Secret SecretSeq Box Opened Papers Unlocked
	StatedOutcome Claimed ClaimedSeq Outcome OutcomeReason Tally ClosedAt ClosedSeq Acts AskedBy Repeats Stopped
	CancelledAt CancelledSeq CancelledBecause KeyLost sessionSeqAtOpening presenceSeq departed tracksPresence
	electorIndex room amendedInRound statedByImport standingLastWord isImported unnamedElectors hasRevokedProxy
	secretOptionResult hiding LastClosedSeq LastClosedRecordedAt ReplacedBallots
`)

func TestCorrectionKeepsOrResetsEveryField(t *testing.T) {
	t.Parallel()

	s := &decision.State{}
	fields := reflect.ValueOf(s).Elem()
	setNonZero(fields)
	s.CorrectedTotals = eventv1.CorrectedTotals_CORRECTED_TOTALS_WITHHELD
	s.Disputes = make([]decision.Dispute, 1)
	setNonZero(reflect.ValueOf(&s.Disputes[0]).Elem())
	s.Ballots["u1"] = decision.Ballot{Signed: true}

	decision.Evolve(s, decider.Fact{Seq: 2, Event: eventv1.NewEvent(nil, &eventv1.DecisionCorrected{KeepsDisputes: true})})
	for i := range fields.NumField() {
		name := fields.Type().Field(i).Name
		if got, want := fields.Field(i).IsZero(), slices.Contains(resetByCorrection, name); got != want {
			t.Errorf("%s is reset: %v, want %v; keep it in foldCorrection, or list it in resetByCorrection", name, got, want)
		}
	}
}

// setNonZero also sets unexported fields.
func setNonZero(v reflect.Value) {
	switch v = reflect.NewAt(v.Type(), unsafe.Pointer(v.UnsafeAddr())).Elem(); v.Kind() {
	case reflect.Struct:
		for _, field := range v.Fields() {
			setNonZero(field)
		}
	case reflect.Pointer:
		v.Set(reflect.New(v.Type().Elem()))
	case reflect.Slice:
		v.Set(reflect.MakeSlice(v.Type(), 0, 0))
	case reflect.Map:
		v.Set(reflect.MakeMap(v.Type()))
	case reflect.Bool:
		v.SetBool(true)
	default:
		v.Set(reflect.ValueOf(1).Convert(v.Type()))
	}
}
