package privacy

import (
	"encoding/json"
	"flag"
	"fmt"
	"maps"
	"math/rand/v2"
	"net/http"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	apiv1 "tavolo/proto/tavolo/api/v1"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	. "tavolo/tests/systemtest"
)

// This file compares two builds, for a change that must alter no behaviour. One build plays drawn histories, and records
// each request with its response. The other starts from the same data folder, and must give the same responses. A
// recording has the requests themselves, so it stays valid when the contract or the draws change.

var (
	recordTo   = flag.String("record", "", "play drawn histories, and record the responses in this new folder")
	replayFrom = flag.String("replay", "", "repeat the histories that another build recorded in this folder, and compare")
	histories  = flag.Uint64("histories", 1, "how many histories of each kind -record draws")
)

// insiders may know sides, so only the comparison of builds has them as readers.
var insiders = []string{"facilitator", "evaluator", "administrator", "operator", "Alba"}

func TestBuildsGiveTheSameResponses(t *testing.T) {
	t.Parallel()

	switch {
	case *recordTo != "":
		recordHistories(t, *recordTo)
	case *replayFrom != "":
		transcripts, err := filepath.Glob(filepath.Join(*replayFrom, "*"+transcriptSuffix))
		if err != nil || len(transcripts) == 0 {
			t.Fatalf("%s has no recording: %v", *replayFrom, err)
		}
		for _, path := range transcripts {
			t.Run(filepath.Base(path), func(t *testing.T) {
				t.Parallel()
				replay(t, path, newDifferences(t), func(*action) {})
			})
		}
	default:
		compareWithItself(t)
	}
}

// compareWithItself shows that a replay finds nothing in the same build, and that it finds a changed response.
func compareWithItself(t *testing.T) {
	dir := t.TempDir()
	t.Run("record", func(t *testing.T) {
		x := saveDrawnGroup(t, dir).newRecording(t, dir, "opening", rand.New(rand.NewPCG(0, 55)))
		x.playOpening()
		x.finish()
	})

	const changed = "/me/data.json"
	found := &differences{byPattern: map[string]*leak{}}
	replay(t, filepath.Join(dir, "opening"+transcriptSuffix), found, func(recorded *action) {
		if recorded.Path == changed {
			recorded.Response += "x"
		}
	})
	if patterns := slices.Collect(maps.Keys(found.byPattern)); !slices.Equal(patterns, []string{changed}) {
		t.Errorf("the replay finds differences in %v, want only in %s", patterns, changed)
	}
}

func recordHistories(t *testing.T, dir string) {
	noError(t, os.Mkdir(dir, 0o700))
	group := saveDrawnGroup(t, dir)

	for seed := range *histories {
		record := func(kind string, play func(t *testing.T, start func() *exchange)) {
			t.Run(fmt.Sprint(kind, " ", seed), func(t *testing.T) {
				t.Parallel()

				random, parts := rand.New(rand.NewPCG(seed, 55)), 0
				play(t, func() *exchange {
					parts++
					return group.newRecording(t, dir, fmt.Sprint(kind, "-", seed, "-", parts), random)
				})
			})
		}

		record("year", func(_ *testing.T, start func() *exchange) {
			x := start()
			x.playYear()
			x.playOpening()
			x.readEverything()
			x.playAttempts()
			x.finish()
		})
		record("commands", func(t *testing.T, start func() *exchange) {
			playContract(t, rand.New(rand.NewPCG(seed, 54)), start)
		})
		record("merges", func(_ *testing.T, start func() *exchange) {
			x := start()
			x.playMerges()
			x.readEverything()
			x.finish()
		})
	}
}

// readEverything lets the facilitator, the evaluator and a drawn reader read a sample of each pattern.
func (x *exchange) readEverything() {
	x.awaitFeeds()
	byPattern := x.sourcesByPattern()
	for _, pattern := range slices.Sorted(maps.Keys(byPattern)) {
		for _, s := range x.sample(byPattern[pattern]) {
			for _, s.reader = range []string{"facilitator", "evaluator", pick(x, x.readers)} {
				x.compare(s)
			}
		}
	}
}

// playMerges has drawn merges, splits, sides and consents between the outcomes of two meetings.
func (x *exchange) playMerges() {
	people := slices.Concat(x.people[8:membersWithoutDevice], []string{x.idOf["Alba"], x.idOf["Bice"]})
	changePeople := func() {
		for range 4 {
			one, other, speaker := pick(x, people), pick(x, people), pick(x, []string{"Alba", "Bice"})
			x.send(pick(x, []step{
				{"facilitator", &apiv1.MergeSeatsRequest{Initiative: exchangeGroup, Participant: one, With: other}},
				{"facilitator", &apiv1.MergeSeatsRequest{Initiative: exchangeGroup, Participant: one, With: other}},
				{"facilitator", &apiv1.SplitSeatsRequest{Initiative: exchangeGroup, Participant: one, From: other}},
				{speaker, sideDeclared(x.idOf[speaker], pick(x, drawnIDs["constituency"]))},
				{speaker, &commandv1.StateConsents{
					Initiative: exchangeGroup, Participant: x.idOf[speaker],
					Consents: []*eventv1.ConsentStated{{Consent: pick(x, drawnIDs["consent"]), Given: x.random.IntN(2) == 0}},
				}},
			}))
			x.awaitViews()
		}
	}

	majority := simpleMajority()
	for _, name := range []string{"prima", "seconda"} {
		m := x.openMeeting(name, x.drawAttendance(1))
		hands := x.newAgreement(m, eventv1.LastWord_LAST_WORD_GROUP)
		hands.Hands = &commandv1.ShowOfHands{Against: []string{pick(x, people)}, ByMajority: true}
		vote := x.poseVote(m, &commandv1.WriteCharter{Charter: ofTheRoom(majority)})
		for _, command := range []step{
			{"facilitator", x.newAgreement(m, eventv1.LastWord_LAST_WORD_GROUP)},
			{"facilitator", hands},
			{"facilitator", &commandv1.OpenVoting{Decision: vote}},
			{"facilitator", x.drawBallots(vote, majority, m.present)},
			{"facilitator", &commandv1.CloseVoting{Decision: vote}},
		} {
			x.send(command) // a merge may have made it wrong, and the refusal is compared too
		}

		changePeople()
		x.play("facilitator", &commandv1.CloseSession{Session: m.session})
		changePeople()
	}
}

const transcriptSuffix, dataFolder, groupFile = ".gob.gz", "data", "group.json"

// savedGroup is what a replay needs besides the data folder.
type savedGroup struct {
	People    []string
	FeedToken string
	Devices   map[string]savedDevice
}

type savedDevice struct {
	Cookies []*http.Cookie
	Token   Bearer
}

var anyServer = &url.URL{Scheme: "http", Host: "127.0.0.1"} // cookies ignore the port

func saveDrawnGroup(t *testing.T, dir string) *drawnGroup {
	g := prepareDrawnGroup(t)
	g.devices["operator"] = OperatorClient(t, g.options.Dir)
	g.readers = append(g.readers, insiders...)

	saved := savedGroup{People: append(slices.Clone(g.people), g.newcomer), FeedToken: g.feedToken, Devices: map[string]savedDevice{}}
	for name, client := range g.devices {
		var device savedDevice
		if device.Token, _ = client.Transport.(Bearer); client.Jar != nil {
			device.Cookies = client.Jar.Cookies(anyServer)
		}
		saved.Devices[name] = device
	}

	encoded, err := json.Marshal(saved)
	noError(t, err)
	noError(t, os.WriteFile(filepath.Join(dir, groupFile), encoded, 0o600))
	noError(t, exec.Command("cp", "-a", g.options.Dir, filepath.Join(dir, dataFolder)).Run())
	return g
}

func loadDrawnGroup(t *testing.T, dir string) *drawnGroup {
	var saved savedGroup
	noError(t, json.Unmarshal(ReadFile(t, filepath.Join(dir, groupFile)), &saved))

	g := &drawnGroup{
		options: drawnOptions(), feedToken: saved.FeedToken, pseudonyms: numberPeople(saved.People),
		devices: map[string]*http.Client{},
	}
	g.options.Dir = filepath.Join(dir, dataFolder)
	for name, device := range saved.Devices {
		g.devices[name] = NewPhone()
		g.devices[name].Jar.SetCookies(anyServer, device.Cookies)
		if device.Token != "" {
			g.devices[name].Transport = device.Token
		}
	}
	return g
}

func (g *drawnGroup) newRecording(t *testing.T, dir, name string, random *rand.Rand) *exchange {
	w := worlds[1]
	w.transcript = createTranscript(t, filepath.Join(dir, name+transcriptSuffix))
	return g.newExchange(t, random, newDifferences(t), w)
}

// replay lets change alter each recorded action before it is compared.
func replay(t *testing.T, transcript string, found *differences, change func(*action)) {
	x := &exchange{drawnGroup: loadDrawnGroup(t, filepath.Dir(transcript)), t: t, found: found}

	var now atomic.Pointer[time.Time]
	x.options.Clock = func() time.Time { return *now.Load() }

	var srv *drawnServer
	for recorded := range readTranscript(t, transcript) {
		if now.Store(&recorded.Now); srv == nil {
			srv = x.startCopy(t, x.options, world{name: "this build"})
			defer srv.Stop()
		}

		change(&recorded)
		request := source{reader: recorded.Sender, pattern: recorded.Pattern, path: recorded.Path, body: recorded.Body}
		responses := []string{withoutTracesOfBuild(recorded.Response), withoutTracesOfBuild(srv.do(recorded))}
		x.expectSame(request, []*drawnServer{{world: "the recording"}, srv}, responses)
		if recorded.Kind == actionSend {
			x.lastCommand = recorded.Sender + "'s " + recorded.Path + " " + recorded.Body
		}
	}
}

// tracesOfBuild matches the hash in an asset's name, and a JSON field that is empty, as each new field of the contract is.
// A zero is not empty, because it differs from an unknown number.
var tracesOfBuild = regexp.MustCompile(`-[A-Z0-9]{8}\.(js|css)\b|,"\w+":(false|\[\]|"")`)

// withoutTracesOfBuild also drops the space after a comma, which protojson writes in some builds and not in others.
func withoutTracesOfBuild(response string) string {
	return tracesOfBuild.ReplaceAllString(strings.ReplaceAll(response, ", ", ","), "")
}
