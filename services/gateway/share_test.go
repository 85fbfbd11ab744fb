package gateway_test

import (
	"fmt"
	"net/http"
	"strings"
	"testing"
	"time"

	"google.golang.org/protobuf/proto"

	apiv1 "tavolo/proto/tavolo/api/v1"
	"tavolo/services/gateway"
)

// noRefill is a rate that refills no token during a test.
const noRefill = 1e-6

func (h *testServer) power(browser []string) reply {
	return h.post("RoleService/Power", `{}`, browser...)
}

func takesPart(initiative string) *apiv1.Membership {
	return &apiv1.Membership{Workspace: "dsm", Initiative: initiative, Grant: apiv1.Grant_GRANT_TAKE_PART}
}

func tooFast(t *testing.T, r reply) bool {
	t.Helper()
	return r.status == http.StatusTooManyRequests && code(t, r) == "gateway/too-fast" && r.header.Get("Retry-After") != ""
}

// All people in a hall share the address of its Wi-Fi or of a proxy.
func TestDevicesBehindOneAddressHaveSeparateLimits(t *testing.T) {
	t.Parallel()

	const people = 60
	h := open(t, gateway.PerAddress(noRefill, people))
	var browsers [people][]string
	for i := range browsers {
		browsers[i] = h.signIn(fmt.Sprint("p", i), takesPart("csm"))
		if r := h.power(browsers[i]); r.status != http.StatusOK { // the first request counts by address
			t.Fatalf("%d: %d %s", i, r.status, r.body)
		}
	}

	for range 5 {
		for i := range browsers {
			if r := h.power(browsers[i]); r.status != http.StatusOK {
				t.Fatalf("%d: %d %s", i, r.status, r.body)
			}
		}
	}

	if r := h.do(http.MethodGet, "/version", ""); !tooFast(t, r) {
		t.Errorf("somebody unknown, of the same address: %d %s", r.status, r.body)
	}
	if r := h.power([]string{"Cookie", "tavolo-device=invented", "Origin", h.url("")}); !tooFast(t, r) {
		t.Errorf("an invented device: %d %s", r.status, r.body)
	}

	h.signOut("p0")
	h.power(browsers[0]) // the gateway notices that the device was signed out

	if r := h.power(browsers[0]); !tooFast(t, r) {
		t.Errorf("a device that was signed out: %d %s", r.status, r.body)
	}
}

func TestDeviceLimitAffectsNoOtherDevice(t *testing.T) {
	t.Parallel()

	const share = 20
	h := open(t, gateway.PerDevice(noRefill, share, 6, time.Minute))
	loud, calm := h.signIn("loud", takesPart("csm")), h.signIn("calm", takesPart("csm"))
	h.power(loud)
	h.power(calm)

	for i := range 3 * share {
		if r := h.power(loud); i < share && r.status != http.StatusOK || i >= share && !tooFast(t, r) {
			t.Fatalf("request %d of one device: %d %s", i, r.status, r.body)
		}
	}

	if r := h.power(calm); r.status != http.StatusOK {
		t.Errorf("another device: %d %s", r.status, r.body)
	}
}

// A device that sends too many queries is refused before it has used up its allowance for files.
func TestQueryLimitLeavesFilesAvailable(t *testing.T) {
	t.Parallel()
	const asks = 10
	h := open(t, gateway.PerDevice(noRefill, 100, 6, time.Minute), gateway.PerDeviceQueries(asks))
	loud := h.signIn("loud", takesPart("csm"))
	h.power(loud) // the gateway learns that this is a known device

	for i := range 2 * asks {
		if r := h.power(loud); i < asks && r.status != http.StatusOK || i >= asks && !tooFast(t, r) {
			t.Fatalf("question %d of one device: %d %s", i, r.status, r.body)
		}
	}

	if r := h.do(http.MethodGet, "/", "", loud...); r.status == http.StatusTooManyRequests {
		t.Errorf("a page: %d %s", r.status, r.body)
	}
}

func TestSlowQueriesBlockOnlyTheirDevice(t *testing.T) {
	t.Parallel()

	h := open(t, gateway.InFlight(3), gateway.PerDevice(1000, 1000, 2, time.Minute))
	loud, calm := h.signIn("loud", takesPart("csm")), h.signIn("calm", takesPart("csm"))
	h.power(loud)
	holding, release := make(chan struct{}, 10), make(chan struct{})

	h.respond("power", func(proto.Message) (proto.Message, error) {
		h.mu.Unlock()
		defer h.mu.Lock()
		holding <- struct{}{}
		<-release
		return &apiv1.PowerResponse{}, nil
	})

	const many = 8
	done := make(chan int, many)
	for range many {
		go func() { done <- h.power(loud).status }()
	}

	<-holding
	<-holding

	for range 5 {
		if r := h.post("AccountService/GetMe", `{}`, calm...); r.status != http.StatusOK {
			t.Errorf("another device meanwhile: %d %s", r.status, r.body)
		}
	}

	if len(holding) > 0 {
		t.Error("one device has more than its places")
	}

	close(release)
	for range many {
		if status := <-done; status != http.StatusOK {
			t.Errorf("a question that waited: %d", status)
		}
	}
}

// Three hundred people press the same button in the same second.
func TestRequestsQueueForAFreeSlot(t *testing.T) {
	t.Parallel()
	h := open(t, gateway.InFlight(2), gateway.Queue(100, time.Minute))
	const people = 40
	done := make(chan int, people)

	for i := range people {
		browser := h.signIn(fmt.Sprint("p", i), takesPart("csm"))
		go func() { done <- h.power(browser).status }()
	}

	for range people {
		if status := <-done; status != http.StatusOK {
			t.Errorf("answered %d", status)
		}
	}
}

// An assembly of two thousand: its charter, its opening, and the voting power of each member.
func TestElectorateOfTwoThousandIsAccepted(t *testing.T) {
	t.Parallel()

	h := open(t)
	var electors []string
	for range 2000 {
		electors = append(electors, `{"participant":"019a1b2c-3d4e-7f50-8a1b-2c3d4e5f6071","constituency":"association-of-families","standing":"STANDING_BINDING_VOTE","weight":"1","present":true,"employedByDepartment":false}`)
	}

	list := `"electors":[` + strings.Join(electors, ",") + `]`
	for method, body := range map[string]string{
		"RoleService/Power":            `{"rule":{},` + list + `}`,
		"DecisionService/WriteCharter": `{"workspace":"dsm","decision":"csm:s:d","charter":{},` + list + `}`,
		"DecisionService/OpenVoting":   `{"workspace":"dsm","decision":"csm:s:d",` + list + `}`,
	} {
		if r := h.post(method, body); r.status != http.StatusOK {
			t.Errorf("%s, %d KiB: %d %s", method, len(body)>>10, r.status, r.body)
		}
	}

	r := h.post("DecisionService/OpenVoting", `{`+list+strings.Repeat(" ", 1<<20)+`}`)
	if r.status != http.StatusRequestEntityTooLarge || !strings.Contains(r.body, "most=1024") || !strings.Contains(r.body, "size=1") {
		t.Errorf("beyond the limit: %d %s", r.status, r.body)
	}
}

// Services exchange shared figures only once, and the gateway copies them to each voter for other clients.
func TestPower_ExpandsSharedFiguresByDefault(t *testing.T) {
	t.Parallel()

	h := open(t)
	h.respond("power", func(q proto.Message) (proto.Message, error) {
		if !q.(*apiv1.PowerRequest).Once {
			t.Error("all figures were asked for")
		}
		return &apiv1.PowerResponse{Seats: []*apiv1.SeatPower{{Who: "a", Voters: 1, Power: "1/2", Prevent: "1"}, {Who: "b", Voters: 1, SameAs: 1}}}, nil
	})

	if r := h.post("RoleService/Power", `{}`); !strings.Contains(r.body, `"who":"b","voters":1,"power":"1/2"`) || strings.Contains(r.body, `"sameAs":1`) {
		t.Errorf("written out: %s", r.body)
	}
	if r := h.post("RoleService/Power", `{"once":true}`); !strings.Contains(r.body, `"who":"b","voters":1,"power":""`) || !strings.Contains(r.body, `"sameAs":1`) {
		t.Errorf("once: %s", r.body)
	}
}
