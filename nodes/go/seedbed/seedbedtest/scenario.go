package seedbedtest

import (
	"encoding/json"
	"errors"
	"fmt"
	"regexp"
	"strings"
	"unicode/utf8"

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
	AllowGaps              bool // log a gap in the test, and do not fail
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
	return arguments
}

// object holds the fields of a message in a scenario's file.
type object map[string]any

// set adds a field, unless it is zero or empty. Seedbed then takes its default.
func (o object) set(field string, value any) object {
	if value != "" && value != 0 && value != false {
		o[field] = jsonValue(value)
	}
	return o
}

// add appends to a repeated field.
func (o object) add(field string, value any) {
	list, _ := o[field].([]any)
	o[field] = append(list, jsonValue(value))
}

// addStrings appends the values that are not empty.
func (o object) addStrings(field string, values []string) object {
	for _, value := range values {
		if value != "" {
			o.add(field, value)
		}
	}
	return o
}

// jsonValue keeps the bytes of a string that is not UTF-8, which encoding/json would replace.
func jsonValue(value any) any {
	if text, isText := value.(string); isText && !utf8.ValidString(text) {
		return object{"$hex": fmt.Sprintf("%x", text)}
	}
	return value
}

// file is the content of the scenario's file, for programs that start in folder.
func (s Scenario) file(testName, folder string) (string, error) {
	fields := object{"defaults": "faults"}.set("protocol", s.Protocol).set("directory", folder).
		set("textproto", s.Text).addStrings("setup", s.Setup)
	for _, role := range s.Roles {
		fields.add("role", role.fields(testName))
	}
	for i, checker := range s.Checkers {
		command := commandLine(checker.Command, checkerName(i), testName)
		fields.add("checker", object{}.set("command", command))
	}
	if s.History != nil {
		fields["history"] = object{"model": s.History.Model, "consistency": s.History.Consistency}
	}
	if s.Turns != 0 || s.Vary {
		fields["workload"] = object{}.set("operations", s.Turns).set("vary", s.Vary)
	}
	if s.Faults != nil {
		fields["defaults"], fields["faults"] = "times", s.Faults.fields()
	} else { // a default fault that Set names must fire
		words := regexp.MustCompile(`\w+`).FindAllString(strings.Join(s.Set, " "), -1)
		fields.addStrings("required_faults", words)
	}
	var text strings.Builder
	encoder := json.NewEncoder(&text)
	encoder.SetIndent("", "  ")
	encoder.SetEscapeHTML(false)
	err := encoder.Encode(fields)
	return text.String(), err
}

func (r Role) fields(testName string) object {
	fields := object{"name": r.Name, "count": orDefault(r.Count, 1), "client": r.Client}.
		set("command", commandLine(r.Command, r.Name, testName)).
		set("ready", r.Ready).set("textproto", r.Text).
		addStrings("env", r.Env).addStrings("setup", r.Setup).addStrings("data_path", r.DataPaths)
	for _, f := range r.Files {
		fields.add("file", object{}.set("path", f.Path).set("text", f.Text).set("template", f.Template))
	}
	return fields
}

func (f Faults) fields() object {
	fields := object{}.set("end_ms", f.EndMs).set("after_setup", f.AfterSetup)
	for _, dose := range f.Doses {
		fields.add("dose", object{"fault": dose.Fault, "slots": orDefault(dose.Slots, 1)})
	}
	for _, rate := range f.Rates {
		fields.add("rate", object{"fault": rate.Fault, "permille": rate.Permille})
	}
	return fields
}

func orDefault(value, fallback int) int {
	if value == 0 {
		return fallback
	}
	return value
}
