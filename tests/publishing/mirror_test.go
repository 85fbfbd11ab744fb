package publishing

import (
	"cmp"
	"encoding/json"
	"flag"
	"fmt"
	"html"
	"math/rand/v2"
	"net/http"
	"regexp"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"google.golang.org/protobuf/encoding/protojson"
	"google.golang.org/protobuf/proto"

	"tavolo/cmd/tavolo/bench"
	"tavolo/cmd/tavolo/node"
	"tavolo/pkg/bus/call/apipath"
	"tavolo/pkg/domain/decision"
	"tavolo/pkg/domain/role"
	"tavolo/pkg/formats/doc"
	"tavolo/pkg/formats/feed"
	"tavolo/pkg/testkit/testclock"
	"tavolo/pkg/text/placeholder"
	commandv1 "tavolo/proto/tavolo/command/v1"
	feedv1 "tavolo/proto/tavolo/feed/v1"
	. "tavolo/tests/systemtest"
)

var mirrorSeeds = flag.Int("mirrors", 0, "keep a mirror of the feed in so many further groups")

// drawnSequels is how many sequels follow the first one of each outcome. They may be refused.
const drawnSequels = 2

func TestMirrorOfTheFeedEqualsThePublicPages(t *testing.T) {
	t.Parallel()

	guide := strings.Join(strings.Fields(string(ReadFile(t, "../../docs/associations.md"))), " ")
	announced := slices.DeleteFunc(Sequels(), func(q Sequel) bool { return q.Exception != "" })

	for seed := range uint64(1 + *mirrorSeeds) {
		t.Run(fmt.Sprint("seed ", seed), func(t *testing.T) {
			t.Parallel()

			random, m := rand.New(rand.NewPCG(seed, 133)), startMirror(t)
			var accepted []proto.Message
			for n, first := range Sequels() {
				outcome := m.srv.NewOutcome(n, m.drawPeople(random), nil)
				outcome.Against = outcome.People[:2]
				outcome.Reach(first.On)
				story := string(first.On)
				m.expectSameAsPages(outcome, story)

				player := Player{Wait: m.wait, After: func(command proto.Message, isInMeeting bool) {
					accepted, story = append(accepted, command), fmt.Sprintf("%s, %T", story, command)
					if m.pull(); !isInMeeting && first.Exception == "" {
						m.expectSameAsPages(outcome, story)
					}
				}}
				if err := first.Play(outcome, player); err != nil {
					t.Errorf("%s after a %s: %v", first.Name, first.On, err)
				}
				if first.Exception != "" {
					ExpectTexts(t, "the guide for associations", guide, first.Exception)
					continue
				}

				player.Wait = func(time.Duration) {} // a day that passes by chance would need the clerk's timers
				for range drawnSequels {
					_ = announced[random.IntN(len(announced))].Play(outcome, player)
				}
			}
			ExpectEveryCommand(t, accepted)
		})
	}
}

// mirror is a subscriber who reads each entry once, and keeps the latest of each decision.
type mirror struct {
	t       *testing.T
	srv     *MeetingServer
	token   string
	elapsed atomic.Int64

	after    string
	pulled   int
	entries  map[string]*feedv1.Entry
	releases *ReleaseCounter
}

var mirrorSides = []string{"user", "user", "user", "family", "psw", "professional", "professional", "professional",
	"professional", "professional"}

func startMirror(t *testing.T) *mirror {
	t.Helper()

	m := &mirror{t: t, after: "0", entries: map[string]*feedv1.Entry{}}
	clock := func() time.Time { return testclock.Now().Add(time.Duration(m.elapsed.Load())) }
	m.srv = StartMeeting(t, node.Options{Clock: clock, Limits: WithoutRateLimits()},
		bench.MeetingSize{People: len(mirrorSides), Items: 1})

	room := m.srv.Room
	for i, person := range room.People {
		m.srv.Record(&commandv1.DeclareCapacity{
			Workspace: room.Workspace, Initiative: "casa", Participant: person, Constituency: mirrorSides[i],
		})
	}
	m.srv.Record(&commandv1.SetPublication{Workspace: room.Workspace, Initiative: "casa", Public: true, WithPast: true},
		&commandv1.CloseSession{Workspace: room.Workspace, Session: room.Session})
	m.releases = m.srv.CountReleases()
	var subscription Subscription
	m.srv.CallJSON(apipath.FeedServiceCreateSubscription, `{"label":"Specchio","untilRevoked":true}`, &subscription)
	m.token = subscription.Token
	return m
}

func (m *mirror) wait(d time.Duration) { m.elapsed.Add(int64(d)) }

// drawPeople returns all staff and families, and none to three service users, in a drawn order.
func (m *mirror) drawPeople(random *rand.Rand) []string {
	people := slices.Clone(m.srv.Room.People[random.IntN(4):])
	random.Shuffle(len(people), func(i, j int) { people[i], people[j] = people[j], people[i] })
	return people
}

// pull reads the feed until it has every entry that the views have released.
func (m *mirror) pull() {
	m.t.Helper()

	released := m.releases.Count()
	Until(m.t, "the feed has the released entries", func() bool {
		_, body := m.srv.Get(m.token, "/v1/feeds/entries?after="+m.after)
		var page EntriesPage
		if err := json.Unmarshal(body, &page); err != nil {
			m.t.Fatalf("entries = %s: %v", body, err)
		}

		for _, raw := range page.Entries {
			var numbered feedv1.NumberedEntry
			if err := protojson.Unmarshal(raw, &numbered); err != nil {
				m.t.Fatal(err)
			}
			m.entries[numbered.Entry.Decision] = numbered.Entry
		}
		m.after, m.pulled = cmp.Or(page.CompleteTo, m.after), m.pulled+len(page.Entries)
		return m.pulled >= released
	})
}

// account is what one source says about an outcome, in the words of the English pages.
type account struct{ Wording, Label, Role string }

func (m *mirror) fromFeed(id string) account {
	entry, loc := m.entries[id], doc.Locale("en")
	if entry == nil || decision.Label(entry.Summary.Label) == decision.LabelStruck {
		return account{}
	}

	wording := placeholder.Wording("en", entry.Summary.Wording)
	result := account{Wording: wording, Label: loc.Outcome(entry.Summary).Text}
	for _, side := range entry.Roles {
		if side.Who == role.StrictUsers {
			result.Role = side.Role
		}
	}
	return result
}

var (
	pageWording = regexp.MustCompile(`<h1><span class="text">(.*?)</span>`)
	rowWording  = regexp.MustCompile(`<b class="text">(.*?)</b>`)
	shownLabel  = regexp.MustCompile(`<span class="status [^>]*>(.*?)</span>`)
	pageRole    = regexp.MustCompile(`users:strict · (\w+)`)
)

func firstMatch(pattern *regexp.Regexp, text string) string {
	if match := pattern.FindStringSubmatch(text); match != nil {
		return html.UnescapeString(match[1])
	}
	return ""
}

func (m *mirror) readPublic(path string) string {
	return m.srv.Read(http.DefaultClient, "en", http.MethodGet, path, "")
}

func (m *mirror) fromPage(o Outcome) account {
	page := m.readPublic(feed.Page(o.Workspace, o.ID))
	label := firstMatch(shownLabel, page)
	if label == "" || label == doc.Locale("en").Outcome(&feedv1.Summary{Label: string(decision.LabelStruck)}).Text {
		return account{}
	}
	return account{Wording: firstMatch(pageWording, page), Label: label, Role: firstMatch(pageRole, page)}
}

// fromList has only whether a role is shown, because the list words a role by what came of the outcome.
func (m *mirror) fromList(o Outcome) (result account, hasRole bool) {
	_, list, _ := strings.Cut(m.readPublic("/public/"+o.Workspace), `id="decisions"`)
	_, row, isListed := strings.Cut(list, doc.DecisionAddress(o.Workspace, o.ID)+`"`)
	row, _, _ = strings.Cut(row, "</li>")

	loc := doc.Locale("en")
	hasRole = isListed && strings.Contains(row, loc.Say("page/public-role")) && !strings.Contains(row, loc.Say("page/figure-withheld"))
	return account{Wording: firstMatch(rowWording, row), Label: firstMatch(shownLabel, row)}, hasRole
}

// expectSameAsPages allows for the clerk, who may record something between two readings.
func (m *mirror) expectSameAsPages(o Outcome, story string) {
	m.t.Helper()

	for deadline := time.Now().Add(TestTimeout / 10); ; time.Sleep(PollPause) {
		m.pull()
		inFeed, onPage := m.fromFeed(o.ID), m.fromPage(o)
		inList, hasRole := m.fromList(o)
		if hasRole {
			inList.Role = cmp.Or(onPage.Role, "shown")
		}

		if inFeed == onPage && inList == onPage {
			return
		}
		if time.Now().After(deadline) {
			m.t.Errorf("after a %s:\nfeed %q\npage %q\nlist %q", story, inFeed, onPage, inList)
			return
		}
	}
}
