package seedbed

import (
	"encoding/json"
	"os"
)

// Run is a finished run, as a checker sees it. Event numbers give the exact order of all records.
// Numbers in values are float64.
type Run struct {
	Roles        map[string][]string
	Completed    bool // all clients finished their turns
	History      []RecordedOperation
	Observations []Observation
	Faults       []Fault

	checked  map[string]int
	findings []Body
}

// Span is the time that an operation or a fault took, in milliseconds of the world's clock.
type Span struct {
	Event    int
	Ms       float64
	EndEvent *int     `json:"end_event"` // nil if it never ended
	EndMs    *float64 `json:"end_ms"`
}

// RecordedOperation is what Node.Invoke has begun.
type RecordedOperation struct {
	Span
	Node    string
	F       string
	Key     any
	Value   any
	Outcome string // "ok", "fail" or "unknown"
	Result  any
	Error   any
}

// Observation is what Node.Observe has recorded.
type Observation struct {
	Event int
	Ms    float64
	Node  string
	Name  string
	Value any
}

// Fault is a fault that lasts, such as a crash. Single lost messages are not listed.
type Fault struct {
	Span
	Node  string
	Fault string
}

// Evidence is a RecordedOperation, an Observation or a Fault.
type Evidence interface{ events() []int }

func (s Span) events() []int {
	if s.EndEvent == nil {
		return []int{s.Event}
	}
	return []int{s.Event, *s.EndEvent}
}

func (o Observation) events() []int { return []int{o.Event} }

// Always counts one case for the check name, and reports it if condition is false.
func (r *Run) Always(condition bool, name, message string, evidence ...Evidence) {
	r.Examined(name, 1)
	if !condition {
		r.report(name, message, evidence)
	}
}

// Examined adds to the number of cases of the check name. A check without any is inconclusive.
func (r *Run) Examined(name string, count int) { r.checked[name] += count }

// Report fails the check name. The diagram leads to the evidence.
func (r *Run) Report(name, message string, evidence ...Evidence) {
	r.report(name, message, evidence)
}

func (r *Run) report(name, message string, evidence []Evidence) {
	r.Examined(name, 0)
	for _, finding := range r.findings {
		if finding["check"] == name { // Seedbed shows only the first finding of a check
			return
		}
	}
	events := []int{}
	for _, record := range evidence {
		events = append(events, record.events()...)
	}
	r.findings = append(r.findings,
		Body{"check": name, "message": message, "events": events, "place": seedbedPlace(2)})
}

// RunChecker is the main function of a checker: it reads the run, calls check, and prints the
// findings. What check prints goes to stderr.
func RunChecker(check func(run *Run)) {
	run := &Run{checked: map[string]int{}, findings: []Body{}}
	must(json.NewDecoder(os.Stdin).Decode(run))
	output := os.Stdout
	os.Stdout = os.Stderr
	check(run)
	os.Stdout = output
	if len(run.checked) == 0 {
		run.Examined("Checker", 0)
	}
	must(json.NewEncoder(output).Encode(Body{"checked": run.checked, "findings": run.findings}))
}
