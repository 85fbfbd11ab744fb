package natsserver

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/nats-io/nats-server/v2/server"

	"tavolo/pkg/bus"
	"tavolo/pkg/domain/decider"
	"tavolo/pkg/storage/filelock"
	"tavolo/pkg/storage/natsfiles"
)

// Run runs a NATS server from a configuration file until ctx ends, as the program nats-server would. It stores
// the streams in storeDir and logs to standard error. Its errors have the same codes as those of Start.
//
// After a failed disk write, nats-server stops the affected replica for good and lives on. Run then ends with an
// error, so that the service manager restarts it and the replica catches up.
func Run(ctx context.Context, configFile, storeDir string) error {
	opts, err := readServerOptions(configFile)
	if err != nil {
		return err
	}
	opts.StoreDir = storeDir

	const allowInMemoryFS = false
	lock, err := natsfiles.Lock(storeDir, allowInMemoryFS)
	if err != nil {
		return err
	}
	defer filelock.Release(lock)

	natsServer, err := server.NewServer(opts)
	if err != nil {
		return fmt.Errorf("%w: create NATS server: %w", decider.Refuse("bus/not-started"), err)
	}
	natsServer.ConfigureLogger()
	writeErrors := make(chan error, 1)
	natsServer.SetLoggerV2(writeErrorWatcher{natsServer.Logger(), writeErrors}, opts.Debug, opts.Trace, opts.TraceVerbose)
	natsServer.Start()

	stopped := make(chan struct{})
	go func() {
		natsServer.WaitForShutdown()
		close(stopped)
	}()

	select {
	case <-stopped:
		return nil
	case <-ctx.Done():
		natsServer.Shutdown()
		return nil
	case err = <-writeErrors:
	}

	go natsServer.Shutdown()
	select {
	case <-stopped:
	case <-time.After(brokenShutdownTimeout):
	}
	return fmt.Errorf("bus: the NATS server failed to write to its disk, and must be restarted: %w", err)
}

// readServerOptions lets a server outside a cluster listen on the loopback address, unless the file names a host. NATS
// would listen on every address, although the file of bus.WriteConfig has no TLS.
func readServerOptions(configFile string) (*server.Options, error) {
	opts, err := server.ProcessConfigFile(configFile)
	if err != nil {
		return nil, fmt.Errorf("bus: read configuration: %w", err)
	}

	opts.NoSigs = true // the program handles signals itself
	opts.Logtime = true
	addNewGrants(opts.Users)
	if isCluster := opts.Cluster.Port != 0; opts.Host == "" && !isCluster {
		opts.Host = "127.0.0.1"
	}
	return opts, nil
}

// brokenShutdownTimeout limits a shutdown that may hang on the broken disk.
const brokenShutdownTimeout = 2 * time.Second

// addNewGrants gives each service the subjects that this version grants it. The configuration of a cluster is written
// once, and would otherwise refuse the requests that an upgrade adds. Earlier subjects stay, for machines that are not
// upgraded yet.
func addNewGrants(users []*server.User) {
	extend := func(permission *server.SubjectPermission, subjects []string) {
		if permission != nil && len(permission.Allow) > 0 {
			permission.Allow = slices.Compact(slices.Sorted(slices.Values(slices.Concat(permission.Allow, subjects))))
		}
	}

	for _, user := range users {
		if grant, isService := bus.GrantOf(user.Username); isService && user.Permissions != nil {
			extend(user.Permissions.Publish, grant.Publish)
			extend(user.Permissions.Subscribe, grant.Subscribe)
		}
	}
}

// writeErrorWatcher passes the server's log on, and reports the first line about a failed disk write.
type writeErrorWatcher struct {
	server.Logger
	writeErrors chan<- error
}

func (w writeErrorWatcher) Warnf(format string, args ...any) {
	w.Logger.Warnf(format, args...)
	reportWriteError(w.writeErrors, fmt.Sprintf(format, args...))
}

func (w writeErrorWatcher) Errorf(format string, args ...any) {
	w.Logger.Errorf(format, args...)
	reportWriteError(w.writeErrors, fmt.Sprintf(format, args...))
}
