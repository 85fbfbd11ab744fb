package clerk_test

import (
	"bufio"
	"context"
	"fmt"
	"log/slog"
	"os"
	"os/exec"

	"tavolo/pkg/bus"
	"tavolo/services/clerk"
)

// These functions run a clerk in a separate process, so that a test can kill it.

const (
	childURL      = "CLERK_TEST_URL"
	childPassword = "CLERK_TEST_PASSWORD"
)

func runChildClerk() {
	nc, err := bus.DialCluster(os.Getenv(childURL), bus.Clerk, os.Getenv(childPassword), "")
	if err == nil {
		_, err = clerk.Start(context.Background(), clerk.Options{Conn: nc, Logger: slog.New(slog.NewTextHandler(os.Stderr, nil))})
	}

	if err != nil {
		fmt.Println(err)
		os.Exit(1)
	}

	fmt.Println("ready")
	select {} // until the parent kills it
}

// startProcess starts a clerk in another process and returns when it is ready. kill sends SIGKILL, so the clerk cannot
// clean up.
func (env *testEnv) startProcess() (kill func()) {
	env.Helper()

	cmd := exec.Command(os.Args[0])
	cmd.Env = append(os.Environ(), childURL+"="+env.server.URL(), childPassword+"="+env.server.Password(bus.Clerk))
	cmd.Stderr = env.output

	out, err := cmd.StdoutPipe()
	if err != nil {
		env.Fatal(err)
	}

	if err := cmd.Start(); err != nil {
		env.Fatal(err)
	}

	kill = func() {
		_ = cmd.Process.Kill()
		_ = cmd.Wait()
	}
	env.Cleanup(kill)

	if line, err := bufio.NewReader(out).ReadString('\n'); line != "ready\n" {
		env.Fatalf("the child process printed %q, %v; want ready\n%s", line, err, env.output)
	}

	return kill
}
