package durability

import (
	"fmt"
	"net"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/cmd/tavolo/datadir"
	"tavolo/pkg/bus"
	"tavolo/pkg/bus/call/apipath"
	"tavolo/pkg/privacy/publishedcounts"
	"tavolo/pkg/storage/failedwrites"
	"tavolo/pkg/testkit/diskfaults"
	"tavolo/pkg/testkit/testpdf"
	"tavolo/pkg/testkit/testport"
	apiv1 "tavolo/proto/tavolo/api/v1"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	. "tavolo/tests/systemtest"
)

// checkedStore is a store, and an act that writes to it.
type checkedStore struct {
	service string
	path    string // a part of the paths whose writes fail
	name    string // what the check must say
	readyz  int
	write   func(*checkedSystem)
}

var folderStores = []checkedStore{
	{bus.People, "keys/keys.db", "keys", 503, (*checkedSystem).propose},
	{bus.People, "keys/accounts.db", "keys", 503, func(s *checkedSystem) {
		Call(s.operator, s.base, &apiv1.InviteRequest{Workspace: DSM, Initiative: Orari}, &apiv1.InvitationMade{})
	}},
	{bus.Views, "views/" + DSM, "views/" + DSM + ".db", 503, (*checkedSystem).propose},
	{bus.Ballots, "ballots/votes.db", "ballots", 200, (*checkedSystem).voteInSecret},
	{bus.Feeds, "feeds/feeds.db", "feeds", 200, func(s *checkedSystem) {
		s.post(apipath.FeedServiceCreateSubscription, "application/json", `{"label":"Associazione","scope":{}}`)
	}},
	{bus.Gateway, "files/", "files", 200, (*checkedSystem).upload},
	{bus.Gateway, "checkpoints/", "checkpoints", 200, func(s *checkedSystem) {
		s.propose()
		Get(s.operator, s.base+"/v1/workspaces/"+DSM+"/checkpoint")
	}},
	{bus.People, "releases.db", "releases.db", 503, func(s *checkedSystem) {
		s.post(publishedcounts.Path, "application/json", `{"tables":[{"name":"`+NewID()+`","columns":["people"],"counts":[7]}]}`)
	}},
}

// An embedded NATS server restarts all services after a failed write, so these need an outside one.
var streamStores = []checkedStore{
	{bus.Ledger, "/LOG_" + DSM + "/", "NATS (LOG_" + DSM + ")", 503, (*checkedSystem).propose},
	{bus.Ballots, "/BOX/", "NATS (BOX)", 200, (*checkedSystem).voteInSecret},
	{bus.Clerk, "/TIMERS/msgs/", "NATS (TIMERS)", 200, (*checkedSystem).voteInSecret},
}

func TestChecksNameEachFailingStoreAndRecover(t *testing.T) {
	t.Parallel()

	t.Run("one process", func(t *testing.T) {
		t.Parallel()

		s := &checkedSystem{t: t, lab: openLaboratory(t), disks: map[string]*diskfaults.Disk{}}
		s.begin(s.start("people,ledger,views,ballots,clerk,feeds,gateway", "--demo"))
		for _, store := range folderStores {
			s.failAndRecover(store, s.disks[store.service], func() {})
		}

		s.loseBackups()
		s.moveAwayAndBack(filepath.Join(s.data, datadir.LogFolder, "jetstream"), "eventlog/files-gone", "files of the record")
	})

	t.Run("separate services", func(t *testing.T) {
		t.Parallel()

		s := &checkedSystem{t: t, lab: openLaboratory(t), disks: map[string]*diskfaults.Disk{}}
		nats := &outsideNATS{lab: s.lab, config: t.TempDir(), store: t.TempDir(), address: testport.Address(t)}
		RunProgram(t, "nats-config", nats.config)
		nats.restart()
		t.Cleanup(nats.stop)

		flags := []string{"--nats", "nats://" + nats.address, "--nats-secrets", filepath.Join(nats.config, "secrets.yaml")}
		for _, services := range []string{"people,ballots", bus.Ledger, bus.Views, bus.Clerk, bus.Feeds} {
			s.start(services, append(flags, "--services", services)...)
			s.backupFlags = append(s.backupFlags, "--data-of", services+"="+s.data)
		}
		s.backupFlags = append(s.backupFlags, flags...)
		s.begin(s.start(bus.Gateway, append(flags, "--services", bus.Gateway, "--demo")...))

		for _, store := range folderStores {
			s.failAndRecover(store, s.disks[store.service], func() {})
		}
		s.loseBackups()
		for _, store := range streamStores {
			s.failAndRecover(store, nats.disk, nats.restart)
		}
		s.loseBallotStream(nats)
	})
}

type checkedSystem struct {
	*life
	t           *testing.T
	lab         *laboratory
	data        string                      // of the process that started last, which has the gateway
	disks       map[string]*diskfaults.Disk // by service
	backupFlags []string
}

func (s *checkedSystem) start(services string, flags ...string) (url string) {
	s.data = filepath.Join(s.t.TempDir(), "data")
	server, disk, err := s.lab.serve(s.data, true, flags...)
	if err != nil {
		s.t.Fatalf("start %s: %v", services, err)
	}
	s.t.Cleanup(server.kill)

	for service := range strings.SplitSeq(services, ",") {
		s.disks[service] = disk
	}
	return server.base
}

func (s *checkedSystem) begin(url string) {
	s.life = beginLife(s.disks[bus.Gateway], url, MustReadToken(s.t, s.data), 1)
	s.arrive(MinSecretVoters)
	if len(s.refusals) > 0 {
		s.t.Fatalf("open a meeting: refused %v", s.refusals)
	}
}

func (s *checkedSystem) failAndRecover(store checkedStore, disk *diskfaults.Disk, repair func()) {
	s.t.Logf("%s cannot write to %s", store.service, store.path)
	var refused atomic.Bool
	disk.Refuse(func(op diskfaults.Op) syscall.Errno {
		if op.Kind == diskfaults.Write && strings.Contains(op.Path, store.path) {
			refused.Store(true)
			return syscall.ENOSPC
		}
		return 0
	})

	// After a restart of NATS, the act can fail at a service that has not reconnected, before it reaches the store.
	Until(s.t, "the disk refuses a write to "+store.path, func() bool {
		if !refused.Load() {
			store.write(s)
			time.Sleep(PollPause)
		}
		return refused.Load()
	})

	service := "service " + store.service + " cannot save to "
	s.expectProblem("upkeep/write-failed", service, store.name+".")
	if body, status := Get(s.operator, s.base+"/readyz"); status != store.readyz || strings.Contains(body, DSM) {
		s.t.Errorf("%s: /readyz = %d, %s; want %d and no department", store.path, status, body, store.readyz)
	}

	disk.Refuse(func(diskfaults.Op) syscall.Errno { return 0 })
	repair()
	s.expectRecovery("upkeep/write-failed")
}

func (s *checkedSystem) loseBackups() {
	_, record, keys, _ := BackupFolders(s.t)
	RunProgram(s.t, append([]string{"backup", "--data", s.data, "--to", record, "--keys-to", keys}, s.backupFlags...)...)
	for _, dir := range []string{record, keys} {
		s.moveAwayAndBack(dir, "upkeep/backup-gone", dir)
	}
}

func (s *checkedSystem) loseBallotStream(nats *outsideNATS) {
	nats.stop()
	if err := os.RemoveAll(filepath.Join(nats.store, "jetstream", "BOX", "streams", "BOX")); err != nil {
		s.t.Fatal(err)
	}
	nats.restart()

	Until(s.t, "a vote meets the loss", func() bool {
		s.voteInSecret()
		return strings.Contains(scrape(s.t, s.base, s.data), failedwrites.CodeLostBallots)
	})
	s.expectProblem(failedwrites.CodeLostBallots, DSM)
	if body, status := Get(s.operator, s.base+"/readyz"); status != http.StatusOK || strings.Contains(body, DSM) {
		s.t.Errorf("/readyz = %d, %s; want 200 and no department", status, body)
	}
}

func (s *checkedSystem) moveAwayAndBack(dir, code, name string) {
	if err := os.Rename(dir, dir+"-away"); err != nil {
		s.t.Fatal(err)
	}
	s.expectProblem(code, name)

	if err := os.Rename(dir+"-away", dir); err != nil {
		s.t.Fatal(err)
	}
	s.expectRecovery(code)
}

func (s *checkedSystem) expectProblem(code string, texts ...string) {
	s.t.Helper()
	Until(s.t, fmt.Sprint("the metrics have ", code, ", and the doctor fails with ", texts), func() bool {
		if !strings.Contains(scrape(s.t, s.base, s.data), `code="`+code+`"}`) {
			return false
		}

		// The metrics do not name the store, so their code can come from another one.
		status, printed := RunCommand(s.t, "doctor", "--data", s.data)
		if status != 1 || slices.ContainsFunc(texts, func(text string) bool { return !strings.Contains(printed, text) }) {
			s.t.Logf("doctor = %d, %s", status, printed)
			return false
		}
		return true
	})
}

func (s *checkedSystem) expectRecovery(code string) {
	s.t.Helper()
	Until(s.t, "the checks recover from "+code, func() bool {
		metrics := scrape(s.t, s.base, s.data)
		_, status := Get(s.operator, s.base+"/readyz")
		return status == http.StatusOK && strings.Contains(metrics, "tavolo_recording 1") &&
			!strings.Contains(metrics, code) && !strings.Contains(metrics, `check="services"`)
	})
}

// scrape pauses first, to stay below the limit on requests.
func scrape(t *testing.T, url, data string) string {
	time.Sleep(PollPause / 2)
	token := strings.TrimSpace(string(ReadFile(t, filepath.Join(data, datadir.MetricsTokenFile))))
	metrics, _ := Get(&http.Client{Transport: Bearer(token)}, url+"/metrics")
	return metrics
}

func (s *checkedSystem) propose() {
	s.send(s.operator, &commandv1.ProposeItem{Workspace: DSM, Item: Orari + ":" + NewID(), Title: ClearText("Il cortile")})
}

func (s *checkedSystem) voteInSecret() {
	decision := s.session + ":" + NewID()
	open := &commandv1.OpenVoting{Workspace: DSM, Decision: decision, ClosesAt: timestamppb.New(time.Now().Add(time.Hour))}
	for _, voter := range s.people {
		open.Electors = append(open.Electors, BindingElector(voter.pseudonym))
	}

	charter := &eventv1.Charter{Rule: &eventv1.Rule{Method: eventv1.Method_METHOD_MAJORITY}, Boxed: true}
	for _, command := range []proto.Message{
		&commandv1.PoseDecision{Workspace: DSM, Decision: decision, Item: s.items[0], Question: ClearText("Si fa?")},
		&commandv1.WriteCharter{Workspace: DSM, Decision: decision, Charter: charter},
		open,
	} {
		s.send(s.operator, command)
	}
	s.castBallot(s.people[0], decision, eventv1.Choice_CHOICE_FOR, true)
}

func (s *checkedSystem) upload() {
	const part = "--x\r\nContent-Disposition: form-data; name=%s\r\n\r\n%s\r\n"
	form := fmt.Sprintf(part+part+part+"--x--\r\n",
		`"file"; filename="a.pdf"`, testpdf.New("Allegato", ""), `"command"`, NewID(), `"text"`, "Allegato")
	s.post("/v1/workspaces/"+DSM+"/sessions/"+s.session+"/documents", "multipart/form-data; boundary=x", form)
}

func (s *checkedSystem) post(path, contentType, body string) {
	response, data := MustSend(s.t, s.operator, http.MethodPost, s.base+path, body, "Origin", s.base, "Content-Type", contentType)
	if response.StatusCode < http.StatusInternalServerError {
		s.t.Fatalf("%s = %s, %s; want a failure of the server", path, response.Status, data)
	}
}

// outsideNATS is an unchanged nats-server, which keeps running after a failed write.
type outsideNATS struct {
	lab                    *laboratory
	config, store, address string
	cmd                    *exec.Cmd
	disk                   *diskfaults.Disk
}

func (n *outsideNATS) restart() {
	t := n.lab.t
	n.stop()

	host, port, _ := net.SplitHostPort(n.address)
	n.cmd = exec.Command(n.lab.watched, HelperProgram(t, "nats-server").Path,
		"-c", filepath.Join(n.config, "nats-server.conf"), "-sd", n.store, "-a", host, "-p", port)

	var err error
	if n.disk, err = diskfaults.Run(n.cmd, n.store); err != nil {
		t.Fatal(err)
	}
}

func (n *outsideNATS) stop() {
	if n.cmd != nil {
		_ = n.cmd.Process.Kill()
		_ = n.cmd.Wait()
	}
}
