package node

import (
	"context"
	"strings"
	"time"

	"github.com/nats-io/nats.go"

	"tavolo/cmd/tavolo/datadir"
	"tavolo/cmd/tavolo/monitor"
	"tavolo/pkg/bus"
	"tavolo/pkg/storage/failedwrites"
)

const (
	// freeSpaceInterval is how often a node checks whether it has recorded today's free disk space.
	freeSpaceInterval = time.Hour
	// replicaCheckInterval is how often a node checks how many replicas of the event log the cluster has.
	replicaCheckInterval = time.Minute
	// alertInterval is how often a node checks for problems to report to the operator by e-mail.
	alertInterval = 10 * time.Minute
)

// storesByService lists what each service writes in its data folder. The views report on their tables themselves.
var storesByService = map[string][]string{
	bus.People:  {datadir.KeysFolder, datadir.ReleasesPart},
	bus.Views:   {datadir.FiguresFolder},
	bus.Ballots: {datadir.BallotsFolder, datadir.AnswersFolder},
	bus.Feeds:   {"feeds"},
	bus.Gateway: {datadir.FilesFolder, datadir.CheckpointsFolder},
}

func (n *Node) watchWrites(service string, nc *nats.Conn) {
	var paths []string
	for _, store := range storesByService[service] {
		paths = append(paths, n.options.path(store))
	}
	n.stopOnClose(failedwrites.Watch(nc, service, paths...))
}

func (n *Node) startMonitor() {
	o := n.options
	n.monitor = &monitor.Monitor{
		Dir: o.Dir, OtherDirs: o.OtherDirs, Disk: n.disk, People: n.people, Mail: o.Mail, Logger: o.Logger,
		CertificateExpiry: monitor.CertificateExpiry(o.TLSCert),
	}

	if n.disk != nil && !o.Temporary {
		n.runPeriodically(freeSpaceInterval, n.monitor.RecordFreeSpace)
	}
	if !o.embedsNATS() {
		n.monitor.Cluster, _ = n.Dial(bus.Operator) // on error, the status page omits the cluster
		n.runPeriodically(replicaCheckInterval, func() { n.monitor.CheckReplicas(n.connect) })
	}
	if servers := strings.Split(o.NATS, ","); n.monitor.Cluster != nil && len(servers) > 1 {
		for _, server := range servers {
			n.runInBackground(func(ctx context.Context) { n.keepDetour(ctx, server) })
		}
	}
}

// keepDetour gives the monitor a connection to one server, until ctx ends.
func (n *Node) keepDetour(ctx context.Context, server string) {
	o := n.options
	nc, err := bus.DialServer(server, bus.Operator, o.Secrets[bus.Operator], o.Secrets[bus.CA])
	if err != nil {
		o.Logger.Warn("serve: failed to connect to a NATS server; /livez?majority may miss a cut", "error", err)
		return
	}
	defer nc.Close()

	n.monitor.AddDetour(nc)
	<-ctx.Done()
}

// StartAlerts keeps the slow checks up to date, and e-mails the problems of the status page to the operator. The first
// probe waits for one interval, because the proxy and the mail server may start after Tavolo. In a cluster the first
// e-mail waits too, because the other machines may.
func (n *Node) StartAlerts() {
	if n.Gateway == nil {
		return
	}

	o := n.options
	alert := func(ctx context.Context) {
		if o.AlertTo != "" {
			n.monitor.SendAlerts(ctx, n.Gateway.Health(ctx), o.AlertTo, o.PublicURL)
		}
	}

	n.runInBackground(func(ctx context.Context) {
		if o.embedsNATS() {
			alert(ctx)
		}
		for pause(ctx, alertInterval) == nil {
			n.monitor.ProbeIfDue(ctx)
			alert(ctx)
		}
	})
}
