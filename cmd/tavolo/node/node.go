// Package node starts services in this process and connects them to each other. The services communicate over package
// bus in every mode, whether they share a process or not.
package node

import (
	"cmp"
	"context"
	"errors"
	"os"
	"slices"
	"sync"
	"time"

	"github.com/nats-io/nats.go"

	"tavolo/cmd/tavolo/datadir"
	"tavolo/cmd/tavolo/monitor"
	"tavolo/pkg/bus"
	"tavolo/pkg/bus/natsserver"
	"tavolo/pkg/eventlog/logproof"
	"tavolo/pkg/storage/filelock"
	"tavolo/services/gateway"
	"tavolo/services/people"
)

// Node holds the services that run in this process.
type Node struct {
	Server  *natsserver.Server // the embedded NATS server; nil with an external one
	Gateway *gateway.Gateway   // nil if the gateway does not run in this process

	options Options
	// connect opens a connection to the embedded or external NATS server as the given user.
	connect func(user string) (*nats.Conn, error)
	// issuerSeed is the NKey seed that signs the NATS credentials of feed readers. If it is empty, they cannot connect.
	issuerSeed string
	conns      []*nats.Conn
	cleanups   []func() error // Close calls them in reverse order
	lock       *os.File       // holds the lock on the data folder

	// manifest lists what the data folder contained at the end of the last run. It is nil if that run wrote none.
	manifest *datadir.Manifest
	logFiles *logFiles
	// contents holds the Merkle trees and last commits that the start-up scan of the event log found.
	contents datadir.Contents
	// lostCommits is true if that scan found a loss.
	lostCommits bool
	monitor     *monitor.Monitor   // nil if the gateway does not run in this process
	signer      *logproof.Signer   // nil if this node signs no checkpoints
	disk        *datadir.DiskSpace // nil if this node does not watch the disk
	people      *people.Service    // nil if the people service does not run in this process
}

// Start starts the services in the order of their dependencies.
func Start(ctx context.Context, options Options) (*Node, error) {
	options.CheckpointInterval = cmp.Or(options.CheckpointInterval, datadir.CheckpointInterval)
	n := &Node{options: options}

	err := n.openFolder(ctx)
	if err == nil {
		err = n.openBus()
	}
	if err == nil {
		err = n.startServices(ctx)
	}
	if err != nil {
		err = errors.Join(err, n.Close())
		if _, isUnfinished := errors.AsType[unfinishedErasureError](err); isUnfinished {
			return Start(ctx, options)
		}
		return nil, err
	}

	options.saveHome()
	options.saveVersion()
	if options.SaveLastRun {
		options.saveLastRun() // save now, so that a quick restart does not ask to confirm the date again
		n.runInBackground(options.saveLastRunRegularly)
	}
	if n.disk != nil {
		n.runInBackground(n.disk.Watch)
		n.runPeriodically(logFilesInterval, n.logFiles.look)
	}
	if options.runs(bus.Gateway) {
		releaseMemoryAfterStart()
	}

	return n, nil
}

// With starts a node, calls use with a NATS connection that has the operator's permissions, and closes the node.
func With(ctx context.Context, options Options, use func(*nats.Conn) error) error {
	n, err := Start(ctx, options)
	if err != nil {
		return err
	}

	nc, err := n.Dial(bus.Operator)
	if err == nil {
		err = use(nc)
	}

	return errors.Join(err, n.Close())
}

// openBus starts the embedded NATS server, unless an external one is configured. In both cases it sets n.connect and
// n.issuerSeed. That seed is the private key that signs NATS credentials for outside programs that read public feeds.
func (n *Node) openBus() (err error) {
	o := n.options
	if !o.embedsNATS() {
		n.connect, n.issuerSeed = o.dialExternal, o.Secrets[bus.Issuer]
		return nil
	}

	n.Server, err = natsserver.Start(natsserver.Options{
		StoreDir: o.path(datadir.LogFolder), Temporary: o.Temporary || o.AllowRAMDisk,
		Readers: o.FeedsNATS, ReadersCert: o.TLSCert, ReadersKey: o.TLSKey,
	})
	if err != nil {
		return err
	}

	n.stopOnClose(n.Server.Shutdown)
	n.connect, n.issuerSeed = n.Server.Connect, n.Server.Password(bus.Issuer)
	return nil
}

// Dial connects to NATS as the given user.
func (n *Node) Dial(user string) (*nats.Conn, error) {
	nc, err := n.connect(user)
	if err != nil {
		return nil, err
	}
	n.conns = append(n.conns, nc)
	return nc, nil
}

// Dir returns the data folder.
func (n *Node) Dir() string { return n.options.Dir }

// Workspaces returns the ids of the workspaces in the event log.
func (n *Node) Workspaces(ctx context.Context) ([]string, error) {
	log, err := n.openLog(bus.Operator)
	if err != nil {
		return nil, err
	}
	return log.Workspaces(ctx)
}

// runPeriodically calls task now, then after each interval, and once more when the node closes.
func (n *Node) runPeriodically(interval time.Duration, task func()) {
	task()

	n.runInBackground(func(ctx context.Context) {
		for pause(ctx, interval) == nil {
			task()
		}
		task()
	})
}

func (n *Node) runInBackground(task func(context.Context)) {
	ctx, cancel := context.WithCancel(context.Background())
	var running sync.WaitGroup
	running.Go(func() { task(ctx) })

	n.stopOnClose(func() {
		cancel()
		running.Wait()
	})
}

func (n *Node) onClose(cleanup func() error) { n.cleanups = append(n.cleanups, cleanup) }

func (n *Node) stopOnClose(stop func()) { n.onClose(func() error { stop(); return nil }) }

// Close stops the services in reverse order, so that each stops before the services that it calls. Then it closes
// their connections, and releases the data folder.
func (n *Node) Close() (err error) {
	for _, cleanup := range slices.Backward(n.cleanups) {
		err = errors.Join(err, cleanup())
	}
	n.cleanups = nil

	for _, nc := range n.conns {
		nc.Close()
	}
	n.conns = nil

	if n.lock != nil {
		err = errors.Join(err, filelock.Release(n.lock))
		n.lock = nil
	}

	return err
}
