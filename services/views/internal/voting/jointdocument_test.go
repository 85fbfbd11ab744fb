package voting_test

import (
	"cmp"
	"strings"
	"testing"

	"tavolo/pkg/bus/call/query"
	apiv1 "tavolo/proto/tavolo/api/v1"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	"tavolo/services/views/internal/viewstest"
)

// passages returns a version of the document csm:t1 in short form: the number of each passage, its texts, status and
// change.
func passages(server *viewstest.Server, version, since uint32) string {
	resp := viewstest.Call(server, query.ListJointDocuments, &apiv1.ListJointDocumentsRequest{
		Workspace: "dsm", Jointdocument: "csm:t1", Version: version, Since: since, AtLeastSequence: server.Seq,
	})

	var lines []string
	for _, passage := range resp.Documents[0].Passages {
		line := strings.TrimPrefix(passage.Status.String(), "PASSAGE_STATUS_")
		if since > 0 {
			line = strings.TrimPrefix(passage.Change.String(), "PASSAGE_CHANGE_")
		}
		if passage.Disputed {
			line += " disputed"
		}

		for _, text := range passage.Texts {
			line += " " + cmp.Or(text.Text, "-")
		}

		lines = append(lines, line)
	}

	return strings.Join(lines, "; ")
}

func writePassage(by string, passage uint32, replaces ...uint32) *commandv1.WritePassage {
	return &commandv1.WritePassage{
		Workspace: "dsm", Jointdocument: "csm:t1", Passage: passage, Replaces: replaces, Text: viewstest.Sealed(by), By: by,
	}
}

// People in a meeting read the text that they vote on, even if a person changes the passage during the vote.
func TestVotersReadThePassage(t *testing.T) {
	t.Parallel()

	server := viewstest.Meeting(t, features...)
	server.ServePeople("No smoking.")

	expect := func(when, want string) {
		t.Helper()
		inSession := server.Session().Items[0].Decisions[0].Proposal
		if inDecision := getDecision(server, "csm:s1:d1").Proposal; inSession != want || inDecision != want {
			t.Errorf("%s: the meeting shows %q and the decision %q, want %q", when, inSession, inDecision, want)
		}
	}

	server.Do(&commandv1.PoseDecision{Workspace: "dsm", Decision: "csm:s1:d1", Item: "csm:i1"})
	expect("about no text", "")
	table := &commandv1.TablePassage{Workspace: "dsm", Jointdocument: "csm:t1", Passage: 1, Item: "csm:i1", By: "p1"}
	server.Do(
		&commandv1.CreateJointDocument{Workspace: "dsm", Jointdocument: "csm:t1", Title: viewstest.Sealed("t")},
		writePassage("u1", 0), writePassage("p1", 0), table,
	)
	expect("before the vote", "No smoking.")
	server.Do(
		&commandv1.WriteCharter{Workspace: "dsm", Decision: d1, Charter: &eventv1.Charter{Rule: viewstest.Majority()}},
		&commandv1.OpenVoting{Workspace: "dsm", Decision: d1, Electors: []*eventv1.Elector{viewstest.Voter("u1", "user")}},
		writePassage("u2", 1, 1),
	)

	expect("changed during the vote", "No smoking.")
	server.Do(&commandv1.ForgetParticipant{
		Workspace: "dsm", Initiative: "csm", Participant: "u1", Keys: [][]byte{[]byte("u1")},
	})
	expect("after erasing the author", "")
}

// The status in a version stays that of its own decision, whatever the group decides later about other texts.
func TestPublishedVersionsKeepTheirStatus(t *testing.T) {
	t.Parallel()

	server := viewstest.Meeting(t, features...)
	server.ServePeople("ok")

	expect := func(version, since uint32, want string) {
		t.Helper()
		if got := passages(server, version, since); got != want {
			t.Errorf("version %d since %d: %s\nwant %s", version, since, got, want)
		}
	}

	publish := func(change uint32, decisions ...string) *commandv1.PublishVersion {
		return &commandv1.PublishVersion{Workspace: "dsm", Jointdocument: "csm:t1", Change: change, Decisions: decisions}
	}

	electors := []*eventv1.Elector{viewstest.Voter("u1", "user"), viewstest.Voter("p1", "professional")}
	server.Do(
		&commandv1.CreateJointDocument{Workspace: "dsm", Jointdocument: "csm:t1", Title: viewstest.Sealed("t")},
		writePassage("u1", 0), writePassage("p1", 0),
		&commandv1.TablePassage{
			Workspace: "dsm", Jointdocument: "csm:t1", Passage: 1, Item: "csm:i1", By: "p1", Objection: viewstest.Sealed("o"),
		},
	)

	expect(0, 0, "OPEN disputed ok; OPEN ok")
	server.Decide("d1", viewstest.Majority(), electors, nil)
	expect(0, 0, "UNANIMOUS ok; OPEN ok")
	server.Do(publish(2, "csm:s1:d1"), writePassage("u2", 1, 1), writePassage("u1", 0))
	expect(0, 0, "OPEN ok; OPEN ok; OPEN ok")
	expect(0, 1, "CHANGED ok; SAME ok; NEW ok")
	server.Decide("d2", viewstest.Majority(), electors, map[string]eventv1.Choice{
		"u1": eventv1.Choice_CHOICE_AGAINST, "p1": eventv1.Choice_CHOICE_AGAINST,
	})
	expect(0, 0, "REFUSED ok; OPEN ok; OPEN ok")
	withDissent := publish(4, "csm:s1:d1", "csm:s1:d2")
	withDissent.Dissent = []uint32{1}
	server.Do(withDissent)
	expect(1, 0, "UNANIMOUS ok; OPEN ok")
	expect(2, 0, "REFUSED ok; OPEN ok; OPEN ok")

	server.Do(&commandv1.ForgetParticipant{
		Workspace: "dsm", Initiative: "csm", Participant: "u1", Keys: [][]byte{[]byte("u1")},
	})
	expect(1, 0, "UNANIMOUS -; OPEN ok")
	expect(2, 0, "REFUSED ok; OPEN ok; OPEN -")
}
