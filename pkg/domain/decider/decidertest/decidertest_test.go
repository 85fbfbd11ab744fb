package decidertest_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"tavolo/pkg/domain/decider"
	"tavolo/pkg/domain/decider/decidertest"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// door is a decider that can break each guarantee that the package checks.
type door struct {
	Opened, Asked int
}

func rules(flaw string) decidertest.Rules[door] {
	return decidertest.Rules[door]{
		Decide: func(s *door, cmd *commandv1.Command) ([]*eventv1.Event, error) {
			switch flaw {
			case "changes the state":
				s.Asked++
			case "changes the command":
				cmd.GetOpenSession().Session = "another"
			case "refuses and acts":
				return []*eventv1.Event{decidertest.At(time.Time{}, &eventv1.SessionOpened{})}, decider.Refuse("door/open")
			case "fails otherwise":
				return nil, fmt.Errorf("no door")
			}

			if s.Opened > 0 {
				return nil, decider.Refuse("door/open")
			}

			return []*eventv1.Event{decidertest.At(decidertest.Now.Add(time.Hour), &eventv1.SessionOpened{})}, nil
		},
		Evolve: func(s *door, _ decider.Fact) { s.Opened++ },
	}
}

// probe is a testing.TB that records a failure instead of failing.
type probe struct {
	testing.TB
	failure string
}

func (p *probe) Helper() {}

func (p *probe) Fatalf(format string, args ...any) {
	p.failure = fmt.Sprintf(format, args...)
	panic(p)
}

// run returns the failure message of a scenario, or "".
func run(flaw string, scenario func(decidertest.Scenario[door])) (failure string) {
	p := &probe{}
	defer func() {
		if r := recover(); r != nil && r != any(p) {
			panic(r)
		}
		failure = p.failure
	}()

	scenario(decidertest.For(p, rules(flaw)))
	return ""
}

func TestScenario_DetectsBrokenDeciders(t *testing.T) {
	t.Parallel()

	open, opened := &commandv1.OpenSession{Session: "a:b"}, &eventv1.SessionOpened{}
	cases := []struct {
		name, flaw string
		scenario   func(s decidertest.Scenario[door])
		want       string
	}{
		{"the expected event", "", func(s decidertest.Scenario[door]) { s.When(open).Then(opened) }, ""},
		{"the expected refusal", "", func(s decidertest.Scenario[door]) { s.Given(opened).When(open).Refused("door/open") }, ""},
		{"the expected time", "", func(s decidertest.Scenario[door]) {
			s.When(open).Then(decidertest.At(decidertest.Now.Add(time.Hour), opened))
		}, ""},
		{"another time", "", func(s decidertest.Scenario[door]) { s.When(open).Then(decidertest.At(decidertest.Now, opened)) }, "differ"},
		{"another fact", "", func(s decidertest.Scenario[door]) { s.When(open).Then(&eventv1.SessionClosed{}) }, "differ"},
		{"one fact too few", "", func(s decidertest.Scenario[door]) { s.When(open).Then() }, "differ"},
		{"one fact too many", "", func(s decidertest.Scenario[door]) { s.When(open).Then(opened, opened) }, "differ"},
		{"an unexpected refusal", "", func(s decidertest.Scenario[door]) { s.Given(opened).When(open).Then(opened) }, "refused: door/open"},
		{"another code", "", func(s decidertest.Scenario[door]) { s.Given(opened).When(open).Refused("door/shut") }, "got door/open"},
		{"an unexpected event", "", func(s decidertest.Scenario[door]) { s.When(open).Refused("door/open") }, "got session_opened"},
		{"no refusal but an error", "fails otherwise", func(s decidertest.Scenario[door]) { s.When(open).Refused("door/open") }, "got no door"},
		{"an event beside a refusal", "refuses and acts", func(s decidertest.Scenario[door]) { s.When(open).Refused("door/open") }, "want no events"},
		{"a changed state", "changes the state", func(s decidertest.Scenario[door]) { s.When(open).Then(opened) }, "changed the state"},
		{"a changed command", "changes the command", func(s decidertest.Scenario[door]) { s.When(open).Then(opened) }, "changed the command"},
	}

	for _, c := range cases {
		t.Run(c.name, func(t *testing.T) {
			failure := run(c.flaw, c.scenario)
			if (failure == "") != (c.want == "") || !strings.Contains(failure, c.want) {
				t.Errorf("failure message = %q, want it to contain %q", failure, c.want)
			}
			if failure != "" && !strings.Contains(failure, "when  open_session") {
				t.Errorf("failure message = %q, want it to contain the scenario", failure)
			}
		})
	}
}
