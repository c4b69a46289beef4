package seedbedtest

// Roles and checkers that are functions. Their command runs the test binary again, under a name
// that is the same for each build and each checkout.

import (
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"runtime"
	"strings"
	"testing"
	"time"

	"seedbed"
	"seedbed/internal/watch"
)

const (
	binaryName  = "seedbed.test"
	programFlag = "seedbed.program"
)

var (
	program  = flag.String(programFlag, "", "set by Seedbed: the role or checker of this process")
	messages = os.Stdout // carries the messages, while os.Stdout is redirected
)

func init() {
	if InProgram() {
		os.Stdout = os.Stderr
	}
}

// InProgram reports whether Seedbed has started this process to run a Func. TestMain can call it.
func InProgram() bool {
	return len(os.Args) > 1 && strings.HasPrefix(os.Args[1], "-"+programFlag+"=")
}

func checkerName(index int) string { return fmt.Sprintf("checker.%d", index) }

// runProgram does not return.
func runProgram(t *testing.T, scenario Scenario) {
	defer explainPanic()
	watcher := newTestWatcher(t)
	if found := watcher.poll(); found != nil {
		fmt.Fprintln(os.Stderr, "the test failed before Hunt:", found.place, found.message)
		os.Exit(1)
	}
	os.Stdout = messages
	for _, role := range scenario.Roles {
		if role.Func != nil && role.Name == *program {
			runRole(role.Func, watcher)
		}
	}
	for i, checker := range scenario.Checkers {
		if checker.Func != nil && checkerName(i) == *program {
			seedbed.RunChecker(func(run *seedbed.Run) { check(run, checker.Func, watcher) })
			os.Exit(0)
		}
	}
	fmt.Fprintf(os.Stderr, "the test's scenario has no Func for %s in this process\n", *program)
	os.Exit(1)
}

// runRole does not return. After t.Fatal the node goes on, so that it can report the failure.
func runRole(function func(node *seedbed.Node), watcher *testWatcher) {
	node := seedbed.NewNode()
	watch.Node(node, watcher.pollAssertion)
	os.Stdout = os.Stderr
	watcher.call(func() { function(node) })
	node.Ready()
	for {
		watcher.call(node.RunWhenReady)
	}
}

func check(run *seedbed.Run, function func(run *seedbed.Run), watcher *testWatcher) {
	goroutines := runtime.NumGoroutine()
	watcher.call(func() { function(run) })
	// The checker may have left goroutines behind. Some never end, so the wait has a limit.
	for i := 0; i < 100 && runtime.NumGoroutine() > goroutines; i++ {
		time.Sleep(time.Millisecond)
	}
	if found := watcher.poll(); found != nil {
		run.Report(failureCheck, strings.TrimPrefix(found.place+": "+found.message, ": "))
	}
}

// explainPanic exits with the panic and its innermost frames. A report quotes only six lines of
// stderr, and Go's own trace would fill those with frames of the package testing.
func explainPanic() {
	cause := recover()
	if cause == nil {
		return
	}
	fmt.Fprintln(os.Stderr, "panic:", cause)
	counters := make([]uintptr, 32)
	frames := runtime.CallersFrames(counters[:runtime.Callers(2, counters)])
	for shown, more := 0, true; more && shown < 3; {
		var frame runtime.Frame
		if frame, more = frames.Next(); !strings.HasPrefix(frame.Function, "runtime.") {
			fmt.Fprintf(os.Stderr, "at %s:%d\n", filepath.Base(frame.File), frame.Line)
			shown++
		}
	}
	os.Exit(2)
}

// commandLine is command, or else the line that runs the Func with that name.
func commandLine(command, name, testName string) string {
	if command != "" {
		return command
	}
	// In the command of a real server, braces are placeholders.
	withoutBraces := strings.NewReplacer(`\\`, `\\`, `\{`, `\x7b`, `\}`, `\x7d`)
	pattern := withoutBraces.Replace(testPattern(testName))
	return fmt.Sprintf("%s %s -test.run=%s", binaryName,
		shellWord("-"+programFlag+"="+name), shellWord(pattern))
}

// testPattern is the argument of -run that selects only this test or subtest.
func testPattern(testName string) string {
	return "^" + strings.ReplaceAll(regexp.QuoteMeta(testName), "/", "$/^") + "$"
}

var plainWord = regexp.MustCompile(`^[\w./=-]+$`)

// shellWord quotes a word for a shell, and for a command of Seedbed.
func shellWord(word string) string {
	if plainWord.MatchString(word) {
		return word
	}
	return "'" + strings.ReplaceAll(word, "'", `'"'"'`) + "'"
}
