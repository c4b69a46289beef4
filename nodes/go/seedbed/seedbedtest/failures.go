package seedbedtest

// What a Func reports through the *testing.T of its own process: Error, Fatal, Fail and Skip.

import (
	"reflect"
	"regexp"
	"runtime"
	"strings"
	"sync"
	"testing"
)

// The name of the check that such a report breaks.
const failureCheck = "testing.T"

// testWatcher observes a test and its parents, since a Func may have captured any of them.
type testWatcher struct {
	t        *testing.T
	mutex    sync.Mutex
	logged   map[string]int // by test: the number of bytes of its log that poll has seen
	exited   bool           // the goroutine of a Func has called runtime.Goexit
	reported bool
}

// failure is what a Func has logged before it failed.
type failure struct{ message, place string }

var logEntry = regexp.MustCompile(`(?m)^ *(\S+\.go:\d+): `)

func newTestWatcher(t *testing.T) *testWatcher {
	return &testWatcher{t: t, logged: map[string]int{}}
}

// call runs function in a goroutine of its own, which Fatal and Skip may end. It reports whether
// function has returned.
func (w *testWatcher) call(function func()) bool {
	result := make(chan bool)
	go func() {
		returned := false
		defer func() { result <- returned }()
		defer explainPanic()
		function()
		returned = true
	}()
	returned := <-result
	w.mutex.Lock()
	defer w.mutex.Unlock()
	w.exited = w.exited || !returned
	return returned
}

// poll returns the first failure of the process, once, and otherwise nil.
func (w *testWatcher) poll() *failure {
	runtime.Gosched() // a goroutine that has just been started may be about to fail
	w.mutex.Lock()
	defer w.mutex.Unlock()
	failed, skipped, log := w.readTests()
	if w.reported || !(failed || skipped || w.exited) {
		return nil
	}
	w.reported = true
	found := &failure{message: strings.Join(strings.Fields(log), " ")}
	if entries := logEntry.FindAllStringSubmatch(log, -1); entries != nil {
		found.place = entries[len(entries)-1][1]
		found.message = strings.TrimPrefix(found.message, found.place+": ")
	}
	switch {
	case skipped && !failed:
		found.message = strings.TrimSpace("a Func cannot skip its test; call Skip before Hunt. " +
			found.message)
	case found.message != "":
	case failed:
		found.message = "the Func called Fail or FailNow"
	default:
		found.message = "the Func called runtime.Goexit"
	}
	return found
}

// readTests returns the state of the tests, and what they have logged since the last call. The
// package testing has no accessor for a test's log or parent, so those are read by reflection. If
// a release of Go renames them, failures of the test itself are still seen, without their message.
func (w *testWatcher) readTests() (failed, skipped bool, log string) {
	failed, skipped = w.t.Failed(), w.t.Skipped()
	for test := reflect.ValueOf(w.t); test.Kind() == reflect.Pointer && !test.IsNil(); {
		field := test.Elem().FieldByName
		if !field("mu").IsValid() || field("mu").Type() != reflect.TypeOf(&sync.RWMutex{}).Elem() {
			break
		}
		mutex := (*sync.RWMutex)(field("mu").Addr().UnsafePointer())
		mutex.RLock()
		failed = failed || field("failed").Kind() == reflect.Bool && field("failed").Bool()
		skipped = skipped || field("skipped").Kind() == reflect.Bool && field("skipped").Bool()
		if output := field("output"); output.Kind() == reflect.Slice {
			name := field("name").String()
			log += string(output.Bytes()[w.logged[name]:])
			w.logged[name] = output.Len()
		}
		mutex.RUnlock()
		test = field("parent")
	}
	return failed, skipped, log
}

// pollAssertion is poll, with the failure as a record of a node.
func (w *testWatcher) pollAssertion() map[string]any {
	found := w.poll()
	if found == nil {
		return nil
	}
	return map[string]any{"type": "assert", "kind": "unreachable", "name": failureCheck,
		"details": found.message, "place": found.place}
}
