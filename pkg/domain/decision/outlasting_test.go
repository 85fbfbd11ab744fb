package decision

import (
	"testing"
	"time"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/domain/decider"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

var marchMeeting = time.Date(2026, time.March, 5, 17, 0, 0, 0, time.UTC)

type step = eventv1.ActRecorded

// agreed is an agreement of the meeting g:s, with its later steps.
func agreed(steps ...*step) *State {
	s := &State{
		Phase: Closed, Outcome: eventv1.Outcome_OUTCOME_ADOPTED, ClosedAt: marchMeeting, heldInTavolo: true,
		Charter: &eventv1.Charter{Rule: &eventv1.Rule{Method: eventv1.Method_METHOD_AGREEMENT}},
	}
	for n, recorded := range steps {
		s.Acts = append(s.Acts, Act{
			ActRecorded: recorded, Number: n, Seq: uint64(n + 10), At: marchMeeting.AddDate(0, 0, n+1), Late: true,
			Actor: &eventv1.Actor{Capacity: eventv1.Capacity_CAPACITY_FACILITATOR, Participant: "p1"},
		})
	}
	return s
}

func altered(s *State, change func(*State)) *State {
	change(s)
	return s
}

func asRequest(s *State)       { s.Charter.OnlyAdvises = true }
func asMemberRequest(s *State) { s.Phase, s.Charter.OnlyAdvises = Asked, true }
func asRejected(s *State)      { s.Outcome = eventv1.Outcome_OUTCOME_REJECTED }

func countedAnswers(anyDenied bool) func(*State) {
	return func(s *State) {
		s.AnswersCounted = &eventv1.AgreementAnswersCounted{Answers: &eventv1.AgreementAnswers{AnyDenied: anyDenied}, TwoStrictUsers: !anyDenied}
	}
}

func codeOrNothing(err error) string {
	if err == nil {
		return ""
	}
	return decider.CodeOf(err)
}

func TestCorrectionLosesNoStepOfOthers(t *testing.T) {
	t.Parallel()

	written := timestamppb.New(marchMeeting)
	var (
		yes         = &step{Kind: eventv1.ActKind_ACT_KIND_FINAL_ACT, SameAsOutcome: true}
		inPart      = &step{Kind: eventv1.ActKind_ACT_KIND_FINAL_ACT, SameAsOutcome: true, InPart: true}
		no          = &step{Kind: eventv1.ActKind_ACT_KIND_FINAL_ACT}
		theirNotYet = &step{Kind: eventv1.ActKind_ACT_KIND_NOT_YET, By: "p1"} // she enters it herself
		ourNotYet   = &step{Kind: eventv1.ActKind_ACT_KIND_NOT_YET, InSession: "g:next", WrittenAt: written}
		blocked     = &step{Kind: eventv1.ActKind_ACT_KIND_IMPLEMENTATION_REFUSED}
		reversed    = &step{Kind: eventv1.ActKind_ACT_KIND_REVERSED}
		replaced    = &step{Kind: eventv1.ActKind_ACT_KIND_REVERSED, ByElectorate: true}
		begun       = &step{Kind: eventv1.ActKind_ACT_KIND_BEGUN, WrittenAt: written}
		done        = &step{Kind: eventv1.ActKind_ACT_KIND_IMPLEMENTED}
		doubted     = &step{Kind: eventv1.ActKind_ACT_KIND_DOUBTED}
		overdue     = &step{Kind: eventv1.ActKind_ACT_KIND_IMPLEMENTATION_DUE, Due: "2026-04-01"}
		notYetDue   = &step{Kind: eventv1.ActKind_ACT_KIND_IMPLEMENTATION_DUE, Due: "2026-12-01"}
		explained   = &step{Kind: eventv1.ActKind_ACT_KIND_IMPLEMENTATION_EXPLAINED}
	)
	request := func(steps ...*step) *State { return altered(agreed(steps...), asRequest) }

	for name, test := range map[string]struct {
		was, is *State
		want    string
	}{
		"an answer stays":                  {request(yes), request(yes), ""},
		"an answer goes":                   {request(yes), request(), "decision/answer-stays"},
		"a no becomes a yes":               {request(no), request(yes), "decision/answer-stays"},
		"a part becomes the whole":         {request(inPart), request(yes), "decision/answer-stays"},
		"the addressee's not yet goes":     {request(theirNotYet), request(), "decision/answer-stays"},
		"the group's not yet goes":         {request(ourNotYet), request(), ""},
		"a block stays":                    {agreed(blocked), agreed(blocked), ""},
		"an overtaken block goes":          {agreed(blocked, begun), agreed(begun), "decision/block-stays"},
		"a reversal becomes the group's":   {agreed(reversed, begun), agreed(replaced, begun), "decision/block-stays"},
		"the group's replacement goes":     {agreed(replaced), agreed(), ""},
		"what was reversed now fails":      {agreed(reversed), altered(agreed(reversed), asRejected), "decision/block-stays"},
		"what had failed still fails":      {altered(agreed(reversed), asRejected), altered(agreed(reversed), asRejected), ""},
		"what was blocked is a request":    {agreed(blocked), request(blocked), "decision/block-stays"},
		"what was reversed is one's alone": {agreed(reversed), altered(agreed(reversed), asMemberRequest), "decision/block-stays"},
		"a doubt stays":                    {agreed(done, doubted), agreed(done, doubted), ""},
		"a doubt goes":                     {agreed(done, doubted), agreed(done), "decision/doubt-stays"},
		"a missed day stays":               {agreed(overdue), agreed(overdue), ""},
		"a missed day moves":               {agreed(overdue), agreed(notYetDue), "decision/delay-stays"},
		"an explained day goes":            {agreed(overdue, explained), agreed(), ""},
		"a coming day goes":                {agreed(notYetDue), agreed(), ""},
	} {
		c := comparing{was: test.was, is: test.is, heir: test.is, session: "g:s", isLate: true, now: marchMeeting.AddDate(0, 3, 0)}
		if got := codeOrNothing(c.checkNothingIsLost()); got != test.want {
			t.Errorf("%s: refusal %q, want %q", name, got, test.want)
		}
	}
}

func TestCorrectionDropsConfirmationsAndKeepsDenials(t *testing.T) {
	t.Parallel()

	for _, isDenied := range []bool{false, true} {
		s := altered(agreed(), countedAnswers(isDenied))
		s.voidConfirmations()
		if want := (&eventv1.AgreementAnswersCounted{Answers: &eventv1.AgreementAnswers{AnyDenied: isDenied}}); !proto.Equal(s.AnswersCounted, want) {
			t.Errorf("answers = %v, want %v", s.AnswersCounted, want)
		}
	}
}

func TestOutcomeThatPeopleReliedOnStays(t *testing.T) {
	t.Parallel()

	const fixed, done = "decision/outcome-fixed", eventv1.ActKind_ACT_KIND_IMPLEMENTED
	for name, test := range map[string]struct {
		outcome               *State
		inMeeting, afterClose string
	}{
		"nothing came of it":       {agreed(), "", ""},
		"it has a day":             {agreed(&step{Kind: eventv1.ActKind_ACT_KIND_IMPLEMENTATION_DUE}), "", ""},
		"it was carried out":       {agreed(&step{Kind: done}), fixed, fixed},
		"the meeting itself says":  {agreed(&step{Kind: done, InSession: "g:s"}), "", fixed},
		"another meeting says":     {agreed(&step{Kind: done, InSession: "g:next"}), fixed, fixed},
		"only its tasks are done":  {agreed(&step{Kind: done, FromTasks: true}), "", ""},
		"it was counted as denied": {altered(agreed(), countedAnswers(true)), fixed, fixed},
		"it was contested":         {altered(agreed(), func(s *State) { s.Disputes = []Dispute{{}} }), "decision/contested", "decision/contested"},
		"it was a formal vote":     {altered(agreed(), func(s *State) { s.Charter.Rule = simpleMajority() }), fixed, fixed},
	} {
		_, inMeeting := takeBackOutcome(test.outcome, "g:s:d")
		_, afterClose := test.outcome.takeBackLate()
		if codeOrNothing(inMeeting) != test.inMeeting || codeOrNothing(afterClose) != test.afterClose {
			t.Errorf("%s: %v in the meeting and %v after it, want %q and %q", name, inMeeting, afterClose, test.inMeeting, test.afterClose)
		}
	}
}

func TestReimportCannotQuietlyDropOwnBallots(t *testing.T) {
	t.Parallel()

	byFile := decider.Fact{Actor: &eventv1.Actor{Capacity: eventv1.Capacity_CAPACITY_IMPORT}}
	for wasSignedIn, want := range map[bool]int{false: 0, true: 1} {
		s := agreed()
		s.OpenedSeq, s.Ballots = 3, map[string]Ballot{"u1": {Choice: eventv1.Choice_CHOICE_FOR, Signed: wasSignedIn}}
		if s.foldRemoval(&eventv1.DecisionStruck{}, marchMeeting, byFile); len(s.Removed) != want {
			t.Errorf("the voter was signed in: %t: evaluators read of %d removals, want %d", wasSignedIn, len(s.Removed), want)
		}
	}
}

func TestFirstSendingOutlastsACorrection(t *testing.T) {
	t.Parallel()

	sent := func() *State { return altered(agreed(&step{Kind: eventv1.ActKind_ACT_KIND_SENT}), asRequest) }
	for name, test := range map[string]struct {
		is     *State
		isKept bool
	}{
		"the sending stays":     {sent(), false},
		"it is dropped":         {altered(agreed(), asRequest), true},
		"it moves to a new day": {altered(sent(), func(s *State) { s.Acts[0].At = marchMeeting.AddDate(0, 1, 0) }), true},
		"it is no request":      {agreed(), true},
	} {
		got := comparing{was: sent(), is: test.is, isLate: true}.firstSendings()
		if (len(got) == 1) != test.isKept || test.isKept && !got[0].At.AsTime().Equal(sent().Acts[0].At) {
			t.Errorf("%s: first sendings %v, want the first day kept apart: %t", name, got, test.isKept)
		}
	}
}

func TestOverdueRequestMovesOnlyFromAStartPage(t *testing.T) {
	t.Parallel()

	for wasSentBefore, want := range map[bool]string{false: "", true: "decision/kind-fixed"} {
		was, is := altered(agreed(), asRequest), altered(agreed(), asRequest)
		was.Charter.Confirmer, was.Charter.ConfirmWithinDays, is.Charter.ToOtherBody = "d1", 30, true
		if wasSentBefore {
			was.firstSendings = []*eventv1.FirstSending{{At: timestamppb.New(marchMeeting)}}
		}

		c := comparing{was: was, is: is, heir: is, isLate: true, now: marchMeeting.AddDate(0, 3, 0)}
		if got := codeOrNothing(c.checkNothingIsLost()); got != want {
			t.Errorf("sent before: %t: refusal %q, want %q", wasSentBefore, got, want)
		}
	}
}
