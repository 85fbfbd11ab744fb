package overviewtext

import apiv1 "tavolo/proto/tavolo/api/v1"

func (w Writer) fewCame(basis *apiv1.Basis) string {
	if basis.GetPeople() < w.SmallCells {
		return w.say("page/report-few-came", "n", w.SmallCells)
	}
	return w.asFarAsKnown(basis.UsersIncomplete,
		w.say("page/overview-people-deciding", "who", w.subject(), "users", w.fewer(), "all", basis.GetPeople()))
}

func (w Writer) fewer() string { return w.say("page/report-fewer", "n", w.SmallCells) }

// asFarAsKnown keeps "fewer than" true of a count that is only a minimum.
func (w Writer) asFarAsKnown(isMinimum bool, text string) string {
	if !isMinimum {
		return text
	}
	return w.say("page/report-as-far-as-known", "text", text)
}
