package seedbedtest

import (
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"
	"time"
)

const exitBadInput = 4

// badInput is the message with which the command has refused its arguments, or a file.
type badInput string

func (b badInput) Error() string { return string(b) }

// command runs `seedbed`, with the test binary on its PATH.
type command struct {
	path        string
	environment []string
}

// newCommand links the test binary into the folder scratch.
func newCommand(given, scratch string) (command, error) {
	if given == "" {
		given = "seedbed"
	}
	path, err := exec.LookPath(given)
	if err != nil {
		return command{}, fmt.Errorf("there is no command %s. Install Seedbed with `pip install .` "+
			"in its clone, or add the clone's folder tools to the PATH, or name the executable "+
			"in SEEDBED_COMMAND", given)
	}
	binary, err := os.Executable()
	if err == nil {
		err = os.Symlink(binary, filepath.Join(scratch, binaryName))
	}
	// With -race, each checker would otherwise sleep for a second before it exits.
	environment := append(os.Environ(), "PATH="+scratch+":"+os.Getenv("PATH"),
		"GORACE=atexit_sleep_ms=0 "+os.Getenv("GORACE"))
	return command{path, environment}, err
}

// test runs `seedbed test`. It fails if the command has no result, whatever the outcome is.
func (c command) test(t *testing.T, arguments []string) (result, error) {
	t.Helper()
	var stdout, stderr strings.Builder
	process := exec.Command(c.path, append([]string{"test", "--json"}, arguments...)...)
	process.Env, process.Stdout, process.Stderr = c.environment, &stdout, &stderr
	if err := process.Start(); err != nil {
		return result{}, err
	}
	timedOut := waitUntilDeadline(t, process)
	complaint := strings.TrimSpace(stderr.String())
	var r result
	hasResult := json.Unmarshal([]byte(stdout.String()), &r) == nil && r.Outcome != ""
	const late = "the hunt did not end within the -timeout of go test"
	switch {
	case timedOut && !hasResult:
		return r, errors.New(late)
	case timedOut && r.Outcome == "interrupted":
		r.Message = late + ": " + r.Message
	case hasResult:
	case process.ProcessState.ExitCode() == exitBadInput:
		return r, badInput(complaint)
	default:
		return r, fmt.Errorf("`%s test` ended without a result (%v): %s%.500s",
			c.path, process.ProcessState, complaint, stdout.String())
	}
	for _, line := range strings.Split(complaint, "\n") {
		if prefix := "seedbed: warning: "; strings.HasPrefix(line, prefix) {
			r.Warnings = append(r.Warnings, line[len(prefix):])
		}
	}
	return r, nil
}

// waitUntilDeadline interrupts the process shortly before the test's timeout, so that Seedbed can
// still report what it has found. It reports whether it did.
func waitUntilDeadline(t *testing.T, process *exec.Cmd) bool {
	var timedOut atomic.Bool
	if deadline, hasDeadline := t.Deadline(); hasDeadline {
		left := time.Until(deadline)
		defer time.AfterFunc(left*85/100, func() {
			timedOut.Store(true)
			_ = process.Process.Signal(os.Interrupt) // it fails only if the process has ended
		}).Stop()
		defer time.AfterFunc(left*95/100, func() { _ = process.Process.Kill() }).Stop()
	}
	_ = process.Wait() // ProcessState has the exit code
	return timedOut.Load()
}
