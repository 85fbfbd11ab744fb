// Package squaretext sorts decisions into squares, and words them and their key, for any format that draws them
// (docs/rules/figures.md, "The squares").
package squaretext

import (
	"strings"

	"tavolo/pkg/domain/followup"
	"tavolo/pkg/readmodel/evidence"
	"tavolo/pkg/text/catalogue"
	"tavolo/pkg/wording/overviewtext"
	"tavolo/pkg/wording/roletext"
	apiv1 "tavolo/proto/tavolo/api/v1"
)

// MaxSquares is the number of decisions above which a cell has a bar instead.
const MaxSquares = 30

// Run is the decisions that have the same square.
type Run struct {
	// Kind is a code of RowPart.kind.
	Kind string
	Sign followup.Sign
	N    uint32
}

// Runs sorts the decisions by role and sign. It may be given the parts of several rows.
func Runs(parts ...*apiv1.RowPart) (runs []Run) {
	for _, kind := range evidence.PartKinds() {
		bySign := countSigns(string(kind), parts)
		for _, sign := range followup.Signs {
			if bySign[sign] > 0 {
				runs = append(runs, Run{string(kind), sign, bySign[sign]})
			}
		}
	}
	return runs
}

func countSigns(kind string, parts []*apiv1.RowPart) map[followup.Sign]uint32 {
	bySign := map[followup.Sign]uint32{}
	for _, part := range parts {
		if part.Kind != kind {
			continue
		}

		if len(part.Results) == 0 {
			bySign[followup.NoSign] += part.Decisions
		}
		for _, result := range part.Results {
			bySign[followup.Result(result.Code).Sign()] += result.Decisions
		}
	}
	return bySign
}

// ByRole adds up sorted runs without their signs, for a bar.
func ByRole(runs []Run) (roles []Run) {
	for _, run := range runs {
		if len(roles) == 0 || roles[len(roles)-1].Kind != run.Kind {
			roles = append(roles, Run{Kind: run.Kind})
		}
		roles[len(roles)-1].N += run.N
	}
	return roles
}

// BySign adds up the runs that have a sign, without their roles, for the line below a bar.
func BySign(runs []Run) (signs []Run) {
	for _, sign := range followup.Signs {
		sum := Run{Sign: sign}
		for _, run := range runs {
			if run.Sign == sign {
				sum.N += run.N
			}
		}
		if sum.N > 0 && sign != followup.NoSign {
			signs = append(signs, sum)
		}
	}
	return signs
}

// Total returns the number of decisions.
func Total(runs []Run) (n uint32) {
	for _, run := range runs {
		n += run.N
	}
	return n
}

// Roles returns a text such as "Consultative in 3, No say in 1".
func Roles(lang string, runs []Run) string {
	var texts []string
	for _, role := range ByRole(runs) {
		texts = append(texts,
			catalogue.Pages.Say(lang, "page/marks-count", "word", roletext.MarkWord(lang, role.Kind), "n", role.N))
	}
	return strings.Join(texts, ", ")
}

// Results returns a text such as "2 done, 1 refused", or says that a signed file lacks it. It is "" if service users had
// no say.
func Results(lang string, parts ...*apiv1.RowPart) string {
	counts, isKnown := overviewtext.Results(parts...)
	if !isKnown {
		return catalogue.Pages.Say(lang, "page/came-not-in-file")
	}

	var texts []string
	for _, result := range followup.Results {
		if counts[result] > 0 {
			// A number at the end of a line would seem to belong to the words before it.
			text := overviewtext.Writer{Language: lang}.Result(result, counts[result])
			texts = append(texts, strings.Replace(text, " ", "\u00a0", 1))
		}
	}
	return strings.Join(texts, ", ")
}
