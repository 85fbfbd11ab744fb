package ballots_test

import (
	"bytes"
	"context"
	"crypto/sha256"
	"io/fs"
	"os"
	"path/filepath"
	"testing"

	"tavolo/pkg/bus"
	"tavolo/pkg/decider"
	ballotsv1 "tavolo/proto/tavolo/ballots/v1"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// issueCodes issues codes as the gateway does: it sends only their hashes.
func (w *world) issueCodes(id string, codes map[string]string, order ...string) error {
	cmd := &commandv1.Command{
		Id: id, Actor: facilitator, Box: &commandv1.BoxWork{},
		Of: &commandv1.Command_GivePaperCodes{GivePaperCodes: &commandv1.GivePaperCodes{
			Workspace: "dsm", Decision: vote, Participants: order,
		}},
	}

	for _, who := range order {
		sum := sha256.Sum256([]byte(codes[who]))
		cmd.Box.Codes = append(cmd.Box.Codes, sum[:])
	}

	return bus.Request(context.Background(), w.gateway, "ballots.do", cmd, &commandv1.Receipt{})
}

// lookUpCode returns what a code is for.
func (w *world) lookUpCode(code string) (*ballotsv1.CodeResponse, error) {
	sum, answer := sha256.Sum256([]byte(code)), &ballotsv1.CodeResponse{}
	return answer, bus.Request(context.Background(), w.gateway, "ballots.code", &ballotsv1.CodeRequest{Code: sum[:]}, answer)
}

// castWith casts a participant's ballot with a paper code.
func (w *world) castWith(id, code, who string, c eventv1.Choice) (string, error) {
	sum, receipt := sha256.Sum256([]byte(code)), &commandv1.Receipt{}
	cmd := &commandv1.Command{Id: id, Actor: &eventv1.Actor{Participant: who, Capacity: eventv1.Capacity_CAPACITY_PARTICIPANT}, Box: &commandv1.BoxWork{Code: sum[:]},
		Of: &commandv1.Command_CastSecretBallot{CastSecretBallot: &commandv1.CastSecretBallot{Workspace: "dsm", Decision: vote, Participant: who, Choice: c}}}
	err := bus.Request(context.Background(), w.gateway, "ballots.do", cmd, receipt)
	return receipt.GetBallot(), err
}

func TestPaperCodeCastsOneBallot(t *testing.T) {
	t.Parallel()

	w := open(t, 1)
	ok(t, w.openMeeting())
	charter := &commandv1.WriteCharter{Workspace: "dsm", Decision: vote, Charter: &eventv1.Charter{Boxed: true, Rule: majority, Electorate: &eventv1.Electorate{Rule: eventv1.ElectorateRule_ELECTORATE_RULE_HERE}}}
	ok(t, w.doAll(&commandv1.PoseDecision{Workspace: "dsm", Decision: vote, Item: "csm:i1", Question: words}, charter))
	codes, given := map[string]string{"u1": "one", "u2": "two", "u3": "three", "u4": "four"}, newID()
	ok(t, w.issueCodes(given, codes, "u1", "u2", "u3", "u4")) // before the vote, so that they can be printed
	_, err := w.lookUpCode("one")
	wantRefusal(t, err, "ballots/code-early")
	ok(t, w.doAll(&commandv1.OpenVoting{Workspace: "dsm", Decision: vote}))

	if at, err := w.lookUpCode("one"); err != nil || at.Participant != "u1" || at.Decision != vote || at.Used {
		t.Fatalf("%v %v", at, err)
	}

	_, err = w.lookUpCode("guessed")
	wantRefusal(t, err, "ballots/code-unknown")
	_, err = w.castWith(newID(), "one", "u2", yes) // a code does not work for another participant
	wantRefusal(t, err, "ballots/code-unknown")
	id := newID()
	receipt, err := w.castWith(id, "one", "u1", yes)
	ok(t, err)

	// tapped twice, or the response was lost
	if again, err := w.castWith(id, "one", "u1", yes); err != nil || again != receipt {
		t.Errorf("%s %v, the first time %s", again, err, receipt)
	}

	_, err = w.castWith(newID(), "one", "u1", no)
	wantRefusal(t, err, "ballots/code-used")

	if at, err := w.lookUpCode("one"); err != nil || !at.Used {
		t.Errorf("%v %v", at, err)
	}

	// A ballot cast while signed in invalidates the participant's code, whether it was used or not.
	_, err = w.cast(newID(), "u2", no)
	ok(t, err)
	_, err = w.castWith(newID(), "two", "u2", yes)
	wantRefusal(t, err, "decision/own-ballot")
	_, err = w.castWith(newID(), "three", "u3", yes)
	ok(t, err)
	_, err = w.cast(newID(), "u3", no)
	ok(t, err)
	_, err = w.castWith(newID(), "three", "u3", yes)
	wantRefusal(t, err, "decision/own-ballot")

	// Repeating the request with other codes fails. A new code invalidates the earlier one, and a revoked code no
	// longer works.
	ok(t, w.issueCodes(given, codes, "u1", "u2", "u3", "u4"))
	wantRefusal(t, w.issueCodes(given, map[string]string{"u4": "other"}, "u1", "u2", "u3", "u4"), "ballots/codes-shown")
	ok(t, w.issueCodes(newID(), map[string]string{"u4": "four again"}, "u4"))
	_, err = w.lookUpCode("four")
	wantRefusal(t, err, "ballots/code-unknown")
	ok(t, w.doAll(&commandv1.TakeBackPaperCodes{Workspace: "dsm", Decision: vote, Participants: []string{"u4"}}))
	_, err = w.castWith(newID(), "four again", "u4", yes)
	wantRefusal(t, err, "ballots/code-unknown")

	// A participant can change the ballot with a new code: the last ballot counts.
	ok(t, w.issueCodes(newID(), map[string]string{"u1": "one again", "u4": "last"}, "u1", "u4"))
	_, err = w.castWith(newID(), "one again", "u1", no)
	ok(t, err)

	for _, who := range []string{"u5", "u6", "p1"} {
		_, err := w.cast(newID(), who, yes)
		ok(t, err)
	}

	ok(t, w.closeVote(newID()))
	_, err = w.castWith(newID(), "last", "u4", yes)
	if code := decider.CodeOf(err); code != "decision/not-open" {
		t.Errorf("after the close: %v", err)
	}

	d, err := w.state()
	ok(t, err)

	if d.Tally.For != 3 || d.Tally.Against != 3 || len(d.PaperCodes) != 7 || d.PaperCodes[0].GivenBy != "p1" {
		t.Errorf("%v, codes %+v", d.Tally, d.PaperCodes)
	}

	eventually(t, func() bool { _, err := w.lookUpCode("last"); return decider.CodeOf(err) == "ballots/code-unknown" })
	checkNothingLeft(t, w) // the codes are deleted with the key
}

func TestPaperCodesAreStoredEncrypted(t *testing.T) {
	t.Parallel()

	w := open(t, 1)
	ok(t, w.openMeetingAndVote(majority))
	const code = "KXWRTPQM"
	ok(t, w.issueCodes(newID(), map[string]string{"u1": code}, "u1"))
	_, err := w.castWith(newID(), code, "u1", yes)
	ok(t, err)
	sum, files := sha256.Sum256([]byte(code)), 0

	ok(t, filepath.WalkDir(w.dir, func(path string, d fs.DirEntry, err error) error {
		if err != nil || !d.Type().IsRegular() {
			return err
		}
		content, err := os.ReadFile(path)
		files++
		if bytes.Contains(content, []byte(code)) || bytes.Contains(content, sum[:8]) {
			t.Errorf("the code, or what it could be guessed from, is in %s", path)
		}
		return err
	}))

	if files < 3 {
		t.Errorf("%d files were looked at", files)
	}
}
