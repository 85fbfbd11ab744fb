package minutesfile

import (
	"slices"
	"strings"

	"tavolo/pkg/domain/decider"
	"tavolo/pkg/text/markedtext"
	"tavolo/pkg/text/placeholder"
)

// This file keeps an import from bringing back what was erased in a text that no longer stands, and so is not among
// those with which the file is compared.

// PastErasures lists such erasures by the local ids of their decisions.
type PastErasures struct {
	// InStruck has the texts that a file must repeat to record a struck decision again: those that are erased or have
	// the gap of an erased name, and a question that replaced an erased one.
	InStruck map[string][]string `json:",omitempty"`
	// Reworded lists the decisions of which an earlier question was erased.
	Reworded []string `json:",omitempty"`
}

// PastErasures returns the value for Recorded.PastErasures. isErased reports whether an administrator erased a text.
func (r *Record) PastErasures(decrypt Open, isErased func(decider.Words) bool) PastErasures {
	erasures := PastErasures{InStruck: map[string][]string{}}
	for _, d := range r.Decisions {
		id, isReworded := localIDOf(d.ID), slices.ContainsFunc(d.EarlierQuestions(), isErased)
		if isReworded {
			erasures.Reworded = append(erasures.Reworded, id)
		}

		for _, sealed := range d.StruckTexts() {
			text := decrypt(sealed)
			hasErasure := placeholder.IsErased(text) || strings.Contains(text, markedtext.Ellipsis)
			if hasErasure || isReworded && sealed.Field == "question" {
				erasures.InStruck[id] = append(erasures.InStruck[id], text)
			}
		}
	}
	return erasures
}

func revivedErasures(f *File, recorded *Recorded) (problems Problems) {
	for i, item := range f.Items {
		for j, d := range item.Decisions {
			if recorded.revivesStruck(d) || recorded.mayRevertWording(d) {
				problems = append(problems, f.problemAt(f.DecisionPath(i, j)+".id", "minutes/erased-decision"))
			}
		}
	}
	return problems
}

// revivesStruck accepts an export of approved minutes, which has a struck decision with its gaps and notes.
func (r *Recorded) revivesStruck(d Decision) bool {
	missing := slices.Clone(r.PastErasures.InStruck[d.ID])
	if len(missing) == 0 {
		return false
	}

	for _, text := range decisionCodec.write(&d).texts() {
		if i := slices.Index(missing, text.value); i >= 0 {
			missing = slices.Delete(missing, i, i+1)
		}
	}
	return len(missing) > 0
}

// mayRevertWording holds for any other question, because the erased one is not known any more.
func (r *Recorded) mayRevertWording(d Decision) bool {
	if !slices.Contains(r.PastErasures.Reworded, d.ID) || placeholder.IsErased(d.Question) {
		return false
	}

	for _, item := range r.items() {
		for _, standing := range item.Decisions {
			if standing.ID == d.ID {
				return !placeholder.IsErased(standing.Question) && !r.isSameText(d.Question, standing.Question)
			}
		}
	}
	return false
}
