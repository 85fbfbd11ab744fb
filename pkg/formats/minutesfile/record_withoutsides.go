package minutesfile

import (
	"slices"

	"tavolo/pkg/domain/decision"
)

// This file exports a meeting for a reader who may not know its people's sides (docs/minutes.md). Such a file must
// still import, so it leaves out what cannot be checked or counted without them.

// FileWithoutSides is File without any side. People appear under their pseudonyms, because a short id such as "u4" can
// tell a side.
func (r *Record) FileWithoutSides(decrypt Open) *File {
	record := *r
	record.omitsSides = true
	f := record.File(decrypt)

	f.Session.PresentCount = f.Session.PresentCount.total()
	for i := range f.Participants {
		f.Participants[i].removeSide()
	}
	for _, item := range f.Items {
		for i := range item.Sources {
			item.Sources[i].removeSides()
		}
	}
	return f
}

func (h *HeadCount) total() *HeadCount {
	if h == nil {
		return nil
	}
	return &HeadCount{unknownConstituency: h.sum()}
}

func (p *Participant) removeSide() {
	p.Constituency, p.EmployedByDepartment, p.NotEmployed, p.SpeaksFor = "", false, false, nil
	if p.Body != "" { // the kind of an organisation tells its side
		p.Body = "other"
	}
}

func (s *Source) removeSides() {
	s.Answered.By, s.AnsweredAtLeast, s.EmployedUsers, s.Respondents = nil, nil, nil, nil
	s.Asked = s.Asked.total()
}

// removeSides states the outcome of a vote that depends on sides, in place of its rule.
func (d *Decision) removeSides(recorded *decision.State) {
	d.TallyByConstituency, d.PresentCount = nil, d.PresentCount.total()
	rule := recorded.Charter.GetRule()
	if d.rule() == nil || !decision.CountsSides(rule) && !recorded.HidesVoters() {
		return
	}

	if decision.WithoutVote(rule) {
		d.Charter.Rule.Quorum = nil
		return
	}

	if !d.ClaimedConsensus {
		d.StatedOutcome = fromProto[Outcome](recorded.Outcome)
	}
	d.Charter.Rule, d.Lot = nil, nil

	// A file has options only under a rule, and a part of the voters would read as all of them.
	if len(d.Options) > 0 || recorded.HidesVoters() {
		d.Options, d.Electorate, d.Tally, d.PresentCount = nil, nil, nil, nil
		d.Acts = slices.DeleteFunc(d.Acts, func(act Act) bool { return act.Objector != "" })
	}
}
