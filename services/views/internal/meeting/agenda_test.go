package meeting

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
	"testing"

	"tavolo/pkg/domain/aggregate"
	"tavolo/pkg/domain/decider"
	"tavolo/pkg/domain/decision"
	"tavolo/pkg/domain/item"
	"tavolo/pkg/domain/session"
	eventv1 "tavolo/proto/tavolo/event/v1"
	"tavolo/services/views/internal/viewstest"
	"tavolo/services/views/internal/voting"
)

// recordWithContributions returns a session and its items. Each item has contributions of the given sizes in bytes,
// made in turn on one item after another.
func recordWithContributions(sizesByItem ...[]int) *sessionRecord {
	meeting := &aggregate.Aggregate{Kind: aggregate.Session, ID: "csm:s1", Session: &session.State{}}
	record := &sessionRecord{meeting: meeting, group: &aggregate.Aggregate{}}
	for i, sizes := range sizesByItem {
		topic := &aggregate.Aggregate{
			Kind: aggregate.Item, ID: fmt.Sprint("csm:i", i+1), Item: &item.State{},
		}
		for n, size := range sizes {
			topic.Item.Contributions = append(topic.Item.Contributions, item.Contribution{
				Seq:                  uint64(n*len(sizesByItem) + i + 1),
				Words:                decider.Words{Sealed: &eventv1.Sealed{Ciphertext: make([]byte, size)}},
				ContributionRecorded: &eventv1.ContributionRecorded{Session: meeting.ID, Number: uint32(n + 1)},
			})
		}
		meeting.Session.Items, record.items = append(meeting.Session.Items, topic.ID), append(record.items, topic)
	}

	return record
}

func TestAgendaKeepsTheLatestWords(t *testing.T) {
	t.Parallel()

	half := maxTextBytes / 2
	agenda := recordWithContributions([]int{10, half, half + 1}, []int{20, half, 30}).buildAgenda(nil)

	// Starting with the latest: 30 and half+1 fit, neither half fits into the rest, and 20 and 10 do.
	for _, entry := range agenda {
		var got []bool
		for _, c := range entry.contributions {
			got = append(got, c.textOmitted)
		}
		viewstest.Equal(t, "omitted words of "+entry.ID, got, []bool{false, true, false})
		viewstest.Equal(t, "omitted contributions of "+entry.ID, entry.omittedContributions, 0)
	}
}

func TestAgendaCountsOmittedContributions(t *testing.T) {
	t.Parallel()

	record := recordWithContributions(make([]int, maxContributions), make([]int, 3))
	record.items[1].Item.Contributions[2].Seq = 1 << 20 // the last contribution was on the second item
	agenda := record.buildAgenda(nil)

	first, second := agenda[0], agenda[1]
	viewstest.Equal(t, "shown contributions", len(first.contributions)+len(second.contributions), maxContributions)
	viewstest.Equal(t, "omitted contributions", first.omittedContributions+second.omittedContributions, 3)
	viewstest.Equal(t, "last number of the second item", second.contributions[len(second.contributions)-1].Number, 3)

	for _, entry := range agenda {
		for i, c := range entry.contributions {
			if want := entry.omittedContributions + uint32(i) + 1; c.Number != want {
				t.Fatalf("%s, contribution at index %d: got number %d, want %d", entry.ID, i, c.Number, want)
			}
		}
	}
}

func TestAgendaKeepsOpenDecisionsComplete(t *testing.T) {
	t.Parallel()

	record := recordWithContributions(nil)
	crowd := slices.Repeat([]*eventv1.Elector{viewstest.Voter(strings.Repeat("p", 36), "user")}, 300)
	for i := range 400 {
		vote := &decision.State{
			Phase: decision.Closed, Item: "csm:i1", FirstSeq: uint64(i + 1), Electors: crowd, Charter: &eventv1.Charter{},
		}
		record.decisions = append(record.decisions, &aggregate.Aggregate{
			Kind: aggregate.Decision, Decision: vote,
		})
	}
	record.decisions[0].Decision.Phase = decision.Open

	got := ""
	for _, d := range record.buildAgenda(nil)[0].decisions {
		got += map[voting.Detail]string{voting.Complete: "C", voting.Brief: "b"}[d.detail]
	}
	if want := regexp.MustCompile(`^Cb+C{39,99}$`); !want.MatchString(got) {
		t.Errorf("complete (C) and brief (b) decisions, the open one first: got %s, want %s", got, want)
	}
}
