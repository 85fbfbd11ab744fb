package publishing

import (
	"fmt"
	"html"
	"math/rand/v2"
	"net/http"
	"regexp"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/cmd/tavolo/bench"
	"tavolo/cmd/tavolo/node"
	"tavolo/pkg/bus"
	"tavolo/pkg/testkit/longrun"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	. "tavolo/tests/systemtest"
)

// The sentences of the totals, without their number and their noun.
const (
	allRequests, withAnswer    = "in the lists", "an answer"
	stillWaiting, neverReplied = "waiting for an answer", "no recorded answer"
	notSent, wereRefused       = "not recorded as sent", "refused"
	areDone, notDoneYet        = "recorded as done", "not recorded as done"
)

// totalsByBadge has the totals in which a request with this badge counts.
var totalsByBadge = map[string][]string{
	"Not recorded as sent": {notSent}, "No answer recorded": {neverReplied},
	"Waiting for management": {stillWaiting}, "Waiting for the town": {stillWaiting},
	"Refused": {withAnswer, wereRefused}, "Done": {withAnswer, areDone}, "Accepted": {withAnswer, notDoneYet},
	"Accepted in part": {withAnswer, notDoneYet}, "In progress": {withAnswer, notDoneYet}, "Overdue": {withAnswer, notDoneYet},
}

var (
	totalPattern = regexp.MustCompile(`(\d+) (?:accepted )?requests? (?:has|have|is|are|was|were)? ?([a-z ]+)\.`)
	sumPattern   = regexp.MustCompile(`The lists on this page have (\d+) request`)
	totalLink    = regexp.MustCompile(`<a href="([^"#]+)#decisions">(\d+) request`)
	rowPattern   = regexp.MustCompile(`(?s)<b class="text">(Request|Decision) \d+</b>.*?<span class="facts-line"><[^>]+>([^<]+)<`)
)

func TestPublicTotalsCountThePublicLists(t *testing.T) {
	t.Parallel()

	now := time.Date(2026, time.October, 15, 12, 0, 0, 0, time.UTC)
	server := StartServer(t, node.Options{Limits: WithoutRateLimits(), Clock: func() time.Time { return now }})
	conn, err := server.Node.Dial(bus.Operator)
	if err != nil {
		t.Fatal(err)
	}
	read := func(address string) string {
		return server.Browser().ExpectPage(address, nil, http.StatusOK)
	}

	occurred := map[string]bool{}
	for seed := range longrun.Choose[uint64](3, 20) {
		department := drawnDepartment{t: t, random: rand.New(rand.NewPCG(seed, 8)), now: now,
			Meeting: &bench.Meeting{Workspace: fmt.Sprint("dsm-", seed), Conn: conn}}
		server.Room = department.Meeting
		publicRequests := department.record()
		server.AwaitViews()

		for _, query := range []string{"lang=en", "lang=en&group=without-sides"} {
			address := "/public/" + department.Workspace + "?" + query
			_, section, _ := strings.Cut(read(address), `id="answers"`)
			section, _, _ = strings.Cut(section, "</section>")

			want := map[string]int{}
			for _, badge := range listedRequests(read, address) {
				for _, total := range append(totalsByBadge[badge], allRequests) {
					want[total]++
					occurred[total] = true
				}
			}
			if query == "lang=en" && want[allRequests] != publicRequests {
				t.Errorf("%s lists %d requests, want %d", address, want[allRequests], publicRequests)
			}
			if d := cmp.Diff(want, parseTotals(section)); d != "" {
				t.Errorf("totals of %s (-list +totals):\n%s", address, d)
			}

			for _, link := range totalLink.FindAllStringSubmatch(section, -1) {
				if got := len(listedRequests(read, html.UnescapeString(link[1])+"&lang=en")); strconv.Itoa(got) != link[2] {
					t.Errorf("%s lists %d requests, want the %s of its link", link[1], got, link[2])
				}
			}
		}
	}

	if len(occurred) != 8 {
		t.Errorf("the drawn departments have the totals %v, want all eight", occurred)
	}
}

func parseTotals(section string) map[string]int {
	totals := map[string]int{}
	if sum := sumPattern.FindStringSubmatch(section); sum != nil {
		totals[allRequests], _ = strconv.Atoi(sum[1])
	}

	_, lines, _ := strings.Cut(section, "<ul>")
	for _, match := range totalPattern.FindAllStringSubmatch(lines, -1) {
		totals[match[2]], _ = strconv.Atoi(match[1])
	}
	return totals
}

// listedRequests returns the badges of the requests on all pages of a list.
func listedRequests(read func(address string) string, address string) (badges []string) {
	for number, hasMore := 1, true; hasMore; number++ {
		_, list, _ := strings.Cut(read(fmt.Sprint(address, "&page=", number)), `id="decisions"`)
		for _, row := range rowPattern.FindAllStringSubmatch(list, -1) {
			if row[1] == "Request" {
				badges = append(badges, row[2])
			}
		}
		hasMore = strings.Contains(list, fmt.Sprint("page=", number+1))
	}
	return badges
}

type drawnDepartment struct {
	*bench.Meeting
	t           *testing.T
	random      *rand.Rand
	now, sentAt time.Time
}

func (d *drawnDepartment) send(bodies ...proto.Message) {
	for _, body := range bodies {
		command := commandv1.NewCommand(body)
		command.Actor, command.OccurredAt = &eventv1.Actor{Capacity: eventv1.Capacity_CAPACITY_FACILITATOR}, timestamppb.New(d.sentAt)
		if _, err := d.Send(d.t.Context(), command); err != nil {
			d.t.Fatalf("%v: %v", body, err)
		}
	}
}

// record draws three years of two public groups and a private one.
func (d *drawnDepartment) record() (publicRequests int) {
	ws := d.Workspace
	d.sentAt = d.now.AddDate(-3, 0, 0)
	d.send(&commandv1.FoundWorkspace{Workspace: ws})

	for _, group := range []struct{ id, side string }{{"with-sides", "user"}, {"without-sides", ""}, {"private", "user"}} {
		ada, bruno, isPublic := NewID(), NewID(), group.id != "private"
		d.sentAt = d.now.AddDate(-3, 0, 0)
		d.send(&commandv1.OpenInitiative{Workspace: ws, Initiative: group.id},
			&commandv1.EnrolParticipants{Workspace: ws, Initiative: group.id, Enrolments: []*commandv1.Enrolment{
				{Participant: ada, Constituency: group.side}, {Participant: bruno, Constituency: group.side},
			}})
		if isPublic {
			d.send(&commandv1.SetPublication{Workspace: ws, Initiative: group.id, Public: true, WithPast: true})
		}

		for _, daysAgo := range []int{800, 5 + d.random.IntN(200)} {
			d.sentAt = d.now.AddDate(0, 0, -daysAgo)
			if requests := d.holdMeeting(group.id, fmt.Sprint("m", daysAgo), ada, bruno); isPublic {
				publicRequests += requests
			}
		}
	}
	return publicRequests
}

func (d *drawnDepartment) holdMeeting(group, id, ada, bruno string) (requests int) {
	ws, session, item := d.Workspace, group+":"+id, group+":on-"+id
	d.send(&commandv1.PrepareSession{Workspace: ws, Session: session}, &commandv1.ProposeItem{Workspace: ws, Item: item},
		&commandv1.SetAgenda{Workspace: ws, Session: session, Items: []string{item}},
		&commandv1.OpenSession{Workspace: ws, Session: session},
		&commandv1.SeatParticipants{Workspace: ws, Session: session, Seats: []*eventv1.ParticipantSeated{
			{Participant: ada}, {Participant: bruno},
		}})

	var steps []proto.Message
	for n := range 2 + d.random.IntN(6) {
		outcome, wording := fmt.Sprint(session, ":d", n), ClearText(fmt.Sprint("Request ", n))
		agreement := &commandv1.RecordAgreement{
			Workspace: ws, Decision: outcome, Item: item, Wording: wording, LastWord: eventv1.LastWord_LAST_WORD_ADVICE,
		}

		var record proto.Message = agreement
		histories := requestHistories
		switch d.random.IntN(5) {
		case 0:
			agreement.Wording, agreement.LastWord = ClearText(fmt.Sprint("Decision ", n)), eventv1.LastWord_LAST_WORD_GROUP
			histories = [][]string{nil, {"DONE"}, {"BEGUN"}}
			requests--
		case 1:
			agreement.LastWord = eventv1.LastWord_LAST_WORD_MANAGEMENT
		case 2:
			agreement.OtherBody = ClearText("the town")
		case 3:
			record = &commandv1.RecordMemberRequest{Workspace: ws, Decision: outcome, Item: item, Wording: wording, By: ada}
		}
		d.send(record)
		requests++

		for _, name := range histories[d.random.IntN(len(histories))] {
			step := &commandv1.RecordFollowUp{
				Workspace: ws, Decision: outcome, Step: eventv1.FollowUpStep(eventv1.FollowUpStep_value["FOLLOW_UP_STEP_"+name]),
			}
			if name == "NO" || name == "IN_PART" {
				step.Reason = ClearText("There is no money")
			}
			if name == "YES" && d.random.IntN(2) == 0 {
				step.Due = d.sentAt.AddDate(0, 2, 0).Format(time.DateOnly)
			}
			steps = append(steps, step)
		}
	}

	d.send(&commandv1.CloseSession{Workspace: ws, Session: session})
	d.send(steps...)
	return requests
}

var requestHistories = [][]string{
	nil, {"SENT"}, {"SENT"}, {"SENT", "STOPPED_WAITING"}, {"SENT", "NO"}, {"YES"}, {"SENT", "IN_PART"}, {"YES", "BEGUN"},
	{"SENT", "YES", "DONE"}, {"IN_PART", "DONE"},
}
