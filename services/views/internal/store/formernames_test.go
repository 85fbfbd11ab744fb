package store_test

import (
	"context"
	"fmt"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	"tavolo/pkg/bus"
	"tavolo/pkg/bus/call/peoplecall"
	"tavolo/pkg/domain/aggregate"
	"tavolo/pkg/domain/decider"
	"tavolo/pkg/privacy/audience"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	peoplev1 "tavolo/proto/tavolo/people/v1"
	"tavolo/services/views/internal/viewstest"
)

// renamingGroup has an agenda item with a title, and a member who is first called Anna and then Berta.
type renamingGroup struct {
	*viewstest.Server
	t     testing.TB
	title string
	// onRead runs before the people service answers a reader of the title.
	onRead func()

	names atomic.Int64
	found atomic.Pointer[peoplev1.DestroyRequest]
}

func newRenamingGroup(t testing.TB, title string) *renamingGroup {
	g := &renamingGroup{Server: viewstest.Meeting(t), t: t, title: title, onRead: func() {}}
	g.Do(&commandv1.ProposeItem{Workspace: "dsm", Item: "csm:i2", Title: viewstest.Sealed("title")})
	g.rename()
	return g
}

func (g *renamingGroup) servePeople() {
	destroy := func(_ context.Context, req *peoplev1.DestroyRequest) (*peoplev1.DestroyResponse, error) {
		if len(req.FoundNames) > 0 {
			g.found.Store(req)
		}
		return &peoplev1.DestroyResponse{}, nil
	}

	stop, err := bus.ServeEndpoints(g.Connect(bus.People), bus.People, "0.0.1",
		bus.Handle(peoplecall.Open, g.open), bus.Handle(peoplecall.Destroy, destroy))
	if err != nil {
		g.t.Fatal(err)
	}
	g.t.Cleanup(stop)
}

func (g *renamingGroup) open(_ context.Context, req *peoplev1.OpenRequest) (*peoplev1.OpenResponse, error) {
	resp := &peoplev1.OpenResponse{}
	for _, text := range req.Words {
		opened := &peoplev1.OpenedWords{Text: "Berta"}
		switch strings.TrimRight(string(text.Sealed.KeyId), "-") {
		case "name1":
			opened.Text = "Anna"
		case "title":
			opened.Text, opened.FoundNames = g.title, g.found.Load().GetFoundNames()
			if len(req.Words) == 1 {
				g.onRead()
			}
		}
		resp.Words = append(resp.Words, opened)
	}
	return resp, nil
}

func (g *renamingGroup) rename() {
	name := viewstest.Sealed(fmt.Sprint("name", g.names.Add(1)))
	g.Do(&commandv1.NameParticipant{Workspace: "dsm", Initiative: "csm", Participant: "u1", Name: name})
	g.CatchUp("dsm")
}

func (g *renamingGroup) readTitleOutside() string {
	ws := g.CatchUp("dsm")
	item, err := ws.Get(g.t.Context(), aggregate.Item, "csm:i2")
	if err != nil {
		g.t.Fatal(err)
	}

	decrypter := ws.Decrypter()
	decrypter.Add(item.Item.Title)
	if err := decrypter.Fetch(audience.ForOutsiders(g.t.Context())); err != nil {
		g.t.Fatal(err)
	}
	return decrypter.Text(item.Item.Title)
}

func (g *renamingGroup) castBallots(n int) {
	g.OpenVote(viewstest.FirstDecisionID, viewstest.Majority(), viewstest.Voter("u1", "user"), viewstest.Voter("p1", "professional"))
	choices := []eventv1.Choice{eventv1.Choice_CHOICE_FOR, eventv1.Choice_CHOICE_AGAINST}
	for i := range n {
		g.Do(viewstest.Cast(viewstest.FirstDecisionID, viewstest.Ballot("u1", choices[i%2])))
	}
	g.CatchUp("dsm")
}

func TestReadEndsWhileNamesKeepChanging(t *testing.T) {
	t.Parallel()

	var reads atomic.Int64
	g := newRenamingGroup(t, "Orari")
	g.onRead = func() {
		if reads.Add(1) < 20 {
			g.rename()
		}
	}
	g.servePeople()

	viewstest.Equal(t, "the title", g.readTitleOutside(), "Orari")
	viewstest.Equal(t, "decryptions of the title", reads.Load(), 1)
}

func TestNameThatEndsDuringReadStaysHidden(t *testing.T) {
	t.Parallel()

	g := newRenamingGroup(t, "La proposta di Anna")
	g.onRead = sync.OnceFunc(g.rename)
	g.servePeople()

	viewstest.Equal(t, "the title", g.readTitleOutside(), "La proposta di […]")
}

func TestNameSearchReadsNoBallot(t *testing.T) {
	t.Parallel()

	g := newRenamingGroup(t, "Orari")
	g.servePeople()
	before := g.CatchUp("dsm").RowsOfNameSearch(t, "csm")
	g.castBallots(100)

	if added := g.CatchUp("dsm").RowsOfNameSearch(t, "csm") - before; added > 5 {
		t.Errorf("a vote with 100 ballots adds %d commits to the search, want only those that open it", added)
	}
}

func TestLongNameSearchLeavesHandlersFree(t *testing.T) {
	t.Parallel()

	g := newRenamingGroup(t, "Orari")
	g.servePeople()
	ws := g.CatchUp("dsm")
	release := ws.HoldNameSearch()
	g.rename()

	results := make(chan error, bus.Concurrency)
	for range bus.Concurrency {
		go func() { results <- ws.AwaitNameSearch(t.Context()) }()
	}
	defer release()
	for range bus.Concurrency / 4 {
		select {
		case err := <-results:
			viewstest.Equal(t, "the refusal", decider.CodeOf(err), bus.CodeTimeout)
		case <-time.After(time.Minute):
			t.Fatal("the queries of one workspace occupy all handlers")
		}
	}
}

func BenchmarkNewName(b *testing.B) {
	for _, ballots := range []int{200, 10_000, 100_000} {
		b.Run(fmt.Sprint("ballots=", ballots), func(b *testing.B) {
			g := newRenamingGroup(b, "Orari")
			g.servePeople()
			g.castBallots(ballots)

			before := processorTime()
			for b.Loop() {
				g.rename()
				if err := g.CatchUp("dsm").AwaitNameSearch(b.Context()); err != nil {
					b.Fatal(err)
				}
			}
			b.ReportMetric((processorTime()-before).Seconds()*1000/float64(b.N), "cpu-ms/op")
		})
	}
}

func processorTime() time.Duration {
	var usage syscall.Rusage
	_ = syscall.Getrusage(syscall.RUSAGE_SELF, &usage) // fails only for invalid arguments
	return time.Duration(usage.Utime.Nano() + usage.Stime.Nano())
}
