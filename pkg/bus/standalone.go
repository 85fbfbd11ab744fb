package bus

import (
	"context"
	"fmt"

	"github.com/nats-io/nats-server/v2/server"

	"tavolo/internal/filelock"
	"tavolo/pkg/decider"
	"tavolo/pkg/natsfiles"
)

// RunServer runs a NATS server from a configuration file until ctx ends, as the program nats-server would. It stores
// the streams in storeDir and logs to standard error. Its errors have the same codes as those of Start.
func RunServer(ctx context.Context, configFile, storeDir string) error {
	opts, err := server.ProcessConfigFile(configFile)
	if err != nil {
		return fmt.Errorf("bus: read configuration: %w", err)
	}
	opts.StoreDir = storeDir
	opts.NoSigs = true // the program handles signals itself
	opts.Logtime = true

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
	natsServer.Start()

	stop := context.AfterFunc(ctx, natsServer.Shutdown)
	defer stop()
	natsServer.WaitForShutdown()
	return nil
}
