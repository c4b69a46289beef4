package seedbedtest

import (
	"errors"
	"fmt"
	"strings"

	"seedbed"
)

// Scenario says what runs, what goes wrong, and what judges the runs. Only Roles is required.
type Scenario struct {
	Roles    []Role
	History  *History // a built-in check of the recorded operations
	Checkers []Checker
	Turns    int     // at most, of all clients together while faults last; 0: 200
	Vary     bool    // each seed draws the number of clients, the pace, and Node.Workload
	Faults   *Faults // nil: crashes, pauses, partitions, and lost, duplicated and reordered messages

	Set  []string // other fields, as for `seedbed hunt --set`: "network.latency_mean_us=500"
	Text string   // other fields, as in a scenario's file

	Seeds                  int  // how many to run; 0: 100
	AllowGaps              bool // log a gap in coverage, and do not fail
	MaxInconclusivePercent int  // of the runs; 0: 10; negative: none

	// "servers" if the programs open their own sockets and files; empty if they send messages.
	Protocol     string
	Setup        []string // of "servers": commands that run once, when all servers are ready
	ExpectedGaps []string // gaps that the scenario means to have, such as "never_ok:delete"

	// Who chooses the runs; empty: "uniform". With "auto", real servers start once for many runs.
	Explorer string
}

// Role is a group of nodes that run the same program: either Func or Command.
type Role struct {
	Name string
	// Func sets the node's handlers. The node runs when Func returns, unless Func has run it.
	Func    func(node *seedbed.Node)
	Command string // starts in the package's folder; quotes group words, and no shell reads it
	Count   int    // 0: 1
	Client  bool

	Env       []string // "NAME=VALUE"
	Files     []File   // that a node finds in its data directory at its first start
	Setup     []string // commands that run once, before a node's first start
	Ready     string   // of "servers": a command that succeeds once the node serves
	DataPaths []string // of "servers": folders beside /data that lie on the simulated disk
	Text      string   // other fields of the role, as in a scenario's file
}

// File has either Text or Template. Both may have placeholders.
type File struct {
	Path     string // relative to the data directory
	Text     string
	Template string // the file that holds the text, relative to the package's folder
}

// Checker judges each finished run: either Func or Command.
type Checker struct {
	Func    func(run *seedbed.Run)
	Command string
}

// History chooses the built-in check. An empty field has Seedbed's default.
type History struct {
	Model       string // one of `seedbed list models`
	Consistency string // "linearizable", "sequential", or one of `seedbed list levels`
}

// Faults lists all faults of a scenario. `seedbed list faults` has their names.
type Faults struct {
	EndMs int // when all faults heal; 0: 10,000
	Doses []Dose
	Rates []Rate
	// Times count from the end of the set-up. With a set-up and without EndMs they always do.
	AfterSetup bool
}

// Dose allows up to Slots faults of a kind that lasts, such as "crash".
type Dose struct {
	Fault string
	Slots int // 0: 1
}

// Rate says how often a fault such as "message_loss" strikes single messages or disk operations.
type Rate struct {
	Fault    string
	Permille int
}

// The defaults are the same as in the pytest plugin.
var (
	defaultFaults = Faults{Doses: []Dose{{"crash", 3}, {"pause", 2}, {"partition", 2}}}
	defaultRates  = []string{"message_loss", "message_duplicate", "message_reorder"}
)

const defaultNetwork = `network {
  latency_mean_us: 5000
  loss_permille { min: 0 max: 30 }
  duplicate_permille { min: 0 max: 30 }
  reorder_permille { min: 0 max: 100 }
}
`

func (s Scenario) validate() error {
	if len(s.Roles) == 0 {
		return errors.New("the scenario is invalid: it has no Roles")
	}
	for _, role := range s.Roles {
		if (role.Func == nil) == (role.Command == "") {
			return fmt.Errorf("the scenario is invalid: role %q needs either Func or Command", role.Name)
		}
	}
	for i, checker := range s.Checkers {
		if (checker.Func == nil) == (checker.Command == "") {
			return fmt.Errorf("the scenario is invalid: Checkers[%d] needs either Func or Command", i)
		}
	}
	if s.Seeds < 0 {
		return fmt.Errorf("the scenario is invalid: Seeds is %d", s.Seeds)
	}
	return nil
}

func (s Scenario) hasFunc() bool {
	for _, role := range s.Roles {
		if role.Func != nil {
			return true
		}
	}
	for _, checker := range s.Checkers {
		if checker.Func != nil {
			return true
		}
	}
	return false
}

func (s Scenario) hasSetup() bool {
	for _, role := range s.Roles {
		if len(role.Setup) > 0 || role.Ready != "" {
			return true
		}
	}
	return len(s.Setup) > 0
}

// arguments are what `seedbed test` needs beside the scenario's file.
func (s Scenario) arguments() []string {
	limit := orDefault(s.MaxInconclusivePercent, 10)
	if limit < 0 {
		limit = 0
	} else if limit > 100 {
		limit = 100
	}
	arguments := []string{fmt.Sprintf("--max-inconclusive=%d", limit)}
	for _, gap := range s.ExpectedGaps { // not in the file, since Text may have a block `expect`
		arguments = append(arguments, "--set=expect.gap="+gap)
	}
	for _, assignment := range s.Set {
		arguments = append(arguments, "--set="+assignment)
	}
	if s.Faults != nil {
		return arguments
	}
	optional := append([]string{}, defaultRates...)
	for _, dose := range defaultFaults.Doses {
		optional = append(optional, dose.Fault)
	}
	for _, fault := range optional {
		if !strings.Contains(strings.Join(s.Set, " "), fault) {
			arguments = append(arguments, "--optional-fault="+fault)
		}
	}
	return arguments
}

// textBuilder collects the lines of a scenario's file.
type textBuilder struct{ strings.Builder }

func (b *textBuilder) add(format string, values ...any) { fmt.Fprintf(b, format+"\n", values...) }

// addStrings adds a line for each value that is not empty.
func (b *textBuilder) addStrings(field string, values ...string) {
	for _, value := range values {
		if value != "" {
			b.add("%s: %s", field, quoted(value))
		}
	}
}

// text is the scenario's file, for programs that start in folder.
func (s Scenario) text(testName, folder string) string {
	var text textBuilder
	text.addStrings("protocol", s.Protocol)
	text.addStrings("directory", folder)
	for _, role := range s.Roles {
		role.addTo(&text, testName)
	}
	text.addStrings("setup", s.Setup...)
	for i, checker := range s.Checkers {
		text.add("checker { command: %s }",
			quoted(commandLine(checker.Command, checkerName(i), testName)))
	}
	if s.History != nil {
		text.add("history { model: %s consistency: %s }",
			quoted(s.History.Model), quoted(s.History.Consistency))
	}
	var workload []string
	if s.Turns != 0 {
		workload = append(workload, fmt.Sprint("operations: ", s.Turns))
	}
	if s.Vary {
		workload = append(workload, "vary: true")
	}
	if workload != nil {
		text.add("workload { %s }", strings.Join(workload, " "))
	}
	if s.Faults == nil {
		defaultFaults.addTo(&text, s.hasSetup())
		return text.String() + defaultNetwork + s.Text
	}
	s.Faults.addTo(&text, s.hasSetup())
	return text.String() + s.Text
}

func (r Role) addTo(text *textBuilder, testName string) {
	text.add("role {\n  name: %s count: %d client: %t",
		quoted(r.Name), orDefault(r.Count, 1), r.Client)
	text.addStrings("  command", commandLine(r.Command, r.Name, testName))
	text.addStrings("  env", r.Env...)
	for _, file := range r.Files {
		text.add("  file { path: %s text: %s template: %s }",
			quoted(file.Path), quoted(file.Text), quoted(file.Template))
	}
	text.addStrings("  setup", r.Setup...)
	text.addStrings("  ready", r.Ready)
	text.addStrings("  data_path", r.DataPaths...)
	if r.Text != "" {
		text.add("  %s", r.Text)
	}
	text.add("}")
}

func (f Faults) addTo(text *textBuilder, hasSetup bool) {
	text.add("faults {\n  end_ms: %d", orDefault(f.EndMs, 10000))
	if f.AfterSetup || hasSetup && f.EndMs == 0 {
		text.add("  after_setup: true")
	}
	for _, dose := range f.Doses {
		text.add("  dose { fault: %s slots: %d }", quoted(dose.Fault), orDefault(dose.Slots, 1))
	}
	for _, rate := range f.Rates {
		text.add("  rate { fault: %s permille: %d }", quoted(rate.Fault), rate.Permille)
	}
	text.add("}")
}

// quoted is a string in protobuf's text format.
func quoted(text string) string {
	var escaped strings.Builder
	for _, c := range []byte(text) {
		if c < ' ' || c > '~' || c == '"' || c == '\\' {
			fmt.Fprintf(&escaped, `\%03o`, c)
		} else {
			escaped.WriteByte(c)
		}
	}
	return `"` + escaped.String() + `"`
}

func orDefault(value, fallback int) int {
	if value == 0 {
		return fallback
	}
	return value
}
