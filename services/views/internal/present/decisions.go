package present

import (
	"errors"
	"fmt"
	"slices"
	"time"

	"google.golang.org/protobuf/proto"

	"tavolo/pkg/domain/decider"
	"tavolo/pkg/domain/decision"
	"tavolo/pkg/readmodel/outcomesummary"
	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	peoplev1 "tavolo/proto/tavolo/people/v1"
)

// Listing holds what a list shows about a decision, with the texts still encrypted. The projector stores it, so that a
// list need not replay each decision.
type Listing struct {
	Summary   *apiv1.DecisionSummary // without texts
	Question  decider.Words
	Amendment decider.Words
	Titles    OptionTitles
	Request   RequestTexts
}

// NewListing returns the list entry of a decision.
func NewListing(id string, vote *decision.State) Listing {
	return Listing{
		Summary: DecisionSummary(id, vote), Question: vote.Question, Amendment: vote.TextInPlaceOfQuestion(),
		Titles: SealedTitles(vote), Request: SealedRequestTexts(vote),
	}
}

// StoredListing is a decision's list entry (a Listing), serialized as columns of the table "decision".
type StoredListing struct {
	Summary, Question, Titles []byte // protobuf-encoded; the texts in Question and Titles are encrypted
	QuestionCommit            string // the id of the commit that recorded the question, needed to decrypt it
}

// Encode serializes a decision's list entry as columns of the table "decision". The same entry always gives the same
// bytes.
func (l Listing) Encode() (stored StoredListing, err error) {
	encoder := proto.MarshalOptions{Deterministic: true}
	stored.QuestionCommit = l.Question.Commit
	if l.Question.Sealed != nil {
		if stored.Question, err = encoder.Marshal(l.Question.Sealed); err != nil {
			return stored, fmt.Errorf("encode question: %w", err)
		}
	}

	// The column Titles holds the titles of the vote's options, followed by the other texts that exist.
	texts := slices.Clone(l.Titles)
	for _, text := range []decider.Words{l.Amendment, l.Request.Body, l.Request.Reason} {
		if text.Sealed != nil {
			texts = append(texts, text)
		}
	}
	if len(texts) > 0 {
		encryptedTexts := &peoplev1.OpenRequest{} // this message type serves only as a list of encrypted texts
		for _, t := range texts {
			encryptedTexts.Words = append(encryptedTexts.Words,
				&peoplev1.SealedWords{Commit: t.Commit, Field: t.Field, Sealed: t.Sealed})
		}
		if stored.Titles, err = encoder.Marshal(encryptedTexts); err != nil {
			return stored, fmt.Errorf("encode titles of a vote's options: %w", err)
		}
	}

	stored.Summary, err = encoder.Marshal(l.Summary)
	return stored, err
}

// Decode parses the stored columns of a decision's list entry. The texts (decider.SealedText) stay encrypted.
func (s StoredListing) Decode() (Listing, error) {
	listing := Listing{
		Summary: &apiv1.DecisionSummary{}, Question: decider.Words{Commit: s.QuestionCommit, Field: "question"},
	}
	titles := &peoplev1.OpenRequest{} // this message type serves only as a list of encrypted texts
	err := errors.Join(proto.Unmarshal(s.Summary, listing.Summary), proto.Unmarshal(s.Titles, titles))

	for _, t := range titles.Words {
		switch text := (decider.Words{Commit: t.Commit, Field: t.Field, Sealed: t.Sealed}); t.Field {
		case "ratifier":
			listing.Request.Body = text
		case "reason":
			listing.Request.Reason = text
		default:
			listing.Titles = append(listing.Titles, text)
		}
	}
	isAmended := listing.Summary.Summary.GetAmended()
	if last := len(listing.Titles) - 1; last >= 0 && isAmended { // Encode appended the amendment to the titles
		listing.Titles, listing.Amendment = listing.Titles[:last], listing.Titles[last]
	}
	if s.Question != nil {
		listing.Question.Sealed = &eventv1.Sealed{}
		err = errors.Join(err, proto.Unmarshal(s.Question, listing.Question.Sealed))
	}

	return listing, err
}

// Decrypt completes a decision's list entry, l.Summary, in place and returns it. It fills in the texts by calling
// decrypt, and updates the status for the time now.
func (l Listing) Decrypt(now time.Time, decrypt Decrypt) *apiv1.DecisionSummary {
	decisionSummary := l.Summary
	CompleteSummary(decisionSummary.Summary, l.Question, l.Amendment, now, decrypt)
	l.Request.fill(decisionSummary.Summary, decrypt)
	decisionSummary.Question = decrypt(l.Question)
	decisionSummary.WinnerTitles, decisionSummary.TiedTitles = l.Titles.Decrypt(len(decisionSummary.Winners), decrypt)
	return decisionSummary
}

// DecisionSummary returns the list entry of a decision, without its texts.
func DecisionSummary(id string, vote *decision.State) *apiv1.DecisionSummary {
	entry := &apiv1.DecisionSummary{
		Id: id, Item: vote.Item, Phase: apiv1.DecisionPhase(vote.Phase), Outcome: vote.Final(), Stopped: vote.Stopped,
		ClosesAt: Time(vote.ClosesAt), ClosedAt: Time(vote.ClosedAt), CancelledAt: Time(vote.CancelledAt),
		Options: uint32(len(vote.Options)), Winners: Winners(vote), Tied: vote.Tied,
		Awaited: vote.Awaited(), RecordedProxies: recordedProxies(vote),
		FollowUp: followUp(vote), Contested: vote.Disputed, InquiryOpen: vote.InquiryOpen(),
		Summary: WithTally(outcomesummary.Of(vote), vote), Confirmation: Confirmation(vote),
		CountsSides: vote.DependsOnSides(),
	}
	entry.Implementer, entry.Due = vote.Implementation()
	if n := len(vote.CorrectedBallots); n > 0 {
		entry.BallotCorrectedAt = Time(vote.CorrectedBallots[n-1].At)
	}

	for _, dispute := range vote.Disputes {
		entry.ClaimAsks = append(entry.ClaimAsks, awaitedWitnesses(vote, dispute)...)
		entry.ContestedBy = append(entry.ContestedBy, dispute.By)
		if !dispute.LapsesAt().IsZero() {
			entry.AnswerAwaited = append(entry.AnswerAwaited, dispute.By)
		}
	}

	return entry
}

// awaitedWitnesses lists who has yet to say whether a voter's ballot was recorded wrongly. It returns nil if the
// dispute no longer accepts answers.
func awaitedWitnesses(vote *decision.State, dispute decision.Dispute) []string {
	if !vote.Answerable(dispute) {
		return nil
	}

	witnesses := vote.Recount(dispute.By, dispute.Claim).Asked
	return slices.DeleteFunc(witnesses, func(id string) bool {
		return slices.Contains(dispute.Claim.Agreed, id) || slices.Contains(dispute.Claim.Disagreed, id)
	})
}

// Electors returns the electorate of a decision. Before the vote has opened, it returns the planned electorate.
func Electors(vote *decision.State) []*eventv1.Elector {
	if vote.Phase == decision.Posed {
		return vote.Planned
	}

	return vote.Electors
}

// HasDismissal reports whether an objection was set aside, by anyone and whether or not the rule allowed it.
func HasDismissal(vote *decision.State) bool {
	return slices.ContainsFunc(vote.Acts, func(act decision.Act) bool {
		return act.Kind == eventv1.ActKind_ACT_KIND_OBJECTION_DISMISSED
	})
}

func recordedProxies(vote *decision.State) (proxies []*apiv1.RecordedProxy) {
	isUpcomingOrOpen := vote.Phase == decision.Posed || vote.Phase == decision.Open
	if !isUpcomingOrOpen {
		return nil
	}

	for _, elector := range Electors(vote) {
		if proxy := elector.Proxy; proxy.GetEnteredAt() != nil && proxy.EnteredBy != elector.Participant {
			proxies = append(proxies, &apiv1.RecordedProxy{Participant: elector.Participant, At: proxy.EnteredAt})
		}
	}

	return proxies
}

// followUpRanks lists what can happen to a decision after its vote, from the least to the most important.
var followUpRanks = []apiv1.FollowUp{
	apiv1.FollowUp_FOLLOW_UP_UNSPECIFIED, apiv1.FollowUp_FOLLOW_UP_DUE, apiv1.FollowUp_FOLLOW_UP_EXPLAINED,
	apiv1.FollowUp_FOLLOW_UP_DONE, apiv1.FollowUp_FOLLOW_UP_REFUSED, apiv1.FollowUp_FOLLOW_UP_REVERSED,
}

func followUp(vote *decision.State) apiv1.FollowUp {
	rank := 0
	for _, act := range decision.StandingActs(vote) {
		rank = max(rank, slices.Index(followUpRanks, actFollowUp(vote, act.ActRecorded)))
	}

	return followUpRanks[rank]
}

func actFollowUp(vote *decision.State, act *eventv1.ActRecorded) apiv1.FollowUp {
	switch act.Kind {
	case eventv1.ActKind_ACT_KIND_IMPLEMENTATION_DUE:
		rejectedByRecount := len(vote.CorrectedBallots) > 0 && vote.Final() != eventv1.Outcome_OUTCOME_ADOPTED
		if !rejectedByRecount { // otherwise there is nothing left to implement
			return apiv1.FollowUp_FOLLOW_UP_DUE
		}
	case eventv1.ActKind_ACT_KIND_IMPLEMENTATION_EXPLAINED:
		return apiv1.FollowUp_FOLLOW_UP_EXPLAINED
	case eventv1.ActKind_ACT_KIND_IMPLEMENTED:
		return apiv1.FollowUp_FOLLOW_UP_DONE
	case eventv1.ActKind_ACT_KIND_IMPLEMENTATION_REFUSED, eventv1.ActKind_ACT_KIND_CALLED_OFF:
		return apiv1.FollowUp_FOLLOW_UP_REFUSED
	case eventv1.ActKind_ACT_KIND_REVERSED:
		return apiv1.FollowUp_FOLLOW_UP_REVERSED
	case eventv1.ActKind_ACT_KIND_FINAL_ACT:
		if !act.SameAsOutcome {
			return apiv1.FollowUp_FOLLOW_UP_REVERSED
		}
	}

	return apiv1.FollowUp_FOLLOW_UP_UNSPECIFIED
}

// Options returns the options of a decision in order, followed by decision.NoneOfThese. After the vote has closed, each
// option also has its score from the voters (Votes), its score from non-voting advisers (Advised), and its rank
// (Place).
func Options(vote *decision.State, decrypt Decrypt) (views []*apiv1.OptionView) {
	if len(vote.Options) == 0 {
		return nil
	}

	for _, option := range vote.Options {
		views = append(views, &apiv1.OptionView{Id: option.ID, Title: decrypt(option.Title)})
	}
	views = append(views, &apiv1.OptionView{Id: decision.NoneOfThese})

	if vote.Phase != decision.Closed {
		return views
	}

	winners, hasTotals := Winners(vote), !vote.HidesVoters() && vote.TotalsPublished()
	includeEveryAdviser := func(string) bool { return true }
	bindingResult, advisoryResult := vote.OptionResult(), vote.AdviceResult(includeEveryAdviser)
	for i, view := range views {
		if !vote.HidesVoters() {
			view.Advised = advisoryResult.Figure(i)
		}
		if hasTotals {
			view.Votes = bindingResult.Figure(i)
		}
		view.Place = uint32(slices.Index(winners, view.Id) + 1) // from 1; 0 for an option that did not win
		view.Tied = slices.Contains(vote.Tied, view.Id)
	}

	return views
}

// Winners returns the ids of the adopted options. It returns nil if the vote is not closed, or if its final outcome is
// not an adoption.
func Winners(vote *decision.State) []string {
	if vote.Phase != decision.Closed || vote.Final() != eventv1.Outcome_OUTCOME_ADOPTED {
		return nil
	}

	return vote.Winners
}

// OptionTitles holds the encrypted titles of the winning options, followed by the titles of the tied options.
type OptionTitles []decider.Words

// SealedTitles returns the encrypted titles of a decision's winning and tied options.
func SealedTitles(vote *decision.State) (titles OptionTitles) {
	for _, id := range slices.Concat(Winners(vote), vote.Tied) {
		for _, option := range vote.Options {
			if option.ID == id {
				titles = append(titles, option.Title)
			}
		}
	}

	return titles
}

// Decrypt decrypts the titles. The first winnerCount titles are those of the winners, and the rest are those of the
// tied options.
func (t OptionTitles) Decrypt(winnerCount int, decrypt Decrypt) (winners, tied []string) {
	for i, title := range t {
		if i < winnerCount {
			winners = append(winners, decrypt(title))
		} else {
			tied = append(tied, decrypt(title))
		}
	}

	return winners, tied
}
