package bench

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"path/filepath"
	"strings"
	"sync"
	"time"

	"github.com/gorilla/websocket"

	"tavolo/pkg/bus/call/apipath"
)

// enteringPeople is the size of the assembly that benchEntering lets in.
var enteringPeople = 300

// arrivalPause is the time between two arrivals. It decides how many arrivals share one update of the open pages.
const arrivalPause = 100 * time.Millisecond

// benchEntering measures once, whatever the number of rounds, because one measurement sums hundreds of arrivals.
func benchEntering(ctx context.Context, p Program, dir string, _ int, progress io.Writer) ([]ResultRow, error) {
	var seconds [2]float64
	for i, withPages := range []bool{false, true} {
		var err error
		if seconds[i], err = measureEntering(ctx, p, filepath.Join(dir, fmt.Sprint("entering-", i)), withPages, progress); err != nil {
			return nil, err
		}
	}

	label := fmt.Sprintf("%d people enter a meeting and keep its page open, processor time of the server", enteringPeople)
	return []ResultRow{compareToBaseline(label, "s", "", "floor: no page stays open", seconds[:1], seconds[1:])}, nil
}

func measureEntering(ctx context.Context, p Program, dir string, withPages bool, progress io.Writer) (seconds float64, err error) {
	server, err := startChild(ctx, "votes", dir, progress)
	if err != nil {
		return 0, err
	}
	defer func() { err = errors.Join(err, server.close()) }()

	token, err := p.OperatorToken(dir)
	if err != nil {
		return 0, err
	}

	hall := &assembly{Address: server.address, OperatorToken: token, withPages: withPages}
	defer hall.closePages()
	if hall.secret, err = hall.open(ctx); err != nil {
		return 0, err
	}

	facilitator := http.Header{"Authorization": {"Bearer " + token}}
	for _, topic := range []string{"room:" + votingSessionID, "notebook:" + votingSessionID, "recent:" + votingInitiativeID} {
		if err := hall.openPage(ctx, facilitator, subscribeMessage(VotingWorkspace, topic, changedEntries)); err != nil {
			return 0, err
		}
	}

	if err := server.switchProfile(filepath.Base(dir)); err != nil {
		return 0, err
	}

	before, began := server.cpuMillis(), time.Now()
	err = inParallel(enteringPeople, ConcurrentBallots, func(i int) error {
		time.Sleep(time.Until(began.Add(time.Duration(i) * arrivalPause)))
		return hall.enter(ctx, i)
	})

	return (server.cpuMillis() - before) / millisecondsPerSecond, errors.Join(err, server.switchProfile(""))
}

// assembly is a meeting that people are entering.
type assembly struct {
	VotingMeeting
	secret    string // of the invitation
	withPages bool

	mu        sync.Mutex
	pages     []*wsClient
	readLoops sync.WaitGroup
}

// enter sends what the web client sends between a scanned invitation and a seat in the room.
func (a *assembly) enter(ctx context.Context, i int) (err error) {
	phone := &Device{}
	defer phone.Disconnect()
	if err := phone.Connect(ctx, a.Address); err != nil {
		return err
	}

	type object = map[string]any
	call := func(procedure, commandID string, request object) (response []byte) {
		if err == nil {
			response, err = phone.callWithRetry(procedure, commandID, request)
		}
		return response
	}

	call(apipath.AccountServiceGetMe, "", object{})
	call(apipath.AccountServiceLookAtInvitation, "", object{"secret": a.secret})
	me := JSONString(call(apipath.AccountServiceEnter, "", object{
		"secret": a.secret, "name": inventedName(i), "askIfKnown": true, "id": NewCommandID(),
		"consentsUnasked": []string{"name_in_minutes", "words_in_minutes", "research", "capacity_beside_name"},
		"consentsVersion": 3,
	}), "participant")
	call(apipath.InitiativeServiceGetInitiative, "", object{
		"workspace": VotingWorkspace, "initiative": votingInitiativeID, "withoutLists": true, "recent": true,
		"people": []string{""}, "withoutNamesakes": true,
	})
	call(apipath.GroupServiceGetTitles, "", object{"workspace": VotingWorkspace, "initiative": votingInitiativeID})
	call(apipath.AccountServiceSetLanguage, "", object{"language": "it"})
	room := call(apipath.SessionServiceGetSession, "", object{
		"workspace": VotingWorkspace, "session": votingSessionID, "withoutLists": true, "fewSeats": true,
	})

	if err == nil {
		since := JSONString(room, "sequence")
		if strings.Contains(string(room), `"seatsOmitted":true`) {
			since = ""
		}
		err = a.openPage(ctx, http.Header{"Cookie": {phone.cookie}, "Origin": {"http://" + a.Address}},
			fmt.Appendf(nil, `{"subscribe":{"workspace":%q,"topic":%q,"since":%q,"lines":true}}`,
				VotingWorkspace, "room:"+votingSessionID, since))
	}

	call(apipath.SessionServiceSeatParticipants, NewCommandID(), object{
		"workspace": VotingWorkspace, "session": votingSessionID, "seats": []object{{"participant": me}},
	})
	call(apipath.InitiativeServiceGetInitiative, "", object{
		"workspace": VotingWorkspace, "initiative": votingInitiativeID, "people": []string{me}, "withoutNamesakes": true,
	})

	return err
}

// inventedName is different for each i below 400.
func inventedName(i int) string {
	first := strings.Fields("Ada Bruno Carla Dario Elena Fabio Giulia Ivo Laura Marco Nadia Omar Paola Renzo Sara Teo Ugo Vera Walter Zeno")
	last := strings.Fields("Amato Bassi Conti Donati Esposito Ferri Galli Longo Moro Neri Orlando Piras Riva Serra Testa Uberti Villa Zanetti Leone Greco")
	return first[i%len(first)] + " " + last[i/len(first)%len(last)]
}

func (a *assembly) openPage(ctx context.Context, header http.Header, subscription []byte) error {
	if !a.withPages {
		return nil
	}

	page, err := openWSClient(ctx, &websocket.Dialer{EnableCompression: true}, liveURL(a.Address), header, subscription)
	if err != nil {
		return err
	}
	if _, _, err := page.read(benchTimeout); err != nil {
		page.close()
		return err
	}

	a.mu.Lock()
	defer a.mu.Unlock()
	a.pages = append(a.pages, page)
	a.readLoops.Go(func() {
		for {
			if _, _, err := page.read(benchTimeout); err != nil {
				return
			}
		}
	})
	return nil
}

func (a *assembly) closePages() {
	for _, page := range a.pages {
		page.close()
	}
	a.readLoops.Wait()
}
