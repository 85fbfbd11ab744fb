package views

import (
	"context"
	"strings"
	"testing"

	"google.golang.org/protobuf/proto"

	apiv1 "tavolo/proto/tavolo/api/v1"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// passages returns a version of the document csm:t1 in short form: the number of each passage, its texts, status and
// change.
func (h *house) passages(version, since uint32) string {
	h.t.Helper()

	all, err := h.views.listJointDocuments(context.Background(), &apiv1.ListJointDocumentsRequest{
		Workspace: "dsm", Jointdocument: "csm:t1", Version: version, Since: since, AtLeastSequence: h.seq,
	})
	if err != nil {
		h.t.Fatal(err)
	}

	var short []string
	for _, p := range all.Documents[0].Passages {
		one := strings.TrimPrefix(p.Status.String(), "PASSAGE_STATUS_")
		if since > 0 {
			one = strings.TrimPrefix(p.Change.String(), "PASSAGE_CHANGE_")
		}
		if p.Disputed {
			one += " disputed"
		}

		for _, text := range p.Texts {
			if one += " -"; text.Text != "" {
				one = strings.TrimSuffix(one, "-") + text.Text
			}
		}

		short = append(short, one)
	}

	return strings.Join(short, "; ")
}

func write(by string, passage uint32, replaces ...uint32) *commandv1.WritePassage {
	return &commandv1.WritePassage{
		Workspace: "dsm", Jointdocument: "csm:t1", Passage: passage, Replaces: replaces, Text: sealedUnder(by), By: by,
	}
}

// People in a meeting read the text that they vote on, even if a person changes the passage during the vote.
func TestVotersReadThePassage(t *testing.T) {
	t.Parallel()

	h := gathered(t)
	h.servePeople("No smoking.")

	expect := func(when, want string) {
		t.Helper()
		room := h.session().Items[0].Decisions[0].Proposal
		if own := h.decision("csm:s1:d1").Proposal; room != want || own != want {
			t.Errorf("%s: the meeting shows %q and the decision %q, want %q", when, room, own, want)
		}
	}

	h.do(&commandv1.PoseDecision{Workspace: "dsm", Decision: "csm:s1:d1", Item: "csm:i1"})
	expect("about no text", "")
	table := &commandv1.TablePassage{Workspace: "dsm", Jointdocument: "csm:t1", Passage: 1, Item: "csm:i1", By: "p1"}
	h.do(
		&commandv1.CreateJointDocument{Workspace: "dsm", Jointdocument: "csm:t1", Title: sealedUnder("t")},
		write("u1", 0), write("p1", 0), table,
	)
	expect("before the vote", "No smoking.")
	h.do(
		&commandv1.WriteCharter{
			Workspace: "dsm", Decision: "csm:s1:d1", Charter: &eventv1.Charter{Rule: majority()},
		},
		&commandv1.OpenVoting{Workspace: "dsm", Decision: "csm:s1:d1", Electors: []*eventv1.Elector{
			{Participant: "u1", Constituency: "user", Standing: binding, Present: true},
		}},
		write("u2", 1, 1),
	)

	expect("changed during the vote", "No smoking.")
	h.do(&commandv1.ForgetParticipant{
		Workspace: "dsm", Initiative: "csm", Participant: "u1", Keys: [][]byte{[]byte("u1")},
	})
	expect("after erasing the author", "")
}

// The status in a version stays that of its own decision, whatever the group decides later about other texts.
func TestPublishedVersionsKeepTheirStatus(t *testing.T) {
	t.Parallel()

	h := gathered(t)
	h.servePeople("ok")

	expect := func(version, since uint32, want string) {
		t.Helper()
		if got := h.passages(version, since); got != want {
			t.Errorf("version %d since %d: %s\nwant %s", version, since, got, want)
		}
	}

	publish := func(change uint32, decisions ...string) proto.Message {
		return &commandv1.PublishVersion{Workspace: "dsm", Jointdocument: "csm:t1", Change: change, Decisions: decisions}
	}

	electors := []*eventv1.Elector{
		{Participant: "u1", Constituency: "user", Standing: binding, Present: true},
		{Participant: "p1", Constituency: "professional", Standing: binding, Present: true},
	}
	h.do(
		&commandv1.CreateJointDocument{Workspace: "dsm", Jointdocument: "csm:t1", Title: sealedUnder("t")},
		write("u1", 0), write("p1", 0),
		&commandv1.TablePassage{
			Workspace: "dsm", Jointdocument: "csm:t1", Passage: 1, Item: "csm:i1", By: "p1", Objection: sealedUnder("o"),
		},
	)

	expect(0, 0, "OPEN disputed ok; OPEN ok")
	h.decide("d1", majority(), electors, nil)
	expect(0, 0, "UNANIMOUS ok; OPEN ok")
	h.do(publish(2, "csm:s1:d1"), write("u2", 1, 1), write("u1", 0))
	expect(0, 0, "OPEN ok; OPEN ok; OPEN ok")
	expect(0, 1, "CHANGED ok; SAME ok; NEW ok")
	h.decide("d2", majority(), electors, map[string]eventv1.Choice{
		"u1": eventv1.Choice_CHOICE_AGAINST, "p1": eventv1.Choice_CHOICE_AGAINST,
	})
	expect(0, 0, "REFUSED ok; OPEN ok; OPEN ok")
	h.do(publish(4, "csm:s1:d1", "csm:s1:d2"))
	expect(1, 0, "UNANIMOUS ok; OPEN ok")
	expect(2, 0, "REFUSED ok; OPEN ok; OPEN ok")

	h.do(&commandv1.ForgetParticipant{
		Workspace: "dsm", Initiative: "csm", Participant: "u1", Keys: [][]byte{[]byte("u1")},
	})
	expect(1, 0, "UNANIMOUS -; OPEN ok")
	expect(2, 0, "REFUSED ok; OPEN ok; OPEN -")
}
