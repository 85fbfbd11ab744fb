package workspace

import (
	"strconv"
	"time"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/domain/decider"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// This file handles retention periods, with which a department limits how long it keeps personal data. Only the data
// controller can set them. Nothing is deleted until a period is set and everyone has had time to read about it.
// Statistics and decisions are kept indefinitely, because they contain no names.

const (
	// RetentionWarning is the notice period before the first deletion. Most groups meet at least once in that time.
	RetentionWarning = 30 * 24 * time.Hour
	// minRetentionMonths and maxRetentionMonths limit a retention period. A shorter one would delete data still in use.
	minRetentionMonths, maxRetentionMonths = 6, 600
)

// Retention is the retention period for one kind of personal data, with the deletions that it has caused so far.
type Retention struct {
	// Months is how long the data are kept. 0 means that they are never deleted.
	Months uint32
	// Basis is the legal basis for the period.
	Basis decider.Words
	// BeginsAt is the earliest time at which anything may be deleted.
	BeginsAt time.Time
	// Gone counts the deletions of expired personal data so far.
	Gone   uint32
	GoneAt time.Time
}

// Cutoff returns the time before which data are old enough to be deleted. ok is false if nothing may be deleted,
// because no retention period is set or the period has not taken effect yet.
func (r Retention) Cutoff(now time.Time) (cutoff time.Time, ok bool) {
	cutoff = now.AddDate(0, -int(r.Months), 0)
	return cutoff, r.Months > 0 && !now.Before(r.BeginsAt)
}

// RetentionOf returns the retention period of a kind of data. An unknown kind has none.
func (s *State) RetentionOf(kind eventv1.PersonalData) Retention {
	if retention := s.storedRetention(kind); retention != nil {
		return *retention
	}
	return Retention{}
}

func (s *State) storedRetention(kind eventv1.PersonalData) *Retention {
	if kind < 0 || int(kind) >= len(s.Retention) {
		return nil
	}
	return &s.Retention[kind]
}

// RetainedKinds lists the kinds of personal data that can have a retention period: texts that people wrote (WORDS),
// pictures and PDFs, former participants, and the notes of meetings.
func RetainedKinds() []eventv1.PersonalData {
	return []eventv1.PersonalData{
		eventv1.PersonalData_PERSONAL_DATA_WORDS, eventv1.PersonalData_PERSONAL_DATA_DOCUMENTS,
		eventv1.PersonalData_PERSONAL_DATA_PEOPLE, eventv1.PersonalData_PERSONAL_DATA_NOTES,
	}
}

// CheckPeriod returns an error if a retention period is too short or too long. It accepts 0, which means unlimited.
func CheckPeriod(months uint32) error {
	if months == 0 || (minRetentionMonths <= months && months <= maxRetentionMonths) {
		return nil
	}
	return decider.Refuse("workspace/retention-months", "count", strconv.Itoa(int(months)),
		"least", strconv.Itoa(minRetentionMonths), "most", strconv.Itoa(maxRetentionMonths))
}

// Deletions begin after a notice period, which starts now even if the command is backdated.
func (s *State) setRetention(c *commandv1.StateRetention, now time.Time) (proto.Message, error) {
	if err := s.requireFounded(c.Workspace); err != nil {
		return nil, err
	}

	dataKind, legalBasis := c.Data, c.Basis.GetSealed()
	switch {
	case dataKind == eventv1.PersonalData_PERSONAL_DATA_UNSPECIFIED || s.storedRetention(dataKind) == nil:
		return nil, decider.Refuse("command/malformed")
	case legalBasis == nil:
		return nil, decider.Refuse("workspace/retention-basis-missing")
	}
	if err := CheckPeriod(c.Months); err != nil {
		return nil, err
	}

	retentionEvent := &eventv1.RetentionStated{Data: dataKind, Months: c.Months, Basis: legalBasis}
	if c.Months > 0 { // 0 means that the data are never deleted
		retentionEvent.BeginsAt = timestamppb.New(now.Add(RetentionWarning))
	}

	return retentionEvent, nil
}

func (s *State) evolveRetention(f decider.Fact) {
	switch e := f.Event.Fact.(type) {
	case *eventv1.Event_RetentionStated:
		retentionEvent := e.RetentionStated
		if retention := s.storedRetention(retentionEvent.Data); retention != nil {
			retention.Months = retentionEvent.Months
			retention.Basis = f.SealedText("basis", retentionEvent.Basis)
			retention.BeginsAt = time.Time{}
			if retentionEvent.BeginsAt != nil {
				retention.BeginsAt = retentionEvent.BeginsAt.AsTime()
			}
		}
	case *eventv1.Event_RetentionReported:
		report := e.RetentionReported
		if retention := s.storedRetention(report.Data); retention != nil {
			retention.Gone += report.Count
			retention.GoneAt = f.Event.OccurredAt.AsTime()
		}
	}
}
