package main

import (
	"context"
	"crypto/tls"
	"errors"
	"log/slog"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"time"

	"github.com/nats-io/nats.go"

	"tavolo/pkg/bus"
	"tavolo/pkg/datadir"
	"tavolo/pkg/decider"
	"tavolo/pkg/standby"
	peoplev1 "tavolo/proto/tavolo/people/v1"
	"tavolo/services/views"
)

// The services that run once can have a standby on a second machine (package standby). Both machines start with the
// same options. The one with the lease runs the services; the other stores copies and reads the log.
//
// A machine that loses the lease replaces its process by a new one, as if it had crashed: no service, cache or open file
// of the former leader can survive that.

// standbyOptions are the options of serve for two machines.
type standbyOptions struct {
	Peer     string `name:"standby" help:"Address of the other machine, whose standby takes over when this one fails, such as 10.0.0.2:8430 (docs/operations.md, Several machines)." placeholder:"HOST:PORT"`
	Listen   string `name:"standby-listen" help:"Address of this machine for the other one." default:"0.0.0.0:8430" placeholder:"HOST:PORT"`
	Key      string `name:"standby-key" help:"File standby.pem of tavolo nats-config, the same on both machines." type:"path"`
	TakeOver bool   `name:"standby-take-over" help:"Take over once although the other machine has changes that this one lacks: they are lost."`
}

// standbyRetry is the pause before a machine without a connection to NATS tries again.
const standbyRetry = 500 * time.Millisecond

// leadership is what a node needs when its machine leads.
type leadership struct {
	lease  *standby.Lease
	leader *standby.Leader
	views  *views.Views // nil: not in this process
	conn   *nats.Conn   // on which they will answer
	dialed map[string]*nats.Conn
}

// connect returns a connection that was made while this machine stood by: after a takeover each handshake counts.
func (l *leadership) connect(p nodeOptions) func(service string) (*nats.Conn, error) {
	return func(service string) (*nats.Conn, error) {
		if nc := l.dialed[service]; nc != nil {
			delete(l.dialed, service)
			return nc, nil
		}
		return p.dial(service)
	}
}

// takenOver reports whether the services ran on the other machine until now, and this one has a complete copy.
func (p nodeOptions) takenOver() bool { return p.leadership != nil && p.leadership.lease.Inherited() }

// awaitStreams waits for the elections that the services which have not started yet depend on.
func (l *leadership) awaitStreams(ctx context.Context, logger *slog.Logger) {
	if l.lease.Inherited() {
		logger.Info("serve: voting goes on; deadlines and feeds follow when every department's log has a leader")
	}
	standby.AwaitStreams(ctx, l.dialed[bus.Reader], map[string]*nats.Conn{
		"BOX": l.dialed[bus.Box], "TIMERS": l.dialed[bus.Clerk],
	})
}

func (o standbyOptions) check(p nodeOptions) error {
	if o.Peer == "" {
		return nil
	}
	if p.NATS == "" || slices.Contains(p.Services, bus.Gateway) || slices.Contains(p.Services, bus.Ledger) {
		return refuse("tavolo: --standby is for the services that run once. Add --services people,ballots,views,clerk,feeds; gateway and ledger run on every machine in a process of their own.")
	}
	if p.Secrets[bus.Standby] == "" {
		return refuse("tavolo: the file of --nats-secrets has no line standby. `tavolo nats-config` makes one that has it.")
	}
	if o.Key == "" {
		return refuse("tavolo: --standby needs --standby-key FILE, the file standby.pem that `tavolo nats-config` makes.")
	}

	return nil
}

// serveWithStandby runs the services when this machine leads, and stores copies until then.
func (c *serveCmd) serveWithStandby(ctx context.Context, t *terminal, p nodeOptions) error {
	config, err := standby.ReadKey(c.Standby.Key)
	if err != nil {
		return err
	}

	led, err := c.Standby.acquire(ctx, t, p, config)
	if err != nil {
		if ctx.Err() != nil {
			return nil
		}
		return err
	}

	p.leadership = led
	h, err := startNode(ctx, p)
	switch {
	case err == nil:
	case isPermanent(err) || ctx.Err() != nil:
		return err
	default: // JetStream may be electing a leader
		p.Logger.Warn("serve: the services did not start; trying again", "error", err)
		time.Sleep(standbyRetry)
		return restart()
	}

	running, stop := context.WithCancel(context.Background())
	defer stop()

	go led.leader.Run(running)
	p.Logger.Info("serve: this machine runs the services that run once")
	_, _ = say(t.out, "Tavolo is ready: %s.\n", strings.Join(p.Services, ", "))

	select {
	case <-led.lease.Lost():
		p.Logger.Warn("serve: another machine leads; this one is its standby from now on")
		return restart()
	case <-ctx.Done():
	}

	err = h.close()
	release, cancel := context.WithTimeout(context.Background(), 5*time.Second)
	defer cancel()

	return errors.Join(err, led.lease.Release(release))
}

// isPermanent reports whether a start was refused because of the data folder, so that another attempt cannot succeed.
func isPermanent(err error) bool {
	area, _, _ := strings.Cut(decider.CodeOf(err), "/")
	return slices.Contains([]string{"folder", "people", "feeds", "sqlite", "vault"}, area)
}

// acquire stores copies and reads the log until this machine leads.
func (o standbyOptions) acquire(
	ctx context.Context, t *terminal, p nodeOptions, config *tls.Config,
) (*leadership, error) {
	h := &node{dir: p.Dir, logger: p.Logger}
	if err := os.MkdirAll(p.Dir, 0o700); err != nil {
		return nil, err
	}
	if err := datadir.CheckPermissions(p.Dir, p.Accept); err != nil {
		return nil, err
	}
	if err := h.lock(); err != nil {
		return nil, err
	}
	defer h.close() // only the lock, which the services take next

	id, created, err := standby.ID(p.Dir)
	if err != nil {
		return nil, err
	}

	follower := standby.NewFollower(p.Dir, id, o.Listen, config, p.Logger)
	start := func() {
		if err := follower.Start(); err != nil {
			p.Logger.Error("serve: the standby cannot receive copies", "error", err)
		}
	}
	defer follower.Stop()

	led := &leadership{dialed: map[string]*nats.Conn{}}
	nc, err := connectPatiently(ctx, p, bus.Standby)
	if err != nil {
		return nil, err
	}

	for _, service := range append(slices.Clone(p.Services), bus.Reader, bus.Box) {
		if p.Secrets[service] == "" {
			continue
		}
		if led.dialed[service], err = connectPatiently(ctx, p, service); err != nil {
			return nil, err
		}
	}

	if slices.Contains(p.Services, bus.Views) {
		if led.conn, led.views, err = followPatiently(ctx, p); err != nil {
			return nil, err
		}
	}

	led.lease, err = standby.Candidate{
		Conn: nc, ID: id, Replicas: p.replicas(), TakeOver: o.TakeOver, Logger: p.Logger,
		Begin: func(led bool) error {
			_, err := os.Stat(filepath.Join(p.Dir, datadir.KeysPart))
			if led && created && err == nil && !o.TakeOver { // a copy would replace the accounts of this machine
				return decider.Refuse("standby/own-accounts", "folder", p.Dir)
			}

			if err := standby.SaveID(p.Dir, id); err != nil {
				return err
			}

			created = false
			start()

			if led {
				_, _ = say(t.out, "Tavolo stands by for %s.\n", o.Peer)
			}

			return nil
		},
		Prepare: follower.Stop, Resume: start, Silent: follower.Silent,
	}.Acquire(ctx)
	if err != nil {
		return nil, err
	}

	led.leader = standby.NewLeader(led.lease, p.Dir, o.Peer, config, p.Logger)
	return led, nil
}

// connectPatiently connects to NATS as soon as one of its servers responds.
func connectPatiently(ctx context.Context, p nodeOptions, service string) (*nats.Conn, error) {
	for reported := false; ; reported = true {
		nc, err := p.dial(service)
		if err == nil || decider.CodeOf(err) != "" {
			return nc, err
		}

		if !reported {
			p.Logger.Warn("serve: no NATS server responds; trying again", "error", err)
		}

		select {
		case <-ctx.Done():
			return nil, ctx.Err()
		case <-time.After(standbyRetry):
		}
	}
}

// followPatiently starts the views of the standby as soon as the log can be read.
func followPatiently(ctx context.Context, p nodeOptions) (*nats.Conn, *views.Views, error) {
	conn, err := connectPatiently(ctx, p, bus.Views)
	if err != nil {
		return nil, nil, err
	}

	reader, err := connectPatiently(ctx, p, bus.Reader)
	if err != nil {
		return nil, nil, err
	}

	for {
		v, err := views.Follow(ctx, p.viewsOptions(conn, reader))
		if err == nil || ctx.Err() != nil {
			return conn, v, err
		}
		p.Logger.Warn("serve: the log cannot be read; trying again", "error", err)
		time.Sleep(standbyRetry)
	}
}

// serveStandbyState responds to the gateway, which shows on /status whether the standby is complete.
func serveStandbyState(nc *nats.Conn, leader *standby.Leader) (stop func(), err error) {
	return bus.Serve(nc, bus.People, "1.0.0", map[string]bus.Handler{
		"people.standby": bus.Typed(func(context.Context, *peoplev1.StandbyRequest) (*peoplev1.StandbyResponse, error) {
			return &peoplev1.StandbyResponse{Complete: leader.Complete()}, nil
		}, decider.Refuse("people/request-unreadable")),
	})
}

// restart replaces this process by a new one with the same options, except that it takes nothing over by force.
func restart() error {
	program, err := os.Executable()
	if err != nil {
		return err
	}

	const option, variable = "--standby-take-over", "TAVOLO_STANDBY_TAKE_OVER="
	args := slices.DeleteFunc(slices.Clone(os.Args), func(a string) bool { return strings.HasPrefix(a, option) })
	env := slices.DeleteFunc(os.Environ(), func(v string) bool { return strings.HasPrefix(v, variable) })

	return syscall.Exec(program, args, env)
}
