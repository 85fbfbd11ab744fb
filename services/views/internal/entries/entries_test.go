package entries

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"testing"

	"google.golang.org/protobuf/encoding/prototext"
	"google.golang.org/protobuf/proto"

	"tavolo/pkg/bus/call/query"
	"tavolo/pkg/domain/decider/decidertest"
	"tavolo/pkg/domain/role"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	feedv1 "tavolo/proto/tavolo/feed/v1"
	"tavolo/services/views/internal/viewstest"
)

var features = []viewstest.EndpointsFunc{Endpoints}

// pseudonyms returns electors named by constituency: zz-user-1, zz-user-2 …
func pseudonyms(sizes map[string]int) (electors []*eventv1.Elector) {
	for _, code := range []string{"director", "professional", "user"} {
		for n := range sizes[code] {
			electors = append(electors, viewstest.Voter(fmt.Sprintf("zz-%s-%d", code, n+1), code))
		}
	}
	return electors
}

func act(localID string, kind eventv1.ActKind, sameAsOutcome bool) *commandv1.RecordAct {
	return &commandv1.RecordAct{Workspace: "dsm", Decision: "csm:s1:" + localID, Act: &eventv1.ActRecorded{
		Kind: kind, By: "zz-user-2", SameAsOutcome: sameAsOutcome, Due: "2027-01-01", Objector: "zz-user-1",
	}}
}

func releasedEntries(server *viewstest.Server) (result []*feedv1.Entry) {
	server.CatchUp("dsm")
	req := &feedv1.FeedEntriesRequest{Workspace: "dsm", Limit: 2}
	for {
		page := viewstest.Call(server, query.FeedEntries, req)
		if len(page.Entries) == 0 {
			return result
		}

		for _, e := range page.Entries {
			result = append(result, e.Entry)
			req.AfterReleased, req.AfterSequence = e.Released, e.Entry.Sequence
		}
	}
}

func describe(entries []*feedv1.Entry) (result []string) {
	ids := map[string]string{}
	for _, e := range entries {
		_, localID, _ := strings.Cut(strings.TrimPrefix(e.Decision, "csm:"), ":")
		about := "itself"
		if e.About != e.Id {
			about = ids[e.About]
		}
		ids[e.Id] = localID
		result = append(result, localID+" "+strings.ToLower(strings.TrimPrefix(e.Kind.String(), "ENTRY_KIND_"))+" of "+about)
	}

	return result
}

func TestFeedEntries_FollowPublicDecisions(t *testing.T) {
	t.Parallel()

	electors := pseudonyms(map[string]int{"director": 1, "professional": 2, "user": 3})
	server := viewstest.MeetingWithVoters(t, electors, features...)
	server.Decide("before", viewstest.Majority(), electors, nil)
	server.Do(act("before", eventv1.ActKind_ACT_KIND_IMPLEMENTATION_DUE, false))
	server.Decide("struck", viewstest.Majority(), electors, nil)
	strike := &commandv1.StrikeDecision{Workspace: "dsm", Decision: "csm:s1:struck", Reason: viewstest.Sealed("k")}
	server.Do(strike)

	if got := releasedEntries(server); len(got) != 0 {
		t.Fatalf("before the publication: got %d entries, want none", len(got))
	}

	server.Do(viewstest.Publish(true)) // releases one entry for "before", and none for decisions that were never closed
	server.Decide("after", viewstest.Majority(), electors, nil)
	server.Do(act("after", eventv1.ActKind_ACT_KIND_OBJECTION_RAISED, false),
		act("after", eventv1.ActKind_ACT_KIND_FINAL_ACT, true), act("after", eventv1.ActKind_ACT_KIND_IMPLEMENTED, false),
		&commandv1.ContestMinutes{Workspace: "dsm", Decision: "csm:s1:after", By: "zz-user-2", Text: viewstest.Sealed("k")},
		decidertest.Asked(&eventv1.Actor{Participant: "zz-user-2"},
			&commandv1.SettleDispute{Workspace: "dsm", Decision: "csm:s1:after", By: "zz-user-2", Text: viewstest.Sealed("k")}),
		act("after", eventv1.ActKind_ACT_KIND_REVERSED, false), viewstest.Publish(false),
		act("before", eventv1.ActKind_ACT_KIND_IMPLEMENTED, false)) // not released now
	server.Decide("hidden", viewstest.Majority(), electors, nil)
	server.Do(viewstest.Publish(true)) // released now

	const id = "csm:s1:hidden"
	steps := []*commandv1.Command{{Of: &commandv1.Command_PoseDecision{
		PoseDecision: &commandv1.PoseDecision{Workspace: "dsm", Decision: id, Item: "csm:i1"},
	}}}
	server.Do(&commandv1.CorrectDecision{Workspace: "dsm", Decision: id, Reason: viewstest.Sealed("k"), Steps: steps},
		&commandv1.StrikeDecision{Workspace: "dsm", Decision: id, Reason: viewstest.Sealed("k")})

	got := describe(releasedEntries(server))
	want := []string{"before recorded of itself", "after recorded of itself", "after followed_up of after", "after followed_up of after", "after contested of after", "after settled of after",
		"after reversed of after", "before followed_up of before", "hidden recorded of itself", "hidden corrected of hidden", "hidden struck of hidden"}
	viewstest.Equal(t, "released entries", got, want)
}

// Later events do not change an entry.
func TestFeedEntriesIgnoreLaterCommits(t *testing.T) {
	t.Parallel()

	electors := pseudonyms(map[string]int{"director": 1, "professional": 3, "user": 6})
	server := viewstest.MeetingWithVoters(t, electors, features...)
	server.Do(viewstest.Publish(true))
	server.Decide("d", viewstest.Majority(), electors, nil)

	first := releasedEntries(server)[0]
	if first.Summary.Label != "decided" || first.Roles[0].Role != "decisive" || len(first.Became) != 0 {
		t.Fatalf("first entry: got %v, want it decided, decisive and without follow-up", first)
	}

	server.Do(act("d", eventv1.ActKind_ACT_KIND_REVERSED, false))
	server.Do(
		&commandv1.DescribeInitiative{Workspace: "dsm", Initiative: "csm", Scope: eventv1.Scope_SCOPE_STRATEGIC_PLANNING},
	)

	entries := releasedEntries(server)
	viewstest.Equal(t, "first entry after later commits", entries[0], first)

	last := entries[1]
	if last.Roles[0].Reason != "overridden" || last.Roles[0].RoleAtDecision != "decisive" || len(last.Became) != 1 ||
		last.Scope != eventv1.Scope_SCOPE_AREA || last.About != first.Id {
		t.Errorf("second entry: got %v, want it about the first, overridden by one act, with the old scope", last)
	}

	requested := viewstest.Call(server, query.FeedEntries,
		&feedv1.FeedEntriesRequest{Workspace: "dsm", Sequences: []uint64{last.Sequence, 3, first.Sequence}})
	if len(requested.Entries) != 2 || !proto.Equal(requested.Entries[0].Entry, last) ||
		!proto.Equal(requested.Entries[1].Entry, first) {
		t.Errorf("entries by sequence: got %v, want the second and then the first", requested)
	}
}

// An entry omits figures of few people, and figures from which they could be computed.
func TestFeedEntriesOmitFiguresOfFewPeople(t *testing.T) {
	t.Parallel()

	against, abstain, absent := eventv1.Choice_CHOICE_AGAINST, eventv1.Choice_CHOICE_ABSTAIN, eventv1.Choice_CHOICE_UNSPECIFIED
	twoAgainst := map[string]eventv1.Choice{"zz-user-1": against, "zz-user-2": against}
	for _, c := range []struct {
		name    string
		sizes   map[string]int
		choices map[string]eventv1.Choice
		weights map[string]uint64
		want    string // of Figures
	}{
		{"two large groups", map[string]int{"professional": 6, "user": 7}, map[string]eventv1.Choice{
			"zz-user-1": against, "zz-user-2": against, "zz-professional-1": against, "zz-professional-2": against,
		}, nil,
			`voters:13 voters_by_constituency:{key:"professional" value:6} voters_by_constituency:{key:"user" value:7} tally:{for:9 against:4} tally_by_constituency:{key:"professional" value:{for:4 against:2}} tally_by_constituency:{key:"user" value:{for:5 against:2}}`},
		{"a choice that only one group made", map[string]int{"professional": 6, "user": 7}, map[string]eventv1.Choice{
			"zz-user-1": against, "zz-user-2": against, "zz-professional-1": against, "zz-professional-2": abstain,
		}, nil,
			`voters:13 voters_by_constituency:{key:"professional" value:6} voters_by_constituency:{key:"user" value:7} tally:{for:9 against:3 abstain:1}`},
		{"a unanimous group", map[string]int{
			"professional": 6, "user": 7,
		}, twoAgainst, nil,
			`voters:13 voters_by_constituency:{key:"professional" value:6} voters_by_constituency:{key:"user" value:7} tally:{for:11 against:2}`},
		{
			"a small group and one beside it", map[string]int{"professional": 6, "user": 3},
			twoAgainst, nil, `voters:9 tally:{for:7 against:2}`,
		},
		{"one person", map[string]int{
			"director": 1, "professional": 6, "user": 7,
		}, twoAgainst, nil,
			`voters:14 voters_by_constituency:{key:"user" value:7} tally:{for:12 against:2}`},
		{
			"all of one mind", map[string]int{"professional": 6, "user": 7}, nil, nil,
			`voters:13 voters_by_constituency:{key:"professional" value:6} voters_by_constituency:{key:"user" value:7}`,
		},
		{
			"one stayed away", map[string]int{"professional": 6, "user": 7},
			map[string]eventv1.Choice{"zz-user-1": absent, "zz-user-2": against, "zz-user-3": against}, nil,
			`tally:{for:10 against:2}`,
		},
		{
			"four people", map[string]int{"professional": 2, "user": 2}, map[string]eventv1.Choice{"zz-user-1": against}, nil,
			``,
		},
		{"weights", map[string]int{
			"professional": 6, "user": 7,
		}, map[string]eventv1.Choice{"zz-user-1": against}, map[string]uint64{"zz-user-1": 3},
			`voters:13 voters_by_constituency:{key:"professional" value:6} voters_by_constituency:{key:"user" value:7}`},
	} {
		t.Run(c.name, func(t *testing.T) {
			electors := pseudonyms(c.sizes)
			for _, e := range electors {
				e.Weight = max(1, c.weights[e.Participant])
			}

			server := viewstest.MeetingWithVoters(t, electors, features...)
			server.Do(viewstest.Publish(true))
			for _, e := range electors {
				server.ShowSides(e.Participant)
			}
			countingSides := viewstest.Majority()
			countingSides.Quorum = &eventv1.Quorum{Constituencies: map[string]uint32{"user": 1}}
			server.Decide("d", countingSides, electors, c.choices)
			server.Decide("plain", viewstest.Majority(), electors, c.choices)
			entries := releasedEntries(server)
			entry, plain := entries[0], entries[1]

			want := &feedv1.Figures{}
			if err := prototext.Unmarshal([]byte(c.want), want); err != nil {
				t.Fatal(err)
			}

			viewstest.Equal(t, "figures", cmp.Or(entry.Figures, &feedv1.Figures{}), want)

			want.VotersByConstituency, want.TallyByConstituency = nil, nil
			viewstest.Equal(t, "figures under a rule that counts no sides", cmp.Or(plain.Figures, &feedv1.Figures{}), want)

			for _, r := range entry.Roles {
				if !role.IsByStanding(r.Who) {
					t.Errorf("got the role of %s, want only roles by standing", r.Who)
				}
				if slices.Contains(r.Flags, "outvoted") || slices.Contains(r.Flags, "abstained") {
					t.Errorf("%s: got flags %v, want none that reveal a vote", r.Who, r.Flags)
				}
			}

			server.Do(act("d", eventv1.ActKind_ACT_KIND_IMPLEMENTED, false))
			if later := releasedEntries(server)[2]; later.Figures != nil {
				t.Errorf("later entry: got %v, want no figures", later)
			}
		})
	}
}

// An entry does not change with pseudonyms, or with the choices inside a constituency while the counts stay the
// same.
func TestFeedEntriesRevealNoIndividuals(t *testing.T) {
	t.Parallel()

	electors := pseudonyms(map[string]int{"director": 1, "professional": 5, "user": 6})
	rule := viewstest.Majority()
	rule.Tie, rule.Chair, rule.Veto, rule.RequiresFor = eventv1.Tie_TIE_CHAIR, "zz-director-1", []string{
		"zz-user-3", "zz-user-4",
	}, []string{"zz-professional-1"}
	var encodings []string

	for _, against := range []string{"zz-user-1", "zz-user-6"} {
		server := viewstest.MeetingWithVoters(t, electors, features...)
		server.Do(viewstest.Publish(true))
		server.Decide("d", rule, electors, map[string]eventv1.Choice{against: eventv1.Choice_CHOICE_AGAINST})
		server.Do(act("d", eventv1.ActKind_ACT_KIND_IMPLEMENTATION_REFUSED, false),
			&commandv1.ContestMinutes{Workspace: "dsm", Decision: "csm:s1:d", By: "zz-user-2", Text: viewstest.Sealed("k")})
		encoded := ""

		for _, e := range releasedEntries(server) {
			data, err := proto.MarshalOptions{Deterministic: true}.Marshal(e)
			if err != nil {
				t.Fatal(err)
			}
			encoded += string(data)
		}

		if strings.Contains(encoded, "zz-") {
			t.Errorf("entries: got %q, want no pseudonym and no words", encoded)
		}

		if strings.Contains(encoded, "director") {
			t.Errorf("entries: got %q, want nothing about the chair's side", encoded)
		}

		encodings = append(encodings, encoded)
	}

	viewstest.Equal(t, "entries if another user voted against", encodings[1], encodings[0])
}

func TestFeedEntries_HaveTheTimeOfTheirRelease(t *testing.T) {
	t.Parallel()

	electors := pseudonyms(map[string]int{"user": 3})
	server := viewstest.MeetingWithVoters(t, electors, features...)
	server.Do(viewstest.Publish(true))
	server.Decide("d1", viewstest.Majority(), electors, nil)
	server.Do(report("csm:s1", done))
	typed := server.Now
	server.Do(&commandv1.CloseSession{Workspace: "dsm", Session: "csm:s1"})
	server.CatchUp("dsm")

	released := viewstest.Call(server, query.FeedEntries, &feedv1.FeedEntriesRequest{Workspace: "dsm"}).Entries[1]
	viewstest.Equal(t, "recorded", released.Entry.RecordedAt.AsTime(), typed)
	viewstest.Equal(t, "released", released.ReleasedAt.AsTime(), server.Now)
}
