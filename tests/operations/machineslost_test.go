package operations

import (
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"tavolo/internal/wording/gaptext"
	apiv1 "tavolo/proto/tavolo/api/v1"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	. "tavolo/tests/systemtest"
)

// leadsText is logged once a leader has passed the checks of its start.
const leadsText = "runs the single-instance services"

// writing is a note, an agreement and an account, all of which Tavolo has confirmed.
type writing struct {
	note, noteID, agreement, agreementID string
	guest                                *voter
}

func (s *site) write(when string) writing {
	s.t.Helper()
	w := writing{
		note: "Appunto " + when, noteID: NewID(), agreement: "Accordo " + when, agreementID: LifeSession + ":" + when,
		guest: s.enter("Ospite " + strings.ToUpper(when)),
	}

	s.mustCall(s.operator(nil), &commandv1.TakeNotes{
		Workspace: DSM, Session: LifeSession, Item: votedItem,
		Edits: []*commandv1.ParagraphEdit{{Paragraph: w.noteID, Text: ClearText(w.note)}},
	}, &commandv1.Receipt{})
	s.mustCall(s.operator(nil), &commandv1.RecordAgreement{
		Workspace: DSM, Decision: w.agreementID, Item: votedItem, Wording: ClearText(w.agreement),
		LastWord: eventv1.LastWord_LAST_WORD_GROUP,
	}, &commandv1.Receipt{})
	return w
}

// expectShown reads a writing back as text.
func (s *site) expectShown(w writing, wantNote, wantAgreement, wantName string) {
	s.t.Helper()

	if got := s.decision(w.agreementID, 0).Question; got != wantAgreement {
		s.t.Errorf("the agreement %q reads %q, want %q", w.agreement, got, wantAgreement)
	}

	notes, me := &apiv1.NotesView{}, &apiv1.MeView{}
	s.mustCall(s.operator(nil), &apiv1.GetNotesRequest{Workspace: DSM, Session: LifeSession}, notes)
	if !slices.ContainsFunc(notes.Paragraphs, func(p *apiv1.NoteParagraph) bool {
		return p.Id == w.noteID && p.Parts[0].Text == wantNote
	}) {
		s.t.Errorf("the notes are %v, want %q to read %q", notes.Paragraphs, w.note, wantNote)
	}

	if s.mustCall(w.guest.client, &apiv1.GetMeRequest{}, me); me.Name != wantName {
		s.t.Errorf("the phone of %q is signed in as %q, want %q", w.guest.name, me.Name, wantName)
	}
}

func (s *site) expectReadable(w writing) {
	s.t.Helper()
	s.expectShown(w, w.note, w.agreement, w.guest.name)
}

// decision waits until the meeting has a decision, as of a sequence or later.
func (s *site) decision(id string, sequence uint64) *apiv1.DecisionView {
	s.t.Helper()

	room, position := &apiv1.SessionView{}, -1
	s.until("the meeting has "+id, time.Minute, func() bool {
		s.mustCall(s.operator(nil), &apiv1.GetSessionRequest{Workspace: DSM, Session: LifeSession, AtLeastSequence: sequence}, room)
		position = slices.IndexFunc(room.Items[0].Decisions, func(d *apiv1.DecisionView) bool { return d.Id == id })
		return position >= 0
	})
	return room.Items[0].Decisions[position]
}

// The standby is away, the leader's disk is lost for good, and the standby returns. What was written meanwhile has lost
// its keys. The operator follows "Without a standby" in docs/machines.md, and Tavolo goes on only after her answer.
func TestTwoFaultsInARowAskBeforeLoss(t *testing.T) {
	if !*allMachineFaults {
		t.Skip("runs with -machines")
	}

	s := startSite(t, Program(t).Path)
	leader, standby := s.leader(), s.standby()
	voting := s.openVote(phonesUsual)
	s.mustCall(s.operator(nil), &commandv1.SeatParticipants{
		Workspace: DSM, Session: LifeSession, Seats: []*eventv1.ParticipantSeated{{Participant: voting.voters[0].pseudonym}},
	}, &commandv1.Receipt{})
	before, leaver := s.write("prima"), s.enter("Ermenegilda Zanfrognini")
	openedBefore, closedAlone, openedAlone := voting.secretIDs[0], voting.secretIDs[1], LifeSession+":da-solo"
	destroyed := append(s.stealName(leaver), voting.stealVote(closedAlone))

	standby.end(syscall.SIGKILL)
	s.erase(leaver)
	voting.expectWholeCount(closedAlone)
	voting.open(openedAlone)
	for _, p := range voting.voters {
		voting.castSecret(p, openedBefore)
		voting.castSecret(p, openedAlone)
	}
	alone := s.write("durante")
	s.expectReadable(alone)
	ExpectTexts(t, "/status without a standby", s.status(leader), standbyAwayText, "depend on one disk")
	s.expectOnlyOn("while the standby is away", destroyed, standby)

	leader.loseDisk()
	standby.takeOverAcceptingLoss()
	s.expectReadable(before)
	s.expectShown(alone, gaptext.Lost, gaptext.Lost, "")
	voting.expectWholeCount(openedBefore)
	s.until("the vote without a key is annulled", time.Minute, func() bool { return s.decision(openedAlone, 0).CancelledAt != nil })
	s.expectOnlyOn("after the takeover", destroyed)

	minutes, _ := Get(s.operator(nil), s.url()+"/w/"+DSM+"/s/"+LifeSession+"/minutes")
	if n := strings.Count(minutes, "[Text lost in a server failure]"); n != 3 {
		t.Errorf("the minutes show %d texts as lost, want the note, the agreement and the vote's question:\n%s", n, minutes)
	}

	// No newer text hides the missing keys from the machine that replaces the lost one.
	replacement := leader.services[singleService]
	replacement.output.Take()
	leader.start()
	s.untilComplete()
	standby.single.stop()
	s.until("the new machine leads", time.Minute, func() bool { return replacement.output.Has(leadsText) })
	backups := t.TempDir()
	leader.expect(0, "", "backup", "--drill", "--to", backups+"/record", "--keys-to", backups+"/keys")
	s.expectReadable(before)
	s.expectReadable(s.write("dopo"))
}

func (m *machine) loseDisk() {
	m.end(syscall.SIGKILL)
	for _, lost := range []*unit{m.nats, m.front, m.single} {
		if err := os.RemoveAll(lost.data); err != nil {
			m.t.Fatal(err)
		}
	}
}

func (m *machine) takeOverAcceptingLoss() {
	m.services[natsService].start()
	m.single.start().await("this replica is incomplete").stop()

	// Both services read the variable from /etc/default/tavolo.
	usual, front := m.settings, m.services[frontService]
	const takeOver = "TAVOLO_STANDBY_TAKE_OVER=true"
	m.settings, front.settings = append(slices.Clone(usual), takeOver), append(front.settings, takeOver)
	defer func() { m.settings = usual }()

	front.start()
	refused := m.single.start().await("folder/keys-older")
	<-refused.ended
	ExpectTexts(m.t, "the refused start", refused.output.String(), "while it was away", "tavolo accept-loss")

	printed := m.answerAtTerminal("yes", "accept-loss")
	ExpectTexts(m.t, "tavolo accept-loss", printed, "The next start accepts this loss")
	m.single.start().await(leadsText)
}

// answerAtTerminal types a command and the answer to its question, and returns what the terminal shows.
func (h *host) answerAtTerminal(answer string, args ...string) string {
	h.t.Helper()

	cmd := exec.Command(h.program, args...)
	cmd.Env = append(os.Environ(), "TAVOLO_SETTINGS="+filepath.Join(h.dir, "machine.env"))
	return RunAtTerminal(h.t, cmd, answer+"\n")
}

// expectWholeCount closes a secret vote, and compares its totals with what the phones know.
func (v *vote) expectWholeCount(decision string) {
	s, closed := v.site, &commandv1.Receipt{}
	s.mustCall(s.operator(nil), &commandv1.CloseVoting{Workspace: DSM, Decision: decision}, closed)
	v.expectTally(s.decision(decision, closed.Sequence))
}
