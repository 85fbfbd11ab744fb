package ballots

import (
	"context"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"slices"

	"google.golang.org/protobuf/proto"

	"tavolo/pkg/domain/initiative"
	"tavolo/pkg/domain/questionnaire"
	ballotsv1 "tavolo/proto/tavolo/ballots/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// mirror writes the entries of a questionnaire's box to the files that backups include. A restore cannot tell whose a
// file is, so only the entries that would count now have one. A caller that writes must hold box.answersMu.
type mirror struct {
	files *answerFiles
	ref   aggregateRef
	box   *ballotBox
	state *questionnaire.State
	group *initiative.State
	// groupSeq is the sequence of the group's last commit.
	groupSeq uint64
}

func (s *Service) loadMirror(ctx context.Context, ref aggregateRef, box *ballotBox) (mirror, error) {
	latest, err := s.aggregates.latest(ctx, ref)
	if err != nil {
		return mirror{}, err
	}
	group, err := latest.loadInitiative()
	if err != nil {
		return mirror{}, err
	}

	return mirror{&s.answers, ref, box, latest.Questionnaire, group.Initiative, group.Seq}, nil
}

func (s *Service) repairAnswerFiles(ctx context.Context, ref aggregateRef, box *ballotBox) error {
	box.answersMu.Lock()
	defer box.answersMu.Unlock()

	files, err := s.loadMirror(ctx, ref, box)
	if err != nil {
		return err
	}
	return files.repair(ctx)
}

// file names a respondent's file with a MAC under the key of the box, which no backup has. The name differs from her
// pseudonym in the box, because the messages there have a time.
func (m mirror) file(respondent string) answerFile {
	// Versions up to 1.8.0 named the file of a device with the link after its random id.
	_, isMember := m.group.LookUpMember(respondent)
	hasLink := m.state.Terms.GetRespondents() == eventv1.Respondents_RESPONDENTS_LINK
	if hasLink && !isMember && !m.state.Terms.GetBox().GetInBackups() {
		sum := sha256.Sum256([]byte("tavolo/answers/1\x00" + m.ref.ID + "\x00" + respondent))
		return answerFile{m.ref, hex.EncodeToString(sum[:16])}
	}

	return answerFile{m.ref, m.box.key.secrets.pseudonym("answers\x00" + respondent)}
}

// write stores an entry that the box has just accepted, in place of that of any seat of the same person.
func (m mirror) write(entry *storedBallot) (err error) {
	defer crashPoint("answers stored")

	hasAnswers := len(entry.Answers) > 0
	if hasAnswers {
		err = m.put(entry)
	}
	for _, seat := range m.group.IDsOf(entry.Participant) {
		if err == nil && (seat != entry.Participant || !hasAnswers) {
			err = m.files.remove(m.file(seat))
		}
	}

	return err
}

// put stores the side only if the result needs it, and if each side is large enough to hide the respondent.
func (m mirror) put(entry *storedBallot) error {
	answers := &ballotsv1.StoredAnswers{Answers: entry.Answers, WithCode: len(entry.Code) > 0}

	terms := m.state.Terms
	needsSide := terms.Anonymity == eventv1.Anonymity_ANONYMITY_ANONYMOUS ||
		terms.Breakdown != eventv1.Breakdown_BREAKDOWN_UNSPECIFIED
	if member, _ := m.group.LookUpMember(entry.Participant); needsSide && m.state.NamesConstituency(member.Constituency) {
		answers.Constituency = member.Constituency
	}

	return m.files.put(m.file(entry.Participant), answers, m.box.paddedSize)
}

// repair compares the files with the box after each start and each change of the group. It erases the files of erased
// people and merged seats, and writes again those that are damaged or that a crash left out.
func (m mirror) repair(ctx context.Context) error {
	if m.box.mirroredGroupSeq == m.groupSeq {
		return nil
	}
	entries, err := m.box.readAnswers(ctx)
	if err != nil {
		return err
	}

	latest := latestOfEachPerson(entries, m.group)
	for _, entry := range entries {
		if len(entry.Answers) == 0 || m.group.IsErased(entry.Participant) || !slices.Contains(latest, entry) {
			err = errors.Join(err, m.files.remove(m.file(entry.Participant)))
		} else if !m.has(entry) {
			err = errors.Join(err, m.put(entry))
		}
	}

	if err == nil {
		m.box.mirroredGroupSeq = m.groupSeq
	}
	return err
}

// has ignores the side, because a file that changed along with a member's side would be known as hers.
func (m mirror) has(entry *storedBallot) bool {
	stored, err := m.files.read(m.file(entry.Participant))
	return err == nil && proto.Equal(&storedBallot{Answers: stored.Answers}, &storedBallot{Answers: entry.Answers})
}

// ownerless returns the files of no respondent in the box. Only a questionnaire that a version up to 1.8.0 continued
// after a restore has any.
func (m mirror) ownerless(ctx context.Context) ([]answerFile, error) {
	if m.state.BoxReplacedAt.IsZero() {
		return nil, nil
	}
	respondents, err := m.box.respondents(ctx)
	if err != nil {
		return nil, err
	}

	isOwned := map[answerFile]bool{}
	for _, respondent := range respondents {
		isOwned[m.file(respondent)] = true
	}

	files, err := m.files.list(m.ref)
	return slices.DeleteFunc(files, func(file answerFile) bool { return isOwned[file] }), err
}

// latestOfEachPerson keeps the latest entry of two merged seats, also if it is a withdrawal.
func latestOfEachPerson(entries []*storedBallot, group *initiative.State) (latest []*storedBallot) {
	seenPeople := map[string]bool{}
	for _, entry := range slices.Backward(entries) {
		if person := group.CanonicalID(entry.Participant); !seenPeople[person] {
			seenPeople[person], latest = true, append(latest, entry)
		}
	}
	return latest
}

// readAnswers decrypts the entry of each respondent, in the order of the stream.
func (b *ballotBox) readAnswers(ctx context.Context) (entries []*storedBallot, err error) {
	b.mu.Lock()
	defer b.mu.Unlock()

	b.reset()
	err = b.readNewer(ctx, func(entry *storedBallot) { entries = append(entries, entry) })
	return entries, err
}
