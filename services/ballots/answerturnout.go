package ballots

import (
	"cmp"
	"context"
	"encoding/hex"
	"maps"
	"slices"

	"tavolo/pkg/domain/questionnaire"
	ballotsv1 "tavolo/proto/tavolo/ballots/v1"
)

// answerMark is what a box keeps in memory of a respondent's latest entry. It has none of her answers.
type answerMark struct {
	sequence               uint64
	receipt                []byte
	withCode, isWithdrawal bool
}

func markOf(entry *storedBallot, sequence uint64) answerMark {
	return answerMark{
		sequence: sequence, receipt: entry.Receipt, withCode: len(entry.Code) > 0, isWithdrawal: len(entry.Answers) == 0,
	}
}

// readMarks returns the marks by respondent.
func (b *ballotBox) readMarks(ctx context.Context) (map[string]answerMark, error) {
	b.mu.Lock()
	defer b.mu.Unlock()
	err := b.load(ctx)
	return maps.Clone(b.marks), err
}

// answerTurnout counts the people whom a close would count now. A person who withdrew her answers has no receipt.
func (s *Service) answerTurnout(
	ctx context.Context, ref aggregateRef, participants []string,
) (*ballotsv1.TurnoutResponse, error) {
	resp := &ballotsv1.TurnoutResponse{Receipts: make([]string, len(participants))}
	state, box, err := s.loadQuestionnaire(ctx, ref)
	if err != nil {
		return nil, err
	}
	if box == nil {
		resp.LostCodes, err = s.keys.findLostCodes(ctx, ref, state.Codes)
		return resp, err
	}

	files, err := s.loadMirror(ctx, ref, box)
	if err != nil {
		return nil, err
	}
	ownerless, err := files.ownerless(ctx)
	if err != nil {
		return nil, err
	}
	respondents, err := s.readOwnerless(ownerless)
	if err != nil {
		return nil, err
	}
	marks, err := box.readMarks(ctx)
	if err != nil {
		return nil, err
	}

	receipts := map[string][]byte{}
	for _, entry := range latestOfEachPerson(inStreamOrder(marks), files.group) {
		if mark := marks[entry.Participant]; !mark.isWithdrawal && !files.group.IsErased(entry.Participant) {
			member, _ := files.group.LookUpMember(entry.Participant)
			respondents = append(respondents,
				questionnaire.SealedAnswers{Constituency: member.Constituency, WithCode: mark.withCode})
			receipts[files.group.CanonicalID(entry.Participant)] = mark.receipt
		}
	}

	resp.Ballots, resp.Enough = uint32(len(respondents)), state.HasEnoughAnswers(respondents)
	for i, participant := range participants {
		resp.Receipts[i] = hex.EncodeToString(receipts[files.group.CanonicalID(participant)])
	}
	return resp, nil
}

// inStreamOrder returns entries that name only their respondent.
func inStreamOrder(marks map[string]answerMark) (entries []*storedBallot) {
	bySequence := func(a, b string) int { return cmp.Compare(marks[a].sequence, marks[b].sequence) }
	for _, respondent := range slices.SortedFunc(maps.Keys(marks), bySequence) {
		entries = append(entries, &storedBallot{Participant: respondent})
	}
	return entries
}
