package minutesfile

import (
	"slices"

	"tavolo/pkg/domain/decision"
)

// An export has only the numbers of a secret vote that readers get (docs/rules/secret.md). This file removes the
// others, and keeps such a file from changing them.

// withholdSecretCount states the outcome if it no longer follows from the file.
func (d *Decision) withholdSecretCount(vote *decision.State) {
	if !vote.Charter.GetSecret() || vote.Phase != decision.Closed {
		return
	}

	d.TallyByConstituency = nil
	isPublished := vote.TotalsPublished()
	if !isPublished {
		d.Tally = nil
		for i := range d.Options {
			d.Options[i].Votes = 0
		}
	}

	if len(d.Options) > 0 || !isPublished || decision.HasThresholdsBySide(vote.Charter.GetRule()) {
		d.StatedOutcome = statedSecretOutcome(vote)
	}
}

// statedSecretOutcome is the outcome before a lot between yes and no, which an import draws again.
func statedSecretOutcome(vote *decision.State) Outcome {
	if vote.Lot.Seq > 0 && len(vote.Options) == 0 && vote.ReportedTotals() != nil {
		return OutcomeNoDecision
	}
	return fromProto[Outcome](vote.Outcome)
}

// withRecordedCount gives a secret vote the recorded numbers that it only omits. outcome is the one that an
// export states.
func withRecordedCount(d, recorded Decision, outcome Outcome) Decision {
	hasOtherTotals := d.TallyByConstituency != nil || d.Tally != nil && !equalJSON(d.Tally, recorded.Tally)
	hasSameOutcome := d.StatedOutcome == outcome || d.Tally != nil && d.StatedOutcome == recorded.StatedOutcome
	if hasOtherTotals || !hasSameOutcome {
		return d
	}

	d.Tally, d.TallyByConstituency = recorded.Tally, recorded.TallyByConstituency
	d.StatedOutcome = recorded.StatedOutcome

	hasVotes := slices.ContainsFunc(d.Options, func(o Option) bool { return o.Votes > 0 })
	if !hasVotes && len(d.Options) == len(recorded.Options) {
		d.Options = slices.Clone(d.Options)
		for i := range d.Options {
			d.Options[i].Votes = recorded.Options[i].Votes
		}
	}

	return d
}

// restoreWithheldCount keeps a file that corrects something else from removing the numbers and the stated outcome that
// an export lacks. full is d with the recorded ones.
func (d *Decision) restoreWithheldCount(full Decision) {
	d.Tally, d.TallyByConstituency, d.Options = full.Tally, full.TallyByConstituency, full.Options
	d.StatedOutcome = full.StatedOutcome
}

// hasSameCount ignores the wording, and the terms of a charter that do not affect the count.
func hasSameCount(a, b Decision) bool {
	isSameRule := equalJSON(a.rule(), b.rule()) && a.isSecret() == b.isSecret()
	a.Charter = b.Charter
	return isSameRule && equalJSON(a.WithoutWording(), b.WithoutWording())
}

// WithoutWording returns a copy without the question, the amendments and the titles of the options.
func (d Decision) WithoutWording() Decision {
	d.Question, d.Amendments, d.Options = "", nil, slices.Clone(d.Options)
	for i := range d.Options {
		d.Options[i].Title = ""
	}
	return d
}
