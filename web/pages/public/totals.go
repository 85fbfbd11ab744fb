package public

import (
	"slices"

	"google.golang.org/protobuf/proto"

	"tavolo/pkg/domain/decision"
	"tavolo/pkg/formats/doc"
	"tavolo/pkg/formats/publiclist"
	apiv1 "tavolo/proto/tavolo/api/v1"
	feedv1 "tavolo/proto/tavolo/feed/v1"
	"tavolo/services/gateway/site"
)

// totals count the requests of a page. Each number is the length of a list, because the evaluation's figures omit what
// has no role, goes to another body or is from an earlier year.
type totals struct {
	Sum string
	// Lines add up to Sum. Each begins with a link to the list that it counts.
	Lines []doc.Line
}

// sublist selects some of a page's decisions.
type sublist struct {
	part  publiclist.Part
	label decision.Label
}

var (
	answered, waiting = sublist{part: publiclist.Answered}, sublist{part: publiclist.Waiting}
	unanswered        = sublist{label: decision.LabelUnanswered}
	unsent            = sublist{label: decision.LabelUnsent}
	refused           = sublist{publiclist.Answered, decision.LabelRefused}
	done              = sublist{publiclist.Answered, decision.LabelDone}

	stillToDo = []sublist{
		{publiclist.Answered, decision.LabelAccepted}, {publiclist.Answered, decision.LabelAcceptedInPart},
		{publiclist.Answered, decision.LabelInProgress}, {publiclist.Answered, decision.LabelOverdue},
	}
)

func (s sublist) within(filter *feedv1.PublicFilter) *feedv1.PublicFilter {
	narrower := proto.CloneOf(filter)
	narrower.Part, narrower.Label = string(s.part), string(s.label)
	return narrower
}

// loadTotals returns nil without requests. labels are those that occur in the department.
func loadTotals(
	r *site.Request, filter *feedv1.PublicFilter, departments []*apiv1.WorkspaceView, labels []string, parts []part,
) (*totals, error) {
	lengths := map[sublist]uint32{}
	for _, part := range parts {
		lengths[sublist{part: publiclist.Part(part.Code)}] = part.Total
	}

	for _, selection := range append([]sublist{unanswered, unsent, refused, done}, stillToDo...) {
		if !slices.Contains(labels, string(selection.label)) {
			continue
		}

		list, err := r.Files.PublicDecisions(r.Request, departments, selection.within(filter), &apiv1.ListPage{Size: 1})
		if err != nil {
			return nil, err
		}
		lengths[selection] = list.Extent.GetTotal()
	}

	return newTotals(r.Locale(), filter, lengths), nil
}

func newTotals(loc doc.Locale, filter *feedv1.PublicFilter, lengths map[sublist]uint32) *totals {
	var result totals
	var sum uint32
	for _, line := range []struct {
		sublist
		key string
	}{
		{answered, "page/public-n-answered"}, {waiting, "page/public-n-waiting"},
		{unanswered, "page/public-n-unanswered"}, {unsent, "page/public-n-unsent"},
	} {
		n := lengths[line.sublist]
		if n == 0 {
			continue
		}

		text := doc.Line{{Text: loc.Say(line.key, "n", n), Href: listAddress(line.within(filter))}}
		if line.sublist == answered {
			text = append(text, answerSentences(loc, lengths)...)
		}
		result.Lines, sum = append(result.Lines, text), sum+n
	}

	if sum == 0 {
		return nil
	}
	result.Sum = loc.Say("page/public-n-requests", "n", sum)
	return &result
}

func answerSentences(loc doc.Locale, lengths map[sublist]uint32) (line doc.Line) {
	add := func(key string, n uint32) {
		if n > 0 {
			line = line.Add(" " + loc.Say(key, "n", n))
		}
	}

	var toDo uint32
	for _, selection := range stillToDo {
		toDo += lengths[selection]
	}

	add("page/public-n-done", lengths[done])
	add("page/public-n-to-do", toDo)
	add("page/public-n-refused", lengths[refused])
	return line
}
