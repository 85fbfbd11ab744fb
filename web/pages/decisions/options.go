package decisions

import (
	"cmp"
	"crypto/sha256"
	"encoding/hex"
	"net/url"
	"slices"
	"strconv"
	"strings"

	"tavolo/pkg/domain/decision"
	"tavolo/pkg/formats/doc"
	"tavolo/pkg/wording/rulenotes"
	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// This file handles votes among several options. Only group members see the votes per option; public pages show only
// which options won.

// noneOfThese is the id of the option "none of these", which every vote among several options includes.
const noneOfThese = "none"

// BallotOption is one option on the ballot form of a decision among several options.
type BallotOption struct {
	ID, Text string
	// Marks lists the ranks or points that the voter can give the option. It is empty if the option is only ticked.
	Marks []dropDownEntry
	// Chosen reports that the recorded ballot selects the option.
	Chosen bool
}

// dropDownEntry is one entry in an option's drop-down list on a ballot: a rank or a number of points.
type dropDownEntry struct {
	Value, Text string
	Chosen      bool
}

func optionTitle(loc doc.Locale, option *apiv1.OptionView) string {
	if option.Id == noneOfThese {
		return loc.Say("page/none-of-these")
	}
	return cmp.Or(option.Title, option.Id)
}

// A ranking is sorted by rank.
func selectionText(loc doc.Locale, decision *apiv1.DecisionView, selection *eventv1.Selection) string {
	titleOf := func(optionID string) string {
		for _, option := range decision.Options {
			if option.Id == optionID {
				return optionTitle(loc, option)
			}
		}
		return optionID
	}

	method := decision.Charter.GetRule().GetMethod()
	marks := slices.Clone(selection.GetMarks())
	if method == eventv1.Method_METHOD_RANKED {
		slices.SortStableFunc(marks, func(a, b *eventv1.Mark) int { return cmp.Compare(a.Number, b.Number) })
	}

	var parts []string
	for _, mark := range marks {
		title := titleOf(mark.Option)
		switch method {
		case eventv1.Method_METHOD_RANKED:
			parts = append(parts, loc.Say("page/placed", "n", mark.Number, "what", title))
		case eventv1.Method_METHOD_DOTS:
			parts = append(parts, loc.Say("page/dotted", "n", mark.Number, "what", title))
		default:
			parts = append(parts, title)
		}
	}

	return strings.Join(parts, ", ")
}

func ballotOptions(loc doc.Locale, decision *apiv1.DecisionView, recorded *eventv1.Selection) (options []BallotOption) {
	rule := decision.Charter.GetRule()
	for _, option := range decision.Options {
		ballotOption := BallotOption{ID: option.Id, Text: optionTitle(loc, option)}
		var recordedNumber uint32
		for _, mark := range recorded.GetMarks() {
			if mark.Option == option.Id {
				ballotOption.Chosen, recordedNumber = true, mark.Number
			}
		}

		switch rule.GetMethod() {
		case eventv1.Method_METHOD_RANKED:
			lastRank := uint32(len(decision.Options))
			ballotOption.Marks = numberDropDown(lastRank, recordedNumber)
		case eventv1.Method_METHOD_DOTS:
			if option.Id == noneOfThese {
				continue // "none" would mean giving no points, and an empty ballot is rejected as a mistake
			}
			maxPointsPerOption := rule.Most
			ballotOption.Marks = numberDropDown(maxPointsPerOption, recordedNumber)
		}

		options = append(options, ballotOption)
	}

	return options
}

func numberDropDown(highest, selected uint32) (entries []dropDownEntry) {
	if highest == 0 {
		return nil
	}
	for number := uint32(0); number <= highest; number++ {
		entries = append(entries,
			dropDownEntry{Value: doc.Itoa(number), Text: doc.Itoa(number), Chosen: number == selected})
	}
	entries[0].Text = "–"
	return entries
}

// shuffle sorts a ballot's options into a pseudorandom order, so that no option benefits from always being first. The
// same seed always gives the same order. "None of these" stays last.
func shuffle(options []BallotOption, seed string) []BallotOption {
	sortKey := func(o BallotOption) string {
		if o.ID == noneOfThese {
			return "last" // sorts after all hexadecimal digits
		}
		sum := sha256.Sum256([]byte(seed + "\n" + o.ID))
		return hex.EncodeToString(sum[:])
	}

	slices.SortFunc(options, func(a, b BallotOption) int { return cmp.Compare(sortKey(a), sortKey(b)) })
	return options
}

// parseSelection reads the selected options from a ballot form, and returns nil if there are none. It also returns the
// selection as a canonical text, from which the caller derives the command id.
func parseSelection(decision *apiv1.DecisionView, form url.Values) (selection *eventv1.Selection, voteText string) {
	for _, option := range decision.Options {
		// number is the option's rank or points, or 1 for a ticked box. A missing field parses as 0.
		number, _ := strconv.ParseUint(form.Get("mark-"+option.Id), 10, 16)
		if slices.Contains(form["option"], option.Id) {
			number = 1
		}
		if number == 0 {
			continue
		}
		if selection == nil {
			selection = &eventv1.Selection{}
		}

		selection.Marks = append(selection.Marks, &eventv1.Mark{Option: option.Id, Number: uint32(number)})
		voteText += option.Id + "=" + strconv.FormatUint(number, 10) + " "
	}

	return selection, voteText
}

// Result formats the result of the vote. For a decision among options it lists the winners, with their votes if those
// may be shown. For a yes/no proposal it gives the outcome. A later state is appended, as in "Option A – in progress".
func (b Builder) Result() doc.Line {
	switch {
	case slices.ContainsFunc(b.Decision.Options, isWinner):
		return b.WithLaterState(b.winnersLine(), b.Decision)
	case len(b.Decision.Options) > 0 && b.Decision.Outcome == eventv1.Outcome_OUTCOME_REJECTED:
		return doc.Strong(b.Say("page/chosen-nothing"))
	case b.LaterState(b.Decision) != "":
		return b.WithLaterState(doc.Strong(b.passed()), b.Decision)
	}

	return doc.Strong(b.DecisionState(b.Decision))
}

func isWinner(option *apiv1.OptionView) bool { return option.Place > 0 }

// winnersLine omits hidden counts.
func (b Builder) winnersLine() (line doc.Line) {
	winners := slices.DeleteFunc(slices.Clone(b.Decision.Options), func(o *apiv1.OptionView) bool { return !isWinner(o) })
	slices.SortStableFunc(winners, func(x, y *apiv1.OptionView) int { return cmp.Compare(x.Place, y.Place) })

	for i, option := range winners {
		switch {
		case i > 0 && i == len(winners)-1:
			line = line.Add(" " + b.Say("page/and") + " ")
		case i > 0:
			line = line.Add(", ")
		}

		line = append(line, doc.Piece{Text: optionTitle(b.Locale, option), Strong: true, Verbatim: true})
		if b.Anonymous || b.Decision.VotersWithheld || b.hiddenCountsReason() != "" {
			continue
		}

		switch b.Decision.Charter.GetRule().GetMethod() {
		case eventv1.Method_METHOD_RANKED: // a ranking has no single number of votes
		case eventv1.Method_METHOD_DOTS:
			line = line.Add(" (" + b.Say("page/with-dots", "n", option.Votes) + ")")
		default:
			line = line.Add(" (" + b.Say("page/with-votes", "n", option.Votes) + ")")
		}
	}

	return line
}

// TiedOptions lists the options whose tie left the vote undecided, or returns nil if there was no such tie.
func (b Builder) TiedOptions() doc.Line {
	var tiedTitles []string
	for _, option := range b.Decision.Options {
		if option.Tied {
			tiedTitles = append(tiedTitles, optionTitle(b.Locale, option))
		}
	}

	if len(tiedTitles) == 0 {
		return nil
	}

	return b.Labelled("page/level", doc.UserText(b.List(tiedTitles))...)
}

func (b Builder) optionResults() (blocks []doc.Block) {
	if tiedOptions := b.TiedOptions(); tiedOptions != nil {
		blocks = append(blocks, doc.Paragraph(tiedOptions))
	}

	blocks = append(blocks, b.lotExplanation()...)
	if b.Anonymous || b.Decision.VotersWithheld || b.hiddenCountsReason() != "" {
		return blocks
	}

	hasBindingVotes := slices.ContainsFunc(b.Decision.Options, func(o *apiv1.OptionView) bool { return o.Votes > 0 })
	hasAdvice := slices.ContainsFunc(b.Decision.Options, func(o *apiv1.OptionView) bool { return o.Advised > 0 })
	hasOnlyAdvice := hasAdvice && !hasBindingVotes
	table := b.Table("page/options-caption", "page/option")
	if !hasOnlyAdvice {
		table.Columns = append(table.Columns, b.Say(votesHeadingKey(b.Decision.Charter.GetRule())))
	}
	if hasAdvice {
		table.Columns = append(table.Columns, b.Say("page/option-advised"))
	}

	for _, option := range b.Decision.Options {
		title := doc.UserText(optionTitle(b.Locale, option))
		if isWinner(option) {
			title = title.Add(" – " + b.Say("page/option-won"))
		}

		row := []doc.Line{title}
		if !hasOnlyAdvice {
			row = append(row, doc.Number(option.Votes))
		}
		if hasAdvice {
			row = append(row, doc.Number(option.Advised))
		}

		table.Rows = append(table.Rows, row)
	}

	return append(blocks, doc.Block{Table: table})
}

func votesHeadingKey(rule *eventv1.Rule) string {
	switch rule.GetMethod() {
	case eventv1.Method_METHOD_DOTS:
		return "page/option-dots"
	case eventv1.Method_METHOD_RANKED:
		transfersVotes := rule.Counting == eventv1.Counting_COUNTING_IRV || rule.Counting == eventv1.Counting_COUNTING_STV
		if hasSeveralWinners := rule.Places > 1; hasSeveralWinners || transfersVotes {
			return "page/option-rounds"
		}
		return "page/option-order"
	}
	return "page/option-votes"
}

// lotExplanation includes the random seed, so that readers can verify the draw. It returns nil if there was no draw.
func (b Builder) lotExplanation() (blocks []doc.Block) {
	draw := b.Decision.Lot
	tiedIDs := draw.GetAmong()
	if len(tiedIDs) == 0 {
		return nil
	}

	seedTextKey := "page/lot-seed"
	if len(b.Decision.Options) == 0 {
		blocks = append(blocks, doc.Paragraph(doc.Plain(b.tieSentence("page/lot-yes-no"))))
		seedTextKey = "page/lot-seed-yes-no"
	} else {
		var tiedTitles []string
		for _, option := range b.Decision.Options {
			if slices.Contains(tiedIDs, option.Id) {
				tiedTitles = append(tiedTitles, optionTitle(b.Locale, option))
			}
		}
		blocks = append(blocks, doc.Paragraph(b.Labelled("page/lot-among", doc.UserText(b.List(tiedTitles))...)))
	}

	if draw.Seed != "" {
		blocks = append(blocks, b.Paragraph(seedTextKey, "seed", draw.Seed, "hash", draw.Hash))
	}

	return blocks
}

func (b Builder) optionTitles() (lines []doc.Line) {
	for _, option := range b.Decision.Options {
		if option.Id != noneOfThese {
			lines = append(lines, doc.UserText(optionTitle(b.Locale, option)))
		}
	}
	return lines
}

func (b Builder) optionConditions(rule *eventv1.Rule) (lines []doc.Line) {
	lines = plainLines(rulenotes.Terms{ApprovingSides: rule.Requires}.Conditions(string(b.Locale), b.Constituencies))
	if share := rule.MinSupport; share != nil {
		lines = append(lines, b.Plain("page/min-support", "share", fractionText(share)))
	}
	if dotsPerVoter, maxPerOption := rule.Dots, rule.Most; dotsPerVoter > 0 {
		lines = append(lines, b.Plain("page/dots", "n", dotsPerVoter, "most", maxPerOption))
	}
	if winnerCount := rule.Places; winnerCount > 1 {
		lines = append(lines, b.Plain("page/places", "n", winnerCount))
	}
	if seedHash := b.Decision.GetLot().GetHash(); seedHash != "" {
		lines = append(lines, b.Plain("page/lot-hash", "hash", seedHash))
	}
	if countingMethod := b.Label(rule.Counting); countingMethod != "" {
		lines = append(lines, doc.Plain(countingMethod+"."))
	}

	return lines
}

// passed does not credit the group with a vote, whose voters may be only a part of it.
func (b Builder) passed() string {
	switch {
	case !b.IsUnexplained && len(b.Decision.Options) > 0:
		return b.Say("page/proposal-chosen")
	case !b.IsUnexplained && b.label() == decision.LabelQuestioned:
		return b.Say("page/proposal-passed-on-record")
	case b.IsUnexplained || b.hadNoVote():
		return b.Say("page/group-said-yes")
	}
	return b.Say("page/proposal-passed")
}
