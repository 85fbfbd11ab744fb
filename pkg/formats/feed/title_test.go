package feed_test

import (
	"slices"
	"strings"
	"testing"
	"time"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/formats/feed"
	eventv1 "tavolo/proto/tavolo/event/v1"
	feedv1 "tavolo/proto/tavolo/feed/v1"
)

func TestTitle_HasResultWordingAndGroup(t *testing.T) {
	t.Parallel()

	e := feed.Sample().Entries[1].Entry
	if got, want := feed.Title("it", e), "Approvata: Aprire il Centro diurno il sabato mattina, per tre mesi di prova? – Orari del Centro diurno, DSM Esempio"; got != want {
		t.Errorf("Title = %q, want %q", got, want)
	}
}

// For a choice among options, "Adopted: which day?" would be useless, so the headline names the chosen option.
func TestTitle_NamesChosenOption(t *testing.T) {
	t.Parallel()

	e := proto.CloneOf(feed.Sample().Entries[1].Entry)
	e.Question, e.Rule = "In quale giorno?", &feedv1.DecisionRule{Method: eventv1.Method_METHOD_APPROVAL}
	for _, c := range []struct {
		label  string
		chosen []string
		title  string
		line   string
	}{
		{"decided", []string{"Sabato"}, "Sabato: In quale giorno?", "Esito: Sabato."},
		{"decided", []string{"Sabato", "Domenica"}, "Sabato, Domenica: In quale giorno?", "Esito: Sabato, Domenica."},
		{"rejected", nil, "Nessuna delle opzioni: In quale giorno?", "Esito: Nessuna delle opzioni."},
		{"no_decision", nil, "Nessuna decisione: In quale giorno?", "Esito: Nessuna decisione."},
	} {
		e.Summary, e.Chosen = &feedv1.Summary{Kind: "decision", Label: c.label}, c.chosen
		if got := feed.Title("it", e); !strings.HasPrefix(got, c.title) {
			t.Errorf("the headline is %q, want %q", got, c.title)
		}
		if got := feed.Lines("it", e); !slices.Contains(got, c.line) || strings.Contains(strings.Join(got, "\n"), "Approvata") {
			t.Errorf("Lines = %q, want %q and no Approvata", got, c.line)
		}
	}
}

func TestLines_DoNotCountUnknownAbstentionsAsNone(t *testing.T) {
	t.Parallel()

	entry := proto.CloneOf(feed.Sample().Entries[1].Entry)
	for _, lang := range []string{"it", "en"} {
		for _, unknown := range []bool{false, true} {
			entry.Figures = &feedv1.Figures{Tally: &eventv1.Tally{For: 17, Against: 13, AbstainUnknown: unknown}}
			lines := feed.Lines(lang, entry)

			i := slices.IndexFunc(lines, func(line string) bool { return strings.Contains(line, "17") && strings.Contains(line, "13") })
			if i < 0 || strings.Contains(lines[i], "0") == unknown {
				t.Errorf("%s, unknown = %t: got %q, want both totals, and a 0 only for known abstentions", lang, unknown, lines)
			}
		}
	}
}

func TestLines_ReadLikeANewsItem(t *testing.T) {
	t.Parallel()

	entry := &feedv1.Entry{
		Group: "Day centre", Department: "DSM Nord",
		ClosedAt: timestamppb.New(time.Date(2026, time.March, 4, 23, 30, 0, 0, time.UTC)),
		Summary:  &feedv1.Summary{Kind: "decision", Label: "decided", Due: "2026-04-11"},
	}
	for _, who := range []string{"standing:voters", "users:shown"} {
		entry.Roles = append(entry.Roles, &feedv1.GroupRole{Who: who, Role: "decisive", Rule: 13, Reason: "binding_vote"})
	}

	want := []string{
		"Result: Decided.",
		"The group decided. From the minutes of 5 March 2026: Day centre, DSM Nord.",
		"To be done by 11 April 2026.",
		"Voters: Decisive. Service users who say so: Decisive. Could decide by voting. The vote settled the matter.",
	}
	if got := feed.Lines("en", entry); !slices.Equal(got, want) {
		t.Errorf("Lines = %q, want %q", got, want)
	}
}
