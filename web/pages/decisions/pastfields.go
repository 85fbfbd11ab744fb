package decisions

import (
	"cmp"
	"maps"
	"net/url"
	"slices"
	"strconv"
	"strings"

	"tavolo/pkg/formats/doc"
	"tavolo/pkg/formats/minutesfile"
	"tavolo/services/gateway/site/forms"
)

// This file has the fields that correct a decision of a minutes file. Which of them a decision gets depends on what the
// minutes say about its votes.

// pastFields shows a decision in a form, and writes the submitted form into it.
type pastFields struct {
	doc.Locale
	decision *minutesfile.Decision
	// names has the people of the file, by short id.
	names map[string]string

	shown []forms.ExtraField
	// recorded has each field's value before the form was read.
	recorded url.Values
	// readers write the values into the decision. Each returns the key of a problem, or "".
	readers []func(url.Values) string
	// keepsVotes is true for a vote whose count only a file can correct.
	keepsVotes bool
}

func newPastFields(loc doc.Locale, d *minutesfile.Decision, isVote bool, names map[string]string) *pastFields {
	f := &pastFields{Locale: loc, decision: d, names: names, recorded: url.Values{}}
	f.addTexts()

	hasBallot := func(e minutesfile.Elector) bool { return e.Ballot != "" }
	isSecret := d.Charter != nil && d.Charter.Secret
	switch {
	case !isVote:
	case d.Lot != nil, len(d.Options) > 0 && !isSecret:
		f.keepsVotes = true
	case len(d.Options) > 0:
		f.addOptionResults()
	case slices.ContainsFunc(d.Electorate, hasBallot):
		f.addBallots()
		f.addResult()
	case d.ClaimedConsensus:
		f.addResult()
	default:
		f.addTotals()
		f.addResult()
	}
	return f
}

// read writes the form into the decision, and returns the key of the first problem, or "". Only the fields that the
// sender changed count, because someone else may have corrected others since her page was opened. The numbers count
// together, or two pages could give totals that no one typed.
func (f *pastFields) read(submitted url.Values) (problemKey string) {
	initial, _ := url.ParseQuery(submitted.Get("initial")) // a field without a readable initial value counts as changed
	isChanged := func(field forms.ExtraField) bool {
		isSame := normalised(submitted.Get(field.Name)) == normalised(initial.Get(field.Name))
		return submitted.Has(field.Name) && (!initial.Has(field.Name) || !isSame)
	}
	changesNumbers := slices.ContainsFunc(f.shown, func(field forms.ExtraField) bool {
		return field.Type == "number" && isChanged(field)
	})

	values := url.Values{}
	for i := range f.shown {
		field := &f.shown[i]
		if isChanged(*field) || changesNumbers && field.Type == "number" && submitted.Has(field.Name) {
			field.Value = normalised(submitted.Get(field.Name))
		}
		values.Set(field.Name, field.Value)
	}

	for _, read := range f.readers {
		problemKey = cmp.Or(problemKey, read(values))
	}
	return problemKey
}

func normalised(typed string) string {
	return strings.TrimSpace(strings.ReplaceAll(typed, "\r\n", "\n"))
}

// inForm returns the fields with their present values.
func (f *pastFields) inForm() []forms.ExtraField {
	for _, field := range f.shown {
		for i := range field.Options {
			field.Options[i].Chosen = field.Options[i].Value == field.Value
		}
	}
	return append(slices.Clone(f.shown), forms.InitialField(f.recorded.Encode()))
}

func (f *pastFields) add(name, inputType, label, value string, options ...forms.Option) {
	f.recorded.Set(name, value)
	f.shown = append(f.shown, forms.ExtraField{
		Name: name, Type: inputType, Label: label, Value: value, Options: options,
	})
}

func (f *pastFields) hintAtLast(key string) { f.shown[len(f.shown)-1].Hint = f.Say(key) }

func (f *pastFields) hintAtWordings(key string) {
	for i := range f.shown {
		if f.shown[i].Type == "textarea" {
			f.shown[i].Hint = f.Say(key)
		}
	}
}

func (f *pastFields) onRead(read func(url.Values) string) { f.readers = append(f.readers, read) }

func (f *pastFields) addTexts() {
	d := f.decision
	f.addText("wording", "textarea", f.Say("page/past-wording"), &d.Question)
	if n := len(d.Amendments); n > 0 {
		f.addText("amended", "textarea", f.Say("page/past-amended"), &d.Amendments[n-1].Text)
	}
	for i := range d.Options {
		f.addText("option-"+d.Options[i].ID, "text", f.Say("page/past-option", "n", i+1), &d.Options[i].Title)
	}
}

func (f *pastFields) addText(name, inputType, label string, text *string) {
	f.add(name, inputType, label, *text)
	f.onRead(func(values url.Values) string {
		switch typed := values.Get(name); {
		case typed == strings.TrimSpace(*text):
		case typed == "":
			return "page/past-lacks-text"
		default:
			*text = typed
		}
		return ""
	})
}

// addNumber shows 0 as an empty field.
func (f *pastFields) addNumber(name, label string, number int64, set func(int64)) {
	shown := ""
	if number > 0 {
		shown = strconv.FormatInt(number, 10)
	}

	f.add(name, "number", label, shown)
	f.onRead(func(values url.Values) string {
		typed, isCount := parseCount(cmp.Or(values.Get(name), "0"))
		if !isCount {
			return "page/past-not-number"
		}
		set(typed)
		return ""
	})
}

func parseCount(text string) (count int64, ok bool) {
	count, err := strconv.ParseInt(text, 10, 32)
	return count, err == nil && count >= 0
}

func (f *pastFields) addTotals() {
	d := f.decision
	f.addTally("", "", d.Tally, func(tally minutesfile.Tally) { d.Tally = &tally })
	f.hintAtLast("page/past-abstain-hint")

	for _, side := range slices.Sorted(maps.Keys(d.TallyByConstituency)) {
		f.addTally(string(side)+"-", f.Constituency(string(side))+": ", new(d.TallyByConstituency[side]),
			func(tally minutesfile.Tally) { d.TallyByConstituency[side] = tally })
	}

	if listsWhoVoted := slices.ContainsFunc(d.Electorate, func(e minutesfile.Elector) bool { return e.Cast }); !listsWhoVoted {
		f.addUnnamed()
	}
}

// addTally lets a vote get totals, but not lose them: without any, it could read as an agreement.
func (f *pastFields) addTally(namePrefix, labelPrefix string, tally *minutesfile.Tally, set func(minutesfile.Tally)) {
	var inFavour, against, abstain string
	if tally != nil {
		inFavour, against = strconv.FormatInt(tally.For, 10), strconv.FormatInt(tally.Against, 10)
	}
	if tally != nil && !tally.AbstainUnknown {
		abstain = strconv.FormatInt(tally.Abstain, 10)
	}
	f.add(namePrefix+"for", "number", labelPrefix+f.Say("page/past-for"), inFavour)
	f.add(namePrefix+"against", "number", labelPrefix+f.Say("page/past-against"), against)
	f.add(namePrefix+"abstain", "number", labelPrefix+f.Say("page/past-abstain"), abstain)

	f.onRead(func(values url.Values) string {
		typed := [3]string{values.Get(namePrefix + "for"), values.Get(namePrefix + "against"), values.Get(namePrefix + "abstain")}
		if typed == [3]string{inFavour, against, abstain} {
			return ""
		}

		corrected, isComplete := parseTally(typed[0], typed[1], typed[2])
		isOfAll := namePrefix == ""
		if !isComplete || isOfAll && corrected.Sum() == 0 {
			return "page/past-lacks-totals"
		}
		set(corrected)
		return ""
	})
}

func parseTally(inFavour, against, abstain string) (tally minutesfile.Tally, ok bool) {
	var hasFor, hasAgainst, hasAbstain bool
	tally.For, hasFor = parseCount(inFavour)
	tally.Against, hasAgainst = parseCount(against)
	tally.Abstain, hasAbstain = parseCount(cmp.Or(abstain, "0"))
	tally.AbstainUnknown = abstain == ""
	return tally, hasFor && hasAgainst && hasAbstain
}

// addUnnamed is needed because totals cannot exceed the voters, and mistyped totals may have added voters.
func (f *pastFields) addUnnamed() {
	d, unnamed := f.decision, minutesfile.HeadCount{"": 0}
	if d.PresentCount != nil {
		maps.Copy(unnamed, *d.PresentCount)
	}

	for _, side := range slices.Sorted(maps.Keys(unnamed)) {
		label := f.Say("page/past-unnamed")
		if side != "" {
			label = f.Constituency(string(side)) + ": " + label
		}
		f.addNumber("unnamed-"+string(side), label, unnamed[side], func(people int64) { unnamed[side] = people })
	}

	f.onRead(func(url.Values) string {
		maps.DeleteFunc(unnamed, func(_ minutesfile.Constituency, people int64) bool { return people == 0 })
		if d.PresentCount = &unnamed; len(unnamed) == 0 {
			d.PresentCount = nil
		}
		return ""
	})
}

func (f *pastFields) addBallots() {
	electorate := f.decision.Electorate
	for i := range electorate {
		elector := &electorate[i]
		if !elector.Standing.HasVote() || elector.Recused || !elector.Present && elector.Proxy == nil {
			continue
		}

		name := "ballot-" + elector.Participant
		f.add(name, "", f.names[elector.Participant], string(elector.Ballot),
			f.options("page/past-no-ballot", "choice/", "for", "against", "abstain")...)
		f.onRead(func(values url.Values) string {
			if choice := minutesfile.Choice(values.Get(name)); choice != elector.Ballot {
				elector.Ballot, elector.BallotBy = choice, ""
			}
			return ""
		})
	}

	f.onRead(func(url.Values) string {
		if !slices.ContainsFunc(electorate, func(e minutesfile.Elector) bool { return e.Ballot != "" }) {
			return "page/past-lacks-ballots"
		}
		return ""
	})
}

// options begins with an empty choice, unless emptyKey is "".
func (f *pastFields) options(emptyKey, keyPrefix string, values ...string) (options []forms.Option) {
	if emptyKey != "" {
		options = append(options, forms.Option{Text: f.Say(emptyKey)})
	}
	for _, value := range values {
		options = append(options, forms.Option{Value: value, Text: f.Say(keyPrefix + value)})
	}
	return options
}

// addResult offers nothing for a postponed question, which has no result whatever the minutes state.
func (f *pastFields) addResult() {
	d := f.decision
	if slices.ContainsFunc(d.Acts, func(act minutesfile.Act) bool { return act.Kind == minutesfile.ActDeferred }) {
		return
	}

	result, options := &d.StatedOutcome, f.options("page/past-no-result", "outcome/", "adopted", "rejected", "no_decision")
	if d.ClaimedConsensus {
		result, options = &d.ClaimedOutcome, f.options("", "outcome/", "adopted", "rejected")
	}

	f.add("result", "", f.Say("page/past-result"), string(*result), options...)
	f.onRead(func(values url.Values) string {
		*result = minutesfile.Outcome(values.Get("result"))
		return ""
	})
}

// addOptionResults corrects a secret choice, such as an election, whose minutes state the votes and the winners.
func (f *pastFields) addOptionResults() {
	d := f.decision
	for i := range d.Options {
		option := &d.Options[i]
		f.addNumber("votes-"+option.ID, f.Say("page/past-option-votes", "what", option.Title), option.Votes,
			func(votes int64) { option.Votes = votes })
		f.addNumber("place-"+option.ID, f.Say("page/past-option-place", "what", option.Title), option.Place,
			func(place int64) { option.Place = place })
		f.hintAtLast("page/past-option-place-hint")
	}

	f.onRead(func(url.Values) string {
		switch hasWinner := slices.ContainsFunc(d.Options, func(o minutesfile.Option) bool { return o.Place > 0 }); {
		case hasWinner:
			d.StatedOutcome = minutesfile.OutcomeAdopted
		case d.StatedOutcome == minutesfile.OutcomeAdopted:
			d.StatedOutcome = minutesfile.OutcomeNoDecision
		}
		return ""
	})
}
