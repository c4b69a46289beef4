// Package seedbedtest runs a scenario under Seedbed from a Go test.
//
//	func TestBank(t *testing.T) {
//		seedbedtest.Hunt(t, seedbedtest.Scenario{Roles: []seedbedtest.Role{
//			{Name: "bank", Func: serve},
//			{Name: "customer", Func: customer, Count: 2, Client: true},
//		}})
//	}
//
// Each flag has an environment variable: SEEDBED_SHRINK_TIME for -seedbed.shrink-time, and so on.
// Use the variables with `go test ./...`, since a package without this import refuses the flags.
package seedbedtest

import (
	"crypto/sha256"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"sync"
	"testing"
)

var huntingTests sync.Map // the tests that have called Hunt

// Hunt replays the reproducers in testdata/seedbed/TEST, and then runs the scenario with many
// seeds. If a seed fails, Hunt keeps a shrunk reproducer there and calls t.Fatal with the report.
//
// A role or checker with a Func runs in a new process of the test binary, which runs this test up
// to its call of Hunt. Use InProgram to skip what only the test itself needs, and a subtest for
// each further Hunt. If a Func calls t.Error, t.Fatal, t.Fail or t.Skip, its run fails.
func Hunt(t *testing.T, scenario Scenario) {
	t.Helper()
	if InProgram() {
		runProgram(t, scenario)
	}
	if err := hunt(t, scenario); err != nil {
		t.Fatal(err)
	}
}

func hunt(t *testing.T, scenario Scenario) error {
	t.Helper()
	if _, again := huntingTests.LoadOrStore(t, true); again {
		return errors.New("a test can call Hunt only once: give each call a subtest with t.Run")
	}
	t.Cleanup(func() { huntingTests.Delete(t) })
	if err := scenario.validate(); err != nil {
		return err
	}
	options, err := readOptions(scenario)
	if err != nil {
		return err
	}
	folder, err := os.Getwd()
	if err != nil {
		return err
	}
	preventCaching(folder)
	// Not t.TempDir: its path has the test's name, which may not be valid in PATH.
	scratch, err := os.MkdirTemp("", "seedbedtest")
	if err != nil {
		return err
	}
	defer os.RemoveAll(scratch)
	command, err := newCommand(options.command, scratch)
	if err != nil {
		return err
	}
	text, err := scenario.file(t.Name(), folder)
	if err != nil {
		return err
	}
	file := filepath.Join(scratch, "scenario.json")
	if err := os.WriteFile(file, []byte(text), 0o666); err != nil {
		return err
	}
	t.Logf("running the seeds %d..%d", options.seeds.first, options.seeds.last)
	arguments := []string{file, "--generated=" + t.Name(), "--reproducers=" + keptFolder(t.Name())}
	arguments = append(append(arguments, options.arguments()...), scenario.arguments()...)
	result, err := command.test(t, arguments)
	if refusal := badInput(""); errors.As(err, &refusal) {
		return invalidScenario(refusal, text, scratch)
	} else if err != nil {
		return err
	}
	return result.judge(t, scenario)
}

func invalidScenario(refusal badInput, text, scratch string) error {
	var listing strings.Builder
	for i, line := range strings.Split(strings.TrimSpace(text), "\n") {
		fmt.Fprintf(&listing, "\n%4d  %s", i+1, line)
	}
	temporaryFolder := regexp.MustCompile(`\S*` + regexp.QuoteMeta(filepath.Base(scratch)) + `/`)
	return fmt.Errorf("the scenario is invalid\n%s\n\nThe argument of Hunt gives this scenario:%s",
		temporaryFolder.ReplaceAllString(string(refusal), ""), &listing)
}

// keptFolder is different for different tests.
func keptFolder(testName string) string {
	name := fmt.Sprintf("%.80s", regexp.MustCompile(`\W+`).ReplaceAllString(testName, "_"))
	if name != testName {
		sum := sha256.Sum256([]byte(testName))
		name = fmt.Sprintf("%s-%x", name, sum[:3])
	}
	return filepath.Join("testdata", "seedbed", name)
}

// preventCaching keeps `go test` from reusing this result. Its cache sees only the files that the
// test process opens below the module's root, and so neither Seedbed nor the programs of roles. A
// path that begins in the module and leads to the threads of the reading process differs each time.
func preventCaching(folder string) {
	resolved, _ := filepath.EvalSymlinks(folder)
	toRoot := strings.Repeat("/..", strings.Count(resolved, "/"))
	if threads, err := os.Open(folder + toRoot + "/proc/self/task"); err == nil {
		threads.Close()
	}
}
