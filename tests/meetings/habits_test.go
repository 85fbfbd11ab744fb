package meetings

import (
	"fmt"
	"math/rand/v2"
	"regexp"
	"sync/atomic"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/testing/protocmp"
	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/cmd/tavolo/node"
	"tavolo/pkg/domain/italy"
	"tavolo/pkg/domain/role"
	"tavolo/pkg/testkit/longrun"
	apiv1 "tavolo/proto/tavolo/api/v1"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	. "tavolo/tests/systemtest"
)

// The same drawn year of agreements is held twice. The second time, the group also has absent members without a side,
// duplicates that it merges before the first outcome, and open tasks that are late.
func TestOrdinaryHabitsChangeNoFigure(t *testing.T) {
	t.Parallel()

	for seed := range longrun.Choose[uint64](1, 8) {
		t.Run(fmt.Sprint("seed ", seed), func(t *testing.T) {
			t.Parallel()

			tidy, messy := startHabitYear(t, seed), startHabitYear(t, seed)
			messy.habits = rand.New(rand.NewPCG(seed, 2))
			want, got := tidy.hold(), messy.hold()

			if len(want.Roles) == 0 || len(want.Entries) == 0 || len(want.Squares) == 0 || want.WhoCame.GetUsers() == nil {
				t.Fatalf("the tidy year lacks some figures: %+v", want)
			}
			withoutNanos := protocmp.IgnoreFields(&timestamppb.Timestamp{}, "nanos")
			if d := cmp.Diff(want, got, protocmp.Transform(), withoutNanos); d != "" {
				t.Errorf("figures (-tidy +with habits):\n%s", d)
			}
		})
	}
}

type habitYear struct {
	t *testing.T
	// random draws the year. habits draws what is added to it, and is nil for the tidy year.
	random, habits  *rand.Rand
	server          *NodeServer
	operator, marta *Browser
	// clock has the server's time in Unix nanoseconds.
	clock           atomic.Int64
	members, absent []string
}

type habitFigures struct {
	Roles   map[string]string
	Squares []*apiv1.MatterRow
	WhoCame *apiv1.MeetingAttendance
	Entries []string
}

func startHabitYear(t *testing.T, seed uint64) *habitYear {
	y := &habitYear{t: t, random: rand.New(rand.NewPCG(seed, 1))}
	y.enterMonth(time.January)
	clock := func() time.Time { return time.Unix(0, y.clock.Add(int64(time.Microsecond))).UTC() }
	y.server = StartServer(t, node.Options{Limits: WithoutRateLimits(), Clock: clock})
	y.operator, y.marta = y.server.Operator(), y.server.Browser()

	y.operator.SendAll(&commandv1.FoundWorkspace{Workspace: DSM},
		&commandv1.OpenInitiative{Workspace: DSM, Initiative: Orari, Title: ClearText("Comitato")},
		&commandv1.SetPublication{Workspace: DSM, Initiative: Orari, Public: true, WithPast: true})
	MustCallAs[apiv1.MeView](y.marta, &apiv1.EnterRequest{
		Secret: y.operator.Invite(apiv1.Grant_GRANT_FACILITATE).Secret, Id: NewID(), Name: "Marta", Constituency: "professional",
	})
	for _, side := range []string{"professional", "professional", "family", "user", "user", "user"} {
		y.members = append(y.members, y.marta.AddByName("Persona", side))
	}
	return y
}

func (y *habitYear) enterMonth(month time.Month) time.Time {
	start := time.Date(drawnYearNumber, month, 10, 15, 0, 0, 0, time.UTC)
	y.clock.Store(start.UnixNano())
	return start
}

func (y *habitYear) hold() habitFigures {
	for month := time.January; month < time.December; month += 2 {
		y.meet(month)
	}
	y.enterMonth(time.December)
	return y.figures()
}

func (y *habitYear) meet(month time.Month) {
	start, session := y.enterMonth(month), fmt.Sprintf("%s:s%d", Orari, month)
	y.marta.SendAll(&commandv1.PrepareSession{Workspace: DSM, Session: session, StartsAt: timestamppb.New(start)})

	candidates, present := y.members, []string{y.members[0]}
	if month == time.January || y.random.IntN(3) == 0 { // only here can a missing side make the users' role unknown
		candidates = y.members[:2]
	}
	for _, member := range candidates[1:] {
		if y.random.IntN(4) > 0 {
			present = append(present, member)
		}
	}
	y.open(session, present)
	y.server.AwaitAnswerCounts(DSM, session)

	for n := range 1 + y.random.IntN(2) {
		agreement := &commandv1.RecordAgreement{
			Workspace: DSM, Decision: fmt.Sprintf("%s:d%d", session, n), Item: fmt.Sprintf("%s:i%d-%d", Orari, month, n),
			Wording: ClearText("Un coro in primavera"), LastWord: eventv1.LastWord_LAST_WORD_GROUP, Matter: eventv1.Matter_MATTER_GROUP,
		}
		if y.random.IntN(3) == 0 {
			agreement.Due = italy.Day(start.AddDate(2, 0, 0))
		}
		y.marta.SendAll(&commandv1.ProposeItem{Workspace: DSM, Item: agreement.Item, Title: ClearText("Coro")},
			&commandv1.SetAgenda{Workspace: DSM, Session: session, Items: []string{agreement.Item}, Append: true}, agreement)

		if y.habits != nil && (n == 0 || y.habits.IntN(2) == 0) {
			y.marta.SendAll(&commandv1.TakeTask{
				Workspace: DSM, Initiative: Orari, Session: session, Item: agreement.Item, Decision: agreement.Decision,
				Text: ClearText("Telefonare"), Participant: present[0], Due: italy.Day(start.AddDate(0, 0, 1+y.habits.IntN(20))),
			})
		}
	}
	y.marta.SendAll(&commandv1.CloseSession{Workspace: DSM, Session: session})
}

func (y *habitYear) open(session string, present []string) {
	seat := func(people ...string) proto.Message {
		command := &commandv1.SeatParticipants{Workspace: DSM, Session: session}
		for _, person := range people {
			command.Seats = append(command.Seats, &eventv1.ParticipantSeated{Participant: person})
		}
		return command
	}
	opening := &commandv1.OpenSession{Workspace: DSM, Session: session}
	if y.habits == nil {
		y.marta.SendAll(seat(present...), opening)
		return
	}

	y.absent = append(y.absent, y.marta.AddByName("Zeno", ""))
	duplicate := y.marta.AddByName("Persona", "")
	merge := &apiv1.MergeSeatsRequest{
		Workspace: DSM, Initiative: Orari, Participant: duplicate, With: present[y.habits.IntN(len(present))],
	}
	steps := []proto.Message{opening, merge}
	y.habits.Shuffle(len(steps), func(i, j int) { steps[i], steps[j] = steps[j], steps[i] })

	y.marta.SendAll(seat(present...), seat(duplicate), seat(y.absent...))
	y.marta.SendAll(append(steps, &commandv1.CorrectAttendance{Workspace: DSM, Session: session, Absent: y.absent})...)
}

// ofOneRun matches what differs between two servers: ids, positions in the log, and fractions of a second.
var ofOneRun = regexp.MustCompile(`"(id|about|n|sequence)": ?"[^"]*"|"proof":\[[^]]*]|\.\d+Z`)

func (y *habitYear) figures() habitFigures {
	figures := habitFigures{Roles: map[string]string{}}
	decisions := MustCallAs[apiv1.ListRolesResponse](y.operator, &apiv1.ListRolesRequest{Workspace: DSM}).Decisions
	for _, d := range decisions {
		for _, judgement := range d.Roles {
			if role.IsGroup(judgement.Who) && judgement.Who != "constituency:undeclared" { // that row is of no side
				figures.Roles[d.Id+" "+judgement.Who] = judgement.Role + " " + judgement.Reason
			}
		}
	}

	request := &apiv1.ListHeadlinesRequest{Workspace: DSM, WithAttendance: true}
	headline := MustCallAs[apiv1.ListHeadlinesResponse](y.operator, request).Headlines[0]
	figures.Squares, figures.WhoCame = headline.FirstPage.GetRows(), headline.Attendance

	for _, entry := range y.server.AwaitEntries(y.server.Subscribe(`{}`).Token, len(decisions)) {
		figures.Entries = append(figures.Entries, ofOneRun.ReplaceAllString(entry, ""))
	}
	return figures
}
