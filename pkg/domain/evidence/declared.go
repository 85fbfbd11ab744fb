package evidence

import (
	"tavolo/pkg/domain/questionnaire"
	"tavolo/pkg/domain/survey2025"
)

// fewestDeclared is the smallest number of organisations whose answers Table 3 shows (figures.md, territories).
const fewestDeclared = 3

// DeclaredKey is an option of a question, by their codes in the survey of 2025.
type DeclaredKey struct{ Item, Option string }

// Declared returns what organisations answered to the questions that a survey repeats from that of 2025, relative to
// those who answered each question. Only organisations for which in returns true count. Answers without names are
// released as totals, so they can be used only if all organisations count: in is then nil.
func Declared(q *questionnaire.State, in func(questionnaire.Recipient) bool) map[DeclaredKey]Share {
	if !q.OfOrganisations() || in != nil && !q.Named() {
		return nil
	}

	all := map[DeclaredKey]Share{}
	for i := range q.Questions {
		of := &q.Questions[i]
		if _, known := survey2025.Find(of.SameAs); !known {
			continue
		}

		base, chose := countDeclared(q, of.Code, in)
		if base < fewestDeclared {
			continue
		}

		for _, o := range of.Options {
			if o.SameAs != "" {
				all[DeclaredKey{of.SameAs, o.SameAs}] = Share{chose[o.Code], base}
			}
		}
	}

	return all
}

// countDeclared returns how many organisations answered a question, and how many chose each option.
func countDeclared(
	q *questionnaire.State, question string, in func(questionnaire.Recipient) bool,
) (base int, chose map[string]int) {
	chose = map[string]int{}
	if !q.Named() {
		for _, r := range q.Closing.GetResults() {
			if r.Question == question {
				base = int(r.Answered)
				for _, c := range r.Counts {
					chose[c.Option] = int(c.People)
				}
			}
		}
		return base, chose
	}

	for i, r := range q.Outside {
		if in != nil && !in(r) {
			continue
		}

		for _, a := range q.Answers[questionnaire.OutsideID(i)] {
			if a.Question == question && len(a.Options) > 0 {
				base++
				for _, code := range a.Options {
					chose[code]++
				}
			}
		}
	}

	return base, chose
}

// Declare adds the declared shares to the table.
func (t *Table) Declare(shares map[DeclaredKey]Share) {
	for i := range t.Rows {
		r := &t.Rows[i]
		if s, ok := shares[DeclaredKey{r.Item, r.Option}]; ok {
			r.Declared = &s
		}
	}
}
