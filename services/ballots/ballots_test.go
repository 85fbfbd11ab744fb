package ballots_test

import (
	"bytes"
	"encoding/hex"
	"os"
	"path/filepath"
	"slices"
	"testing"

	"tavolo/pkg/bus"
	"tavolo/pkg/domain/decision"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

func TestElevenPeopleVoteInSecret(t *testing.T) {
	t.Parallel()

	w := open(t, 1)
	ok(t, w.openMeetingAndVote(majority))
	receipts, ids := map[string]string{}, map[string]string{}
	for i, who := range people() {
		ids[who] = newID()
		var err error
		receipts[who], err = w.cast(ids[who], who, []eventv1.Choice{yes, no}[i%2]) // six for, five against
		ok(t, err)
	}

	if again, err := w.cast(ids["u1"], "u1", yes); err != nil || again != receipts["u1"] {
		t.Errorf("the same ballot again: %s, %v; the first time %s", again, err, receipts["u1"])
	}

	changed, err := w.cast(newID(), "u1", no)
	ok(t, err)

	// a delayed copy of the replaced ballot changes nothing
	if late, err := w.cast(ids["u1"], "u1", yes); err != nil || late != receipts["u1"] {
		t.Errorf("%s, %v", late, err)
	}

	ok(t, w.doAll(&commandv1.SeatParticipants{Workspace: "dsm", Session: "csm:s1", Seats: []*eventv1.ParticipantSeated{{Participant: "u7"}}}))
	_, err = w.cast(newID(), "u7", no)
	ok(t, err)
	turnout, err := w.turnout("u1", "u9")
	ok(t, err)

	if turnout.Ballots != 12 || turnout.Receipts[0] != changed || turnout.Receipts[1] != "" {
		t.Errorf("%v", turnout)
	}

	before, err := w.state()
	ok(t, err)

	if len(before.Ballots) > 0 || before.Secret != nil {
		t.Error("the log knows something of the ballots")
	}

	ok(t, w.closeVote(newID()))
	ok(t, w.closeVote(newID())) // closing again changes nothing
	d, err := w.state()
	ok(t, err)

	if d.Phase != decision.Closed || d.Outcome != eventv1.Outcome_OUTCOME_REJECTED || d.Tally.For != 5 || d.Tally.Against != 7 || len(d.Opened.TookPart) != 12 {
		t.Errorf("%v %v", d.Tally, d.Opened)
	}

	raw, _ := hex.DecodeString(changed)
	if !slices.ContainsFunc(d.Opened.Receipts, func(r []byte) bool { return bytes.Equal(r, raw) }) {
		t.Error("the receipt is not in the list")
	}

	// retried after the close, because the first response was lost
	if again, err := w.cast(ids["u2"], "u2", no); err != nil || again != receipts["u2"] {
		t.Errorf("%s, %v", again, err)
	}

	_, err = w.cast(newID(), "u2", yes)
	wantRefusal(t, err, "decision/not-open")
	checkNothingLeft(t, w)
}

// noKeyLeft reports whether no file of the key store contains a vote key.
func noKeyLeft(w *world) bool { return noKeyOf(w, vote) }

// noKeyOf does the same for another vote or a questionnaire.
func noKeyOf(w *world, id string) bool {
	files, _ := filepath.Glob(filepath.Join(w.dir, "ballots", "*"))
	for _, f := range files {
		if content, err := os.ReadFile(f); err != nil || bytes.Contains(content, []byte(id)) {
			return false
		}
	}
	return len(files) > 0
}

// checkNothingLeft fails the test if a ballot or a vote key is left.
func checkNothingLeft(t *testing.T, w *world) {
	t.Helper()
	if !boxesEmpty(w) {
		t.Error("ballots are left in the box")
	}
	eventually(t, func() bool { return noKeyLeft(w) })
}

func TestOnlyElectorsCanCastABallot(t *testing.T) {
	t.Parallel()

	w := open(t, 1)
	ok(t, w.openMeetingAndVote(majority))
	_, err := w.cast(newID(), "u7", yes) // enrolled, but not present
	wantRefusal(t, err, "decision/not-in-electorate")
	_, err = w.do(newID(), facilitator, &commandv1.CastSecretBallot{
		Workspace: "dsm", Decision: vote, Participant: "u1", Choice: yes,
	})
	wantRefusal(t, err, "decision/not-your-ballot")
	cmd := &commandv1.Command{Id: newID(), Actor: facilitator, Of: &commandv1.Command_CastSecretBallot{
		CastSecretBallot: &commandv1.CastSecretBallot{Workspace: "dsm", Decision: vote, Participant: "p1", Choice: yes},
	}}
	wantRefusal(
		t,
		bus.Request(
			t.Context(), w.gateway, "cmd.dsm", &commandv1.CommandBatch{Commands: []*commandv1.Command{cmd}},
			&commandv1.Receipt{},
		),
		"command/not-for-the-log",
	)
}

func TestCancellingAVoteDestroysItsKey(t *testing.T) {
	t.Parallel()
	w := open(t, 1)
	ok(t, w.openMeetingAndVote(majority))
	_, err := w.cast(newID(), "u1", yes)
	ok(t, err)
	ok(t, w.doAll(&commandv1.CancelVoting{Workspace: "dsm", Decision: vote, Reason: words}))
	_, err = w.cast(newID(), "u2", yes)
	wantRefusal(t, err, "decision/cancelled")
	eventually(t, func() bool { return !t.Failed() && boxesEmpty(w) })
	checkNothingLeft(t, w)
}

func TestVoteWithLostKeyIsAnnulled(t *testing.T) {
	t.Parallel()

	w := open(t, 1)
	ok(t, w.openMeetingAndVote(majority))
	_, err := w.cast(newID(), "u1", yes)
	ok(t, err)
	dir := w.dir
	w.close()
	ok(t, os.RemoveAll(filepath.Join(dir, "ballots"))) // as after a disk failure or a restore from a backup
	again, err := openWorld(dir, 1)
	ok(t, err)
	*w = *again
	_, err = w.cast(newID(), "u2", yes)
	wantRefusal(t, err, "ballots/key-lost")
	d, err := w.state()
	ok(t, err)

	if d.Phase != decision.Cancelled || !d.KeyLost {
		t.Errorf("%v, key lost %v", d.Phase, d.KeyLost)
	}

	checkNothingLeft(t, w)
}
