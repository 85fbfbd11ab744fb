package durability

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"net/http"
	"slices"
	"strings"
	"sync"
	"time"

	"google.golang.org/protobuf/proto"

	"tavolo/pkg/testkit/diskfaults"
	apiv1 "tavolo/proto/tavolo/api/v1"
	commandv1 "tavolo/proto/tavolo/command/v1"
	. "tavolo/tests/systemtest"
)

// A life is a recorded series of meetings for the fault laboratory (faults_test.go): people enter, speak, vote and
// leave, as a seed selects. Each acknowledgement becomes a fact, with the position in the operations of the disk from
// which it must hold despite every later failure.

// fact is something that the server acknowledged.
type fact struct {
	description string
	// from is the position of the disk at the acknowledgement. until is its position before the next request that
	// changes the fact; 0: there was none. The fact holds at both positions, which may be the same.
	from, until int
	// check returns what is wrong with the fact, or an empty string.
	check func(r *reopened) string
}

// acknowledgedCommand is an acknowledged command. If the client repeats it, the receipt must be the same.
type acknowledgedCommand struct {
	sentAt   int // position of the disk when it was sent
	from     int // position when it was acknowledged
	client   *http.Client
	id       string
	request  proto.Message
	sequence uint64
}

// entry is a person who entered.
type entry struct {
	sentAt, from int
	request      *apiv1.EnterRequest
}

type person struct {
	name, pseudonym string
	client          *http.Client
	signedIn        *fact
	signedOut       bool
	lastBallot      *fact // their last ballot
}

type life struct {
	disk     *diskfaults.Disk
	base     string
	token    string
	operator *http.Client
	random   *rand.Rand
	session  string
	items    []string

	latecomers int // number of people who entered, or tried to, after the first ones

	mu           sync.Mutex // guards what follows
	facts        []*fact
	acknowledged []acknowledgedCommand
	entries      []entry
	people       []*person
	textsWritten int
	lastSequence uint64
	refusals     []string // refusals that should not have occurred
	// expectsRefusals is set while the disk refuses writes.
	expectsRefusals bool
}

func beginLife(disk *diskfaults.Disk, base, token string, seed uint64) *life {
	l := &life{
		disk: disk, base: base, token: token,
		operator: &http.Client{Transport: Bearer(token), Timeout: time.Minute},
		random:   rand.New(rand.NewPCG(seed, 0)), session: LifeSession,
	}
	l.fact("the operator's token", func(r *reopened) string {
		return describeMismatch("token", ReadTokenOrEmpty(r.dir),
			token)
	})

	l.fact("the imported minutes", func(r *reopened) string {
		for _, id := range []string{Orari + ":2026-03-05", Orari + ":2026-05-07"} {
			if n := r.sessions()[id]; n != 1 {
				return fmt.Sprintf("%s is there %d times", id, n)
			}
		}
		return ""
	})

	l.send(l.operator, &commandv1.PrepareSession{Workspace: DSM, Session: l.session, Title: ClearText("Laboratorio")})
	for i := range 2 {
		l.items = append(l.items, fmt.Sprint(Orari, ":punto-", i))
		l.send(l.operator, &commandv1.ProposeItem{
			Workspace: DSM, Item: l.items[i], Title: ClearText(fmt.Sprint("Punto ", i)),
		})
	}

	l.send(l.operator, &commandv1.SetAgenda{Workspace: DSM, Session: l.session, Items: l.items})
	l.send(l.operator, &commandv1.OpenSession{Workspace: DSM, Session: l.session})
	return l
}

func describeMismatch(what, got, want string) string {
	if got == want {
		return ""
	}
	return fmt.Sprintf("%s is %q, want %q", what, got, want)
}

func (l *life) fact(what string, holds func(*reopened) string) *fact {
	l.mu.Lock()
	defer l.mu.Unlock()
	f := &fact{description: what, from: l.disk.Now(), check: holds}
	l.facts = append(l.facts, f)
	return f
}

// endFact ends a fact, because the next request changes it.
func (l *life) endFact(f *fact) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if f != nil && f.until == 0 {
		f.until = l.disk.Now()
	}
}

func (l *life) send(client *http.Client, request proto.Message) (receipt *commandv1.Receipt, ok bool) {
	id, begun := NewID(), l.disk.Now()
	receipt = &commandv1.Receipt{}
	code, ok := Call(client, l.base, request, receipt, "Tavolo-Command-Id", id)
	position := l.disk.Now()

	l.mu.Lock()
	defer l.mu.Unlock()

	if !ok {
		if !l.expectsRefusals {
			l.refusals = append(l.refusals, fmt.Sprintf("%T: %q", request, code))
		}
		return receipt, false
	}

	l.acknowledged = append(l.acknowledged, acknowledgedCommand{begun, position, client, id, request, receipt.Sequence})
	l.lastSequence = max(l.lastSequence, receipt.Sequence)
	return receipt, true
}

func (l *life) repeatOldCommand() {
	l.mu.Lock()
	command := l.acknowledged[l.random.IntN(len(l.acknowledged))]
	l.mu.Unlock()

	if problems := command.repeat(l.base); problems != "" && !l.expectsRefusals {
		l.mu.Lock()
		l.refusals = append(l.refusals, problems)
		l.mu.Unlock()
	}
}

func (l *life) unanswered(cut int) (list []acknowledgedCommand) {
	l.mu.Lock()
	defer l.mu.Unlock()

	for _, command := range l.acknowledged {
		if command.sentAt <= cut && cut < command.from {
			list = append(list, command)
		}
	}

	return list
}

// repeatEntries repeats, twice, the request of each person who was entering at the cut. They must have one account, and
// one seat at most.
func (l *life) repeatEntries(cut int, r *reopened) (problems []string) {
	l.mu.Lock()
	defer l.mu.Unlock()

	for _, e := range l.entries {
		if e.sentAt > cut || cut >= e.from {
			continue
		}

		accounts := map[string]bool{}
		for range 2 {
			me := &apiv1.MeView{}
			if code, ok := Call(NewPhone(), r.base, e.request, me); !ok {
				problems = append(problems, fmt.Sprintf("%s got no response, and the retry is refused: %q", e.request.Name,
					code))
			}
			accounts[me.Account] = true
		}

		view, seats := &apiv1.InitiativeView{}, 0
		Call(r.operator, r.base, &apiv1.GetInitiativeRequest{Workspace: DSM, Initiative: Orari}, view)

		for _, p := range view.Participants {
			if p.Name == e.request.Name {
				seats++
			}
		}

		if len(accounts) != 1 || seats > 1 {
			problems = append(problems, fmt.Sprintf("%s retried and has %d accounts and %d seats, want 1 and at most 1",
				e.request.Name, len(accounts), seats))
		}
	}

	return problems
}

// retry sends a command twice that was in flight at the cut. It must be recorded once, whether it was recorded
// before the cut or not.
func (command acknowledgedCommand) retry(base string) string {
	first := &commandv1.Receipt{}
	if code, ok := Call(command.client, base, command.request, first, "Tavolo-Command-Id", command.id); !ok {
		return fmt.Sprintf("%T got no response, and the retry is refused: %q", command.request, code)
	}
	command.sequence = first.Sequence
	return command.repeat(base)
}

func (command acknowledgedCommand) repeat(base string) string {
	receipt := &commandv1.Receipt{}
	code, ok := Call(command.client, base, command.request, receipt, "Tavolo-Command-Id", command.id)
	if code == "account/signed-out" { // its device has been signed out since
		return ""
	}
	if !ok || receipt.Sequence != command.sequence {
		return fmt.Sprintf("repeated %T = sequence %d, refusal %q; want %d", command.request, receipt.Sequence, code,
			command.sequence)
	}

	return ""
}

// expectedAfter returns what must hold after a cut: the facts, the acknowledged commands, and the sequence that the
// record must have reached.
func (l *life) expectedAfter(cut int) (facts []*fact, commands []acknowledgedCommand, sequence uint64) {
	l.mu.Lock()
	defer l.mu.Unlock()

	for _, f := range l.facts {
		if f.from <= cut && (f.until == 0 || cut <= f.until) {
			facts = append(facts, f)
		}
	}

	for _, command := range l.acknowledged {
		if command.from <= cut {
			commands, sequence = append(commands, command), max(sequence, command.sequence)
		}
	}

	return facts, commands, sequence
}

// sendUnchecked sends requests whose acknowledgements become no facts. After a crash no program can tell whether a bit
// flipped in the very last write or whether it was cut off (docs/reliability.md).
func (l *life) sendUnchecked() {
	for _, p := range l.people {
		if !p.signedOut {
			Call(p.client, l.base, &apiv1.RenameRequest{Name: p.name}, &apiv1.MeView{})
			break
		}
	}
	Call(l.operator, l.base, &commandv1.ProposeItem{
		Workspace: DSM, Item: Orari + ":ultimo", Title: ClearText("Ultimo"),
	}, &commandv1.Receipt{})
}

// firstAcknowledgement returns the position right after the first acknowledgement of a kind.
func (l *life) firstAcknowledgement(what string) int {
	l.mu.Lock()
	defer l.mu.Unlock()

	for _, f := range l.facts {
		if strings.Contains(f.description, what) {
			return f.from
		}
	}

	return 0
}

// continueOn continues this life on another disk, which begins with what a cut left of the first one.
func (l *life) continueOn(cut int, disk *diskfaults.Disk) *life {
	facts, commands, _ := l.expectedAfter(cut)
	next := &life{disk: disk, token: l.token, session: l.session}
	for _, f := range facts {
		next.facts = append(next.facts, &fact{description: f.description, check: f.check})
	}

	for _, command := range commands {
		command.from = 0
		next.acknowledged = append(next.acknowledged, command)
	}

	return next
}

func (l *life) unexpectedRefusals() error {
	l.mu.Lock()
	defer l.mu.Unlock()
	if len(l.refusals) == 0 {
		return nil
	}
	return errors.New("refusals without a fault: " + strings.Join(l.refusals, "; "))
}

// acknowledgements returns the positions right after an acknowledgement, where a lost write does most harm.
func (l *life) acknowledgements() []int {
	l.mu.Lock()
	defer l.mu.Unlock()

	var list []int
	for _, f := range l.facts {
		list = append(list, f.from)
	}

	for _, command := range l.acknowledged {
		list = append(list, command.from)
	}

	slices.Sort(list)
	return slices.Compact(list)
}
