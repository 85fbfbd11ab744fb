package main

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"math/big"
	"os"
	"slices"
	"strings"
	"text/tabwriter"
	"time"

	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/domain/decision"
	"tavolo/pkg/domain/role"
	"tavolo/pkg/minutes"
	"tavolo/pkg/typed"
	apiv1 "tavolo/proto/tavolo/api/v1"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// outputFormat selects how a command writes its output.
type outputFormat struct {
	Format string `help:"How to write the answer: table for people, json for programs, csv for spreadsheets." enum:"table,json,csv" default:"table"`
}

// moment is a date or a date-time on the command line. A date means the end of that day, so that --as-of 2026-03-19
// includes what happened then.
type moment struct {
	time.Time
	// day is true for a date without a time.
	day bool
}

// in returns the first moment and the end of the day in a time zone, or twice the moment if it is no day.
func (m *moment) in(zone *time.Location) (first, end time.Time) {
	if !m.day {
		return m.Time, m.Add(time.Second)
	}
	year, month, day := m.UTC().Date()
	return time.Date(year, month, day, 0, 0, 0, 0, zone), time.Date(year, month, day+1, 0, 0, 0, 0, zone)
}

func (m *moment) UnmarshalText(text []byte) error {
	t, err := time.Parse(time.RFC3339, string(text))
	if err != nil {
		day, dayErr := time.Parse(time.DateOnly, string(text))
		if dayErr != nil {
			return refuse("%q is not a date. Write a day such as 2026-03-19, or a moment such as 2026-03-19T18:00:00+01:00", text)
		}
		t, m.day = day.AddDate(0, 0, 1).Add(-time.Second), true
	}

	m.Time = t
	return nil
}

func (m *moment) message() *timestamppb.Timestamp {
	if m == nil || m.IsZero() {
		return nil
	}
	return timestamppb.New(m.Time)
}

// auditCmd judges minutes files without an installation or a running server.
type auditCmd struct {
	Files []string `arg:"" name:"file" help:"Minutes files (tavolo-minutes/1), YAML or JSON."`
	AsOf  *moment  `help:"Read the record as it stood at the end of this day, or at this moment. Default: now."`
	outputFormat
}

func (c *auditCmd) Run(ctx context.Context, t *terminal) error {
	files, err := readFiles(c.Files, t.err)
	if err != nil {
		return err
	}

	dir, err := os.MkdirTemp(inMemory(), "tavolo-audit-")
	if err != nil {
		return err
	}
	defer func() { _ = os.RemoveAll(dir) }()

	d, err := openLocalRecord(ctx, nodeOptions{
		Dir: dir, Services: queryServices, Temporary: true, Logger: errorLogger(t.err),
	})
	if err != nil {
		return err
	}

	err = d.recordAll(ctx, t, files, func(*commandv1.Receipt) {})
	var list *apiv1.ListRolesResponse
	if err == nil {
		list, err = d.queries.roles(ctx, &apiv1.ListRolesRequest{AsOf: c.AsOf.message()})
	}

	if err = errors.Join(err, d.close()); err != nil {
		return err
	}

	list.KnownAt = nil // a temporary record has no earlier state to compare with
	return c.write(t.out, list)
}

// inMemory returns a folder that lies in memory, if the machine has one. An audit keeps nothing, so it need not wait
// for a disk.
func inMemory() string {
	const shm = "/dev/shm"
	if info, err := os.Stat(shm); err == nil && info.IsDir() {
		return shm
	}
	return ""
}

// rolesCmd lists who had which role in every recorded decision.
type rolesCmd struct {
	source
	Workspace  string  `help:"Only this department's id."`
	Initiative string  `help:"Only this initiative's id."`
	Session    string  `help:"Only this session: its id, or initiative:session."`
	Decision   string  `help:"Only this decision: initiative:session:decision."`
	Who        string  `help:"Only this person's short id, or a group such as users:strict."`
	From       *moment `help:"Decisions closed on or after this day."`
	To         *moment `help:"Decisions closed up to the end of this day."`
	AsOf       *moment `help:"Read the record as it stood at the end of this day, or at this moment. Default: now."`
	KnownAt    *moment `help:"Read the record as it was known at the end of this day, or at this moment: without what was recorded later. Default: all it knows."`
	Summary    bool    `help:"The median role of the users over all these decisions instead of each decision."`
	outputFormat
}

// italy is the time zone of the departments. Files and pages of evaluators count days in UTC, as quarters.
var italy = func() *time.Location {
	zone, err := time.LoadLocation("Europe/Rome")
	if err != nil {
		panic("tavolo: " + err.Error()) // the program contains the time zones
	}
	return zone
}()

// question converts the options to a request. zone is the time zone of --from and --to.
func (c *rolesCmd) question(zone *time.Location) *apiv1.ListRolesRequest {
	q := &apiv1.ListRolesRequest{Workspace: c.Workspace, Initiative: c.Initiative, Session: c.Session, Decision: c.Decision, Who: c.Who, AsOf: c.AsOf.message(), KnownAt: c.KnownAt.message(),
		ForResearch: c.Format == "csv"} // a table for analysis in another program
	if c.From != nil {
		from, _ := c.From.in(zone)
		q.From = timestamppb.New(from)
	}

	if c.To != nil {
		_, to := c.To.in(zone)
		q.To = timestamppb.New(to)
	}

	return q
}

func (c *rolesCmd) Run(ctx context.Context, t *terminal) error {
	d, err := c.open(ctx, t, false)
	if err != nil {
		return err
	}

	if c.Summary {
		s, err := d.queries.summary(ctx, &apiv1.SummariseRolesRequest{Decisions: c.question(italy)})
		if err = errors.Join(err, d.close()); err != nil {
			return err
		}
		return c.writeSummary(t.out, s)
	}

	list, err := d.queries.roles(ctx, c.question(italy))
	if err = errors.Join(err, d.close()); err != nil {
		return err
	}
	if c.KnownAt == nil && c.Format != "table" {
		// The default is the current time, which would differ each time a program compares two outputs.
		list.KnownAt = nil
	}

	return c.write(t.out, list)
}

func (f outputFormat) write(w io.Writer, list *apiv1.ListRolesResponse) error {
	answer := minutes.AnswerOf(list)
	switch f.Format {
	case "json":
		return answer.WriteJSON(w)
	case "csv":
		return answer.WriteCSV(w)
	}

	lang := language()
	for i, d := range answer.Decisions {
		if i > 0 {
			_, _ = fmt.Fprintln(w)
		}

		_, _ = fmt.Fprintf(w, "%s:%s:%s  %s\n", d.Initiative, d.Session, d.ID, typed.Own(list.Decisions[i].Question))
		_, _ = fmt.Fprintf(
			w, "%s, %s\n", outcomeText(list.Decisions[i], string(d.Outcome), lang), d.ClosedAt.Format(time.DateOnly),
		)

		if d.StatedOutcome != "" && d.StatedOutcome != d.Outcome {
			_, _ = fmt.Fprintln(w, sentence("cli/stated-otherwise", lang, map[string]string{"outcome": label("outcome", string(d.StatedOutcome), lang)}))
		}

		table := tabwriter.NewWriter(w, 0, 0, 2, ' ', 0)
		for _, r := range d.Roles {
			_, _ = fmt.Fprintf(
				table, "  %s\t%s\tR%d %s\t%s\t%s\n", r.Who, label("role", r.Role, lang), r.Rule, r.Reason, shortenPower(r.Power),
				strings.Join(r.Flags, " "),
			)
		}

		if err := table.Flush(); err != nil {
			return err
		}
	}

	if err := printReasons(w, answer, lang); err != nil {
		return err
	}
	if len(answer.Decisions) == 0 {
		_, _ = fmt.Fprintln(w, sentence("cli/no-decisions", lang, nil))
	}

	known := ""
	if answer.KnownAt != nil {
		known = ", " + sentence("cli/known-at", lang, map[string]string{"when": answer.KnownAt.Format(time.RFC3339)})
	}

	_, err := fmt.Fprintf(w, "\n%s, %s%s\n", answer.Rules, answer.AsOf.Format(time.RFC3339), known)
	return err
}

// outcomeText returns the chosen options if people chose among several, or else the outcome of the proposal.
func outcomeText(d *apiv1.DecisionRoles, outcome, lang string) string {
	titles := func(ids, called []string) map[string]string {
		names := apiv1.Titles(ids, called)
		for i, name := range names {
			names[i] = typed.Own(name)
		}
		return map[string]string{"what": strings.Join(names, ", ")}
	}

	switch {
	case len(d.Winners) > 0:
		return sentence("cli/chosen", lang, titles(d.Winners, d.WinnerTitles))
	case len(d.Tied) > 0:
		return sentence("cli/chosen-level", lang, titles(d.Tied, d.TiedTitles))
	case d.Options > 0 && d.Outcome == eventv1.Outcome_OUTCOME_REJECTED:
		return sentence("cli/chosen-nothing", lang, nil)
	}

	return label("outcome", outcome, lang)
}

// shortenPower shortens a power for a table. In a choice by a large group the fraction has hundreds of digits.
func shortenPower(power string) string {
	if x, ok := new(big.Rat).SetString(power); ok && len(power) > 24 {
		return percent(x)
	}
	return cmp.Or(power, "-")
}

// printReasons explains each reason in the table in one sentence.
func printReasons(w io.Writer, a *minutes.Answer, lang string) error {
	var codes []string
	for _, d := range a.Decisions {
		for _, r := range d.Roles {
			if !slices.Contains(codes, r.Reason) {
				codes = append(codes, r.Reason)
			}
		}
	}

	if len(codes) == 0 {
		return nil
	}

	table := tabwriter.NewWriter(w, 0, 0, 2, ' ', 0)
	_, _ = fmt.Fprintln(table)

	for _, code := range codes {
		_, _ = fmt.Fprintf(table, "%s\t%s\n", code, sentence("reason/"+code, lang, nil))
	}

	return table.Flush()
}

func (f outputFormat) writeSummary(w io.Writer, s *apiv1.SummariseRolesResponse) error {
	switch f.Format {
	case "json":
		return writeMessage(w, s)
	case "csv":
		return refuse("tavolo: a summary is written as table or json. Leave --summary out for a csv of every role.")
	}

	lang := language()
	table := tabwriter.NewWriter(w, 0, 0, 2, ' ', 0)
	for _, x := range s.Summaries {
		var parts []string
		for _, r := range []string{"decisive", "consultative", "none"} {
			parts = append(parts, fmt.Sprintf("%s %d", label("role", r, lang), x.Distribution[r]))
		}

		excluded := 0
		for _, n := range x.Excluded {
			excluded += int(n)
		}

		_, _ = say(
			table, "%s\t%s\tn=%d\t%s\texcluded %d\tbest %s, worst %s\n", x.Who, label("role", x.Role, lang), x.Included,
			strings.Join(parts, ", "), excluded, roleLabel(x.Best, lang), roleLabel(x.Worst, lang),
		)
	}

	return table.Flush()
}

// roleLabel returns the word for a role, or a dash if there is none.
func roleLabel(role, lang string) string {
	if role == "" {
		return "-"
	}
	return label("role", role, lang)
}

// whyCmd explains why a person or a group had a role in a decision.
type whyCmd struct {
	Decision string `arg:"" help:"The decision: initiative:session:decision, or its own id where only one decision has it."`
	Who      string `arg:"" help:"A person's short id, or a group such as users:strict."`
	source
	Workspace string  `help:"The department's id, where several have such a decision."`
	AsOf      *moment `help:"Read the record as it stood at the end of this day, or at this moment. Default: now."`
	KnownAt   *moment `help:"Read the record as it was known at the end of this day, or at this moment: without what was recorded later. Default: all it knows."`
	Format    string  `help:"How to write the answer." enum:"table,json" default:"table"`
}

func (c *whyCmd) Run(ctx context.Context, t *terminal) error {
	d, err := c.open(ctx, t, false)
	if err != nil {
		return err
	}

	answer, id, err := c.answer(ctx, d)
	if err = errors.Join(err, d.close()); err != nil {
		return err
	}
	if c.Format == "json" {
		return writeWhy(t.out, answer)
	}

	return printWhy(t.out, id, answer)
}

// answer finds the decision by its id and queries the explanation.
func (c *whyCmd) answer(ctx context.Context, d *recordAccess) (*apiv1.WhyResponse, string, error) {
	q := &apiv1.ListRolesRequest{Workspace: c.Workspace, Who: "users:strict"}
	if strings.Count(c.Decision, ":") == 2 {
		q.Decision = c.Decision
	}

	list, err := d.queries.roles(ctx, q)
	if err != nil {
		return nil, "", err
	}

	var found []*apiv1.DecisionRoles
	for _, x := range list.Decisions {
		if q.Decision != "" || x.Id == c.Decision {
			found = append(found, x)
		}
	}

	switch {
	case len(found) == 0:
		return nil, "", refuse("tavolo: no closed decision is called %q. `tavolo roles` lists them.", c.Decision)
	case len(found) > 1:
		var ids []string
		for _, x := range found {
			ids = append(ids, x.Initiative+":"+x.Session+":"+x.Id)
		}
		slices.Sort(ids)
		return nil, "", refuse("tavolo: several decisions are called %q. Write one of them in full (and --workspace where departments share it): %s", c.Decision, strings.Join(slices.Compact(ids), ", "))
	}

	x := found[0]
	id := x.Initiative + ":" + x.Session + ":" + x.Id
	answer, err := d.queries.why(ctx, &apiv1.WhyRequest{
		Workspace: x.Workspace, Decision: id, Who: c.Who, AsOf: c.AsOf.message(), KnownAt: c.KnownAt.message(),
	})

	return answer, id, err
}

// whyAnswer is the public JSON form of a WhyResponse.
type whyAnswer struct {
	minutes.AnswerRole
	RuleSays        string          `json:"rule_says"`
	Proof           []whyProof      `json:"proof"`
	Obstacles       []whyObstacle   `json:"obstacles"`
	DecisiveWithout bool            `json:"decisive_without"`
	Strength        *apiv1.Strength `json:"strength,omitempty"`
}

type whyProof struct {
	Sequence   uint64    `json:"sequence"`
	Events     []string  `json:"events"`
	OccurredAt time.Time `json:"occurred_at"`
	RecordedAt time.Time `json:"recorded_at"`
}

type whyObstacle struct {
	Rule   uint32 `json:"rule"`
	Reason string `json:"reason"`
	Remedy string `json:"remedy"`
}

func writeWhy(w io.Writer, a *apiv1.WhyResponse) error {
	out := whyAnswer{AnswerRole: minutes.RoleOf(a.Judgement), RuleSays: a.RuleSays, Proof: []whyProof{}, Obstacles: []whyObstacle{}, DecisiveWithout: a.DecisiveWithout, Strength: a.Strength}
	for _, p := range a.Proof {
		out.Proof = append(out.Proof, whyProof{p.Sequence, p.Events, p.OccurredAt.AsTime(), p.RecordedAt.AsTime()})
	}

	for _, o := range a.Obstacles {
		out.Obstacles = append(out.Obstacles, whyObstacle{o.Rule, o.Reason, o.Remedy})
	}

	e := json.NewEncoder(w)
	e.SetIndent("", " ")
	e.SetEscapeHTML(false)

	return e.Encode(out)
}

// printCalculations prints the votes of a group beside those that the rule needed.
func printCalculations(w io.Writer, a *apiv1.WhyResponse, lang string) {
	side := func(code string) string { return label("constituency", cmp.Or(code, "undeclared"), lang) }
	for _, c := range a.Calculations {
		of := ""
		if len(c.Of) > 0 {
			var sides []string
			for _, code := range c.Of {
				sides = append(sides, side(code))
			}
			of = " (" + strings.Join(sides, ", ") + ")"
		}

		_, _ = fmt.Fprintln(w, sentence("why/votes", lang, map[string]string{
			"votes": fmt.Sprint(c.Votes), "all": fmt.Sprint(c.All) + of, "needed": fmt.Sprint(c.Needed),
		}))

		if c.People > 0 {
			_, _ = fmt.Fprintln(w, sentence("why/votes-others", lang, map[string]string{
				"n": fmt.Sprint(c.People), "side": side(c.Constituency), "have": fmt.Sprint(c.Have),
			}))
		}
	}
}

// printWhy prints the explanation in sentences.
func printWhy(w io.Writer, id string, a *apiv1.WhyResponse) error {
	lang, j := language(), a.Judgement
	_, _ = fmt.Fprintf(w, "%s  %s: %s\n", id, j.Who, label("role", j.Role, lang))
	_, _ = fmt.Fprintf(w, "R%d %s: %s\n", j.Rule, j.Reason, sentence("reason/"+j.Reason, lang, nil))

	if a.Call == decision.SecondCall {
		_, _ = fmt.Fprintln(w, sentence("outcome_reason/second_call", lang, nil)+".")
	}
	if a.Undecided != "" {
		_, _ = fmt.Fprintln(w, sentence("outcome_reason/"+a.Undecided, lang, nil)+".")
	}
	if j.RoleAtDecision != j.Role {
		_, _ = fmt.Fprintln(w, sentence("why/at-decision", lang, map[string]string{"role": label("role", j.RoleAtDecision, lang)}))
	}
	if j.Power != "" {
		_, _ = fmt.Fprintln(w, sentence("why/power", lang, map[string]string{"power": j.Power}))
	}

	for _, f := range role.Observations(j.Flags, j.CanStop) {
		_, _ = fmt.Fprintf(w, "%s: %s\n", f, sentence("flag/"+f, lang, nil))
	}

	printCalculations(w, a, lang)
	if len(a.Obstacles) > 0 {
		var remedies []string
		for _, o := range a.Obstacles {
			remedies = append(remedies, sentence("remedy/"+o.Remedy, lang, nil))
		}

		_, _ = fmt.Fprintf(w, "\n%s\n", sentence("why/in-the-way", lang, nil))
		for i, o := range a.Obstacles {
			_, _ = fmt.Fprintf(w, "  R%d %s: %s\n", o.Rule, o.Reason, remedies[i])
		}

		if a.DecisiveWithout {
			_, _ = fmt.Fprintln(w, sentence("why/otherwise-decisive", lang, nil))
		}
	}

	_, _ = fmt.Fprintf(w, "\n%s\n", sentence("why/proof", lang, nil))
	table := tabwriter.NewWriter(w, 0, 0, 2, ' ', 0)
	for _, p := range a.Proof {
		_, _ = fmt.Fprintf(table, "  %d\t%s\t%s\n", p.Sequence, p.OccurredAt.AsTime().Format(time.RFC3339), strings.Join(p.Events, ", "))
	}

	return table.Flush()
}
