package evidence

import (
	"encoding/binary"
	"math"
	"time"

	"google.golang.org/protobuf/proto"

	"tavolo/pkg/domain/decider"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// This file has a compact binary encoding for Part, because a query over one year reads tens of thousands of parts.
// Each type has a single method that both encodes and decodes its fields, so the two directions cannot disagree. The
// format is not stable: after a change, the stored parts must be rebuilt.

// codec is a binary encoder or decoder. Each method takes a pointer to a value. When encoding, it appends the value to
// output. When decoding, it overwrites the value with data from input.
type codec struct {
	decoding bool
	output   []byte
	input    string
	// invalid is set after any encoding or decoding error.
	invalid bool
}

// Append appends the binary encoding of p to buffer and returns the extended buffer.
func (p Part) Append(buffer []byte) []byte {
	c := &codec{output: buffer}
	c.readOrWritePart(&p)
	return c.output
}

// ReadPart decodes the statistical facts about one aggregate, as encoded by Part.Append. Empty data gives the zero
// Part, and invalid data an error.
func ReadPart(data []byte) (Part, error) {
	var decodedFacts Part
	if len(data) == 0 {
		return decodedFacts, nil
	}

	decoder := &codec{decoding: true, input: string(data)}
	decoder.readOrWritePart(&decodedFacts)

	if hasTrailingData := decoder.input != ""; decoder.invalid || hasTrailingData {
		return Part{}, decider.Refuse("evidence/part-unreadable")
	}

	return decodedFacts, nil
}

func (c *codec) readOrWritePart(p *Part) {
	readOrWriteOptional(c, &p.decision, (*codec).readOrWriteDecision)
	readOrWriteOptional(c, &p.session, (*codec).readOrWriteSession)
	readOrWriteOptional(c, &p.item, (*codec).readOrWriteItem)
	readOrWriteOptional(c, &p.discussion, (*codec).readOrWriteDiscussion)
	readOrWriteOptional(c, &p.initiative, (*codec).readOrWriteInitiative)
}

// readOrWriteDecision encodes or decodes the stored fields of decisionFacts. The other fields are derived after
// decoding.
func (c *codec) readOrWriteDecision(d *decisionFacts) {
	c.text(&d.id)
	c.text(&d.item)
	c.instant(&d.closedAt)
	c.instant(&d.openedAt)
	readOrWriteNumber(c, &d.openedSeq)
	readOrWriteNumber(c, &d.closedSeq)
	readOrWriteNumber(c, &d.outcome)
	c.flags(&d.adopted,
		&d.implementation.done, &d.implementation.refused, &d.implementation.explained, &d.implementation.calledOff,
		&d.implementation.isToBeDone)
	c.flags(&d.heldInTavolo, &d.hasOptions, &d.peers.decided, &d.peers.areEnough)
	c.flags(&d.denial.isDenied, &d.denial.takesAnswers, &d.denial.fewCouldAnswer)
	c.text(&d.denial.askedAgainIn)
	readOrWriteNumber(c, &d.matterClaim)
	readOrWriteNumber(c, &d.request)
	readOrWriteNumber(c, &d.fate)
	c.instant(&d.fateSince)
	c.text((*string)(&d.result.inTime))
	c.instant(&d.result.lateFrom)
	c.instant(&d.missedSendBy)
	readOrWriteNumber(c, &d.firstSeq)
	readOrWriteNumber(c, &d.lastClosedSeq)
	c.instant(&d.lastClosedRecordedAt)
	c.instant(&d.firstClosedRecordedAt)
	c.instant(&d.implementation.due)
	c.instant(&d.implementation.doneAt)
	c.instant(&d.implementation.firstDue)
	readOrWriteList(c, &d.implementation.witnesses, (*codec).text)
	c.instant(&d.confirmation.deadline)
	c.instant(&d.answersCountedAt)
	readOrWriteNumber(c, &d.confirmation.lateAnswerSeq)

	c.text((*string)(&d.groupRole.role))
	c.text((*string)(&d.groupRole.reason))
	readOrWriteNumber(c, &d.groupRole.rule)
	for n := range d.userInfluence {
		c.readOrWriteInfluence(&d.userInfluence[n])
	}

	readOrWriteList(c, &d.findings, (*codec).readOrWriteFinding)
	readOrWriteList(c, &d.actSeqs, readOrWriteNumber[uint64])
}

func (c *codec) readOrWriteInfluence(influence *userInfluence) {
	c.text(&influence.gotPreferredOutcome)
	c.flags(&influence.professionalsDisagreed, &influence.totalsHideUsersSide)
	c.flags(&influence.castNonSecretBallot, &influence.abstained,
		&influence.usersSideIsSecret, &influence.mayAllHaveAbstained, &influence.hasTwoOwnBallots)
	c.text((*string)(&influence.role))
	c.text((*string)(&influence.roleReason))
	readOrWriteNumber(c, &influence.roleRule)
	readOrWriteNumber(c, &influence.traits)
	readOrWriteNumber(c, &influence.answer)

	powerBits := math.Float64bits(influence.power)
	readOrWriteNumber(c, &powerBits)
	influence.power = math.Float64frombits(powerBits)
}

func (c *codec) readOrWriteFinding(f *Finding) {
	c.text((*string)(&f.Code))
	readOrWriteList(c, &f.Decisions, (*codec).text)
	c.text(&f.Item)
	c.text(&f.Initiative)
	readOrWriteList(c, &f.Groups, (*codec).text)
	readOrWriteNumber(c, &f.People)
	c.instant(&f.At)
	readOrWriteList(c, &f.Evidence, readOrWriteNumber[uint64])
	readOrWriteOptional(c, &f.Rewrite, (*codec).readOrWriteCorrection)
}

func (c *codec) readOrWriteCorrection(r *Replacement) {
	c.instant(&r.RecordedAt)
	c.text(&r.By)
	readOrWriteNumber(c, &r.Capacity)
	c.flags(&r.Rule, &r.Votes)
	c.text(&r.Because.Commit)
	c.text(&r.Because.Field)

	// The encrypted reason is stored in protobuf format, or as "" if nil.
	encodedReason := ""
	if r.Because.Sealed != nil {
		reasonBytes, err := proto.MarshalOptions{Deterministic: true}.Marshal(r.Because.Sealed)
		c.invalid = c.invalid || err != nil
		encodedReason = string(reasonBytes)
	}

	c.text(&encodedReason)
	if c.decoding && encodedReason != "" {
		r.Because.Sealed = &eventv1.Sealed{}
		c.invalid = c.invalid || proto.Unmarshal([]byte(encodedReason), r.Because.Sealed) != nil
	}

	readOrWriteList(c, &r.Roles, func(c *codec, change *RoleChange) {
		c.text(&change.Who)
		c.text((*string)(&change.Before))
		c.text((*string)(&change.After))
	})
}

func (c *codec) readOrWriteSession(s *sessionExtract) {
	c.text(&s.id)
	c.instant(&s.openedAt)
	c.instant(&s.minutesApprovedAt)
	readOrWriteNumber(c, &s.kind)
	readOrWriteList(c, &s.attendanceList, (*codec).readOrWriteMember)
	readOrWriteNumber(c, &s.openedSeq)
	readOrWriteList(c, &s.agenda, (*codec).text)
	readOrWriteList(c, &s.discussed, (*codec).text)
	readOrWriteList(c, &s.postponed, (*codec).text)
	readOrWriteList(c, &s.attendees, (*codec).text)
	readOrWriteNumber(c, &s.unnamedAttendees)
	readOrWriteList(c, &s.findings, (*codec).readOrWriteFinding)

	for n := range s.attendance {
		readOrWriteList(c, &s.attendance[n].Users, (*codec).text)
		readOrWriteNumber(c, &s.attendance[n].Unnamed)
		c.flags(&s.attendance[n].Incomplete)
	}
}

func (c *codec) readOrWriteMember(member *classifiedMember) {
	c.text(&member.participant)
	c.flags(&member.isServiceUser[0], &member.isServiceUser[1]) // 0 is the strict definition, and 1 the broad
}

func (c *codec) readOrWriteItem(item *itemFacts) {
	c.text(&item.id)
	c.text(&item.proposer)
	c.instant(&item.proposedAt)
	c.flags(&item.admissionRefused, &item.waiting, &item.withdrawn)
	readOrWriteNumber(c, &item.proposedSeq)
}

func (c *codec) readOrWriteDiscussion(d *discussion) {
	c.text(&d.item)
	c.text(&d.session)
	readOrWriteList(c, &d.advice, (*codec).readOrWriteAdvice)
	c.flags(&d.hasSpokenWords)
}

func (c *codec) readOrWriteAdvice(a *adviceFacts) {
	readOrWriteNumber(c, &a.Number)
	c.text(&a.By)
	c.instant(&a.At)
	readOrWriteNumber(c, &a.Seq)
	c.flags(&a.answered)
}

func (c *codec) readOrWriteInitiative(part *initiativeFacts) {
	c.text(&part.id)
	readOrWriteList(c, &part.members, (*codec).readOrWriteMember)
	readOrWriteList(c, &part.findings, (*codec).readOrWriteFinding)
	readOrWriteList(c, &part.withSide, (*codec).text)
	readOrWriteList(c, &part.visits, (*codec).readOrWriteVisit)
	readOrWriteList(c, &part.merges, (*codec).readOrWriteMerge)
}

func (c *codec) readOrWriteMerge(merge *mergedID) {
	c.text(&merge.duplicate)
	c.text(&merge.first)
}

func (c *codec) readOrWriteVisit(visit *Visit) {
	c.text(&visit.Initiative)
	readOrWriteNumber(c, &visit.Number)
	c.instant(&visit.Day)
	c.instant(&visit.SheetMadeAt)
	readOrWriteNumber(c, &visit.Seq)
	readOrWriteNumber(c, &visit.Asked)
	readOrWriteList(c, &visit.Confirmed, readOrWriteNumber[eventv1.Matter])
	readOrWriteList(c, &visit.Denied, readOrWriteNumber[eventv1.Matter])
	readOrWriteList(c, &visit.Missing, readOrWriteNumber[eventv1.Matter])
	c.flags(&visit.DecidedWithoutThem, &visit.AskedWhatIsMissing)
}

// readOrWriteNumber encodes or decodes an integer as an unsigned varint, so small non-negative values take the least
// space.
func readOrWriteNumber[T ~int | ~int32 | ~int64 | ~uint32 | ~uint64](c *codec, value *T) {
	if !c.decoding {
		c.output = binary.AppendUvarint(c.output, uint64(*value))
		return
	}

	var decoded uint64
	for shift := 0; shift < 64 && len(c.input) > 0; shift += 7 {
		b := c.input[0]
		c.input = c.input[1:]
		decoded |= uint64(b&0x7f) << shift
		if isLastByte := b < 0x80; isLastByte {
			*value = T(decoded)
			return
		}
	}

	c.abortDecoding()
}

func (c *codec) abortDecoding() { c.invalid, c.input = true, "" }

func (c *codec) text(s *string) {
	length := len(*s)
	readOrWriteNumber(c, &length)

	if !c.decoding {
		c.output = append(c.output, *s...)
		return
	}

	if length < 0 || length > len(c.input) {
		c.abortDecoding()
		return
	}

	*s, c.input = c.input[:length], c.input[length:]
}

// instant keeps nanoseconds, because a period can end in the middle of a second.
func (c *codec) instant(t *time.Time) {
	var seconds int64
	var nanosPlusOne int // shifted by one so that 0 can mean the zero time.Time
	if !t.IsZero() {
		seconds, nanosPlusOne = t.Unix(), t.Nanosecond()+1
	}

	readOrWriteNumber(c, &nanosPlusOne)
	if nanosPlusOne == 0 {
		return
	}

	readOrWriteNumber(c, &seconds)
	if c.decoding {
		*t = time.Unix(seconds, int64(nanosPlusOne-1)).UTC()
	}
}

// flags encodes or decodes booleans as the bits of one number. Up to seven fit in one byte.
func (c *codec) flags(flags ...*bool) {
	bits := 0
	for n, f := range flags {
		if *f {
			bits |= 1 << n
		}
	}

	readOrWriteNumber(c, &bits)
	for n, f := range flags {
		*f = bits&(1<<n) != 0
	}
}

func readOrWriteList[T any](c *codec, list *[]T, readOrWriteElement func(*codec, *T)) {
	length := len(*list)
	readOrWriteNumber(c, &length)

	if c.decoding && length != 0 {
		if length < 0 || length > len(c.input) { // each element takes at least one byte
			c.abortDecoding()
			return
		}
		*list = make([]T, length)
	}

	for i := range *list {
		readOrWriteElement(c, &(*list)[i])
	}
}

func readOrWriteOptional[T any](c *codec, p **T, readOrWriteValue func(*codec, *T)) {
	isNonNil := *p != nil
	c.flags(&isNonNil)

	if !isNonNil {
		return
	}
	if c.decoding {
		*p = new(T)
	}

	readOrWriteValue(c, *p)
}
