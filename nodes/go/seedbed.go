// A node for Seedbed, in one file. Time is virtual, and a run repeats exactly with its seed.
//
//	node := NewNode()
//	node.On("echo", func(request Message) {
//		node.After(10, func() { node.Reply(request, Body{"echo": request.Body["echo"]}) })
//	})
//	node.Run()
//
// A client takes turns, and records its operations:
//
//	node.OnTurn(func(turn *SeedbedTurn) {
//		op := node.Invoke("echo", "hi", nil)
//		node.RPC("n1", Body{"type": "echo", "echo": "hi"}, 100, func(reply Body) {
//			defer turn.End()
//			if reply["type"] == "error" {
//				op.Unknown(reply["text"])
//				return
//			}
//			op.OK(reply["echo"])
//			node.Always(reply["echo"] == "hi", "the echo is the request", reply)
//		})
//	})
//
// One callback runs at a time. Use no goroutines and no package time, and sort the keys of a map
// before what you send depends on their order. Print to stderr: stdout carries the messages.
//
// In a scenario with protocol "servers", a node sends no messages. Sockets, goroutines and clocks
// are simulated there, so a handler may block, and any goroutine may record:
//
//	node.OnTurn(func(turn *SeedbedTurn) {
//		defer turn.End()
//		op := node.Invoke("read", nil, "x")
//		if value, err := get(node.Addresses("store")[0], "x"); err != nil {
//			op.Unknown(err)
//		} else {
//			op.OK(value)
//		}
//	})
package main

import (
	"bufio"
	"encoding/json"
	"io"
	"math/rand"
	"os"

	// An import under its own name would collide with a top-level name of the user's package.
	stdbinary "encoding/binary"
	stdfmt "fmt"
	stdcrc "hash/crc32"
	stdpath "path"
	stdruntime "runtime"
	stdsort "sort"
	stdstrings "strings"
	stdsync "sync"
	stdatomic "sync/atomic"
	stdtime "time"
)

// Codes of errors.
const (
	Timeout            = 0 // the request may have taken effect, or not
	NotSupported       = 10
	Unavailable        = 11 // it had no effect; the client tries another node
	KeyDoesNotExist    = 20
	PreconditionFailed = 22
)

// Body is what a message says. Numbers that arrive are float64.
type Body = map[string]any

// Message is a body with its sender.
type Message struct {
	Src  string
	Body Body
}

// Error is the body of a reply that says what went wrong.
func Error(code int, text string) Body {
	return Body{"type": "error", "code": code, "text": text}
}

// Node is one server.
type Node struct {
	ID     string
	IDs    []string   // of all nodes
	Peers  []string   // of the others
	NowMs  int64      // never goes back
	WallMs int64      // the time of day, which may jump
	Random *rand.Rand // by the seed of the run

	Role  string              // its role in the scenario, or ""
	Roles map[string][]string // the ids of each role's nodes

	Workload *SeedbedWorkload

	input    *json.Decoder
	output   *bufio.Writer
	init     Message
	handlers map[any]func(Message)
	calls    map[any]func(Body)
	nextID   float64

	describeState func() Body // nil unless states are shown

	servers *seedbedServers // nil unless the scenario has the protocol "servers"
}

// NewNode waits until Seedbed has told the node its name.
func NewNode() *Node {
	if records := os.Getenv("SEEDBED_RECORDS"); records != "" {
		return seedbedNodeOfServers(records)
	}
	n := &Node{input: json.NewDecoder(os.Stdin), output: bufio.NewWriter(os.Stdout),
		handlers: map[any]func(Message){}, calls: map[any]func(Body){}}
	n.init = n.receive()
	n.ID = n.init.Body["node_id"].(string)
	for _, id := range n.init.Body["node_ids"].([]any) {
		n.IDs = append(n.IDs, id.(string))
		if id != n.ID {
			n.Peers = append(n.Peers, id.(string))
		}
	}
	n.Role, _ = n.init.Body["role"].(string)
	n.Roles = map[string][]string{}
	roles, _ := n.init.Body["roles"].(Body)
	for role, ids := range roles {
		for _, id := range ids.([]any) {
			n.Roles[role] = append(n.Roles[role], id.(string))
		}
	}
	shape, _ := n.init.Body["workload"].(Body)
	n.Workload = seedbedWorkloadOf(n, shape)
	sim := n.init.Body["sim"].(Body)
	n.nextID = sim["first_msg_id"].(float64)
	n.Random = rand.New(rand.NewSource(int64(sim["seed"].(float64))))
	n.Send("sim", Body{"type": "hello", "sim": Body{"v": 1}})
	return n
}

// Addresses returns the IP addresses of a role's nodes, in a scenario with protocol "servers".
// Roles has their host names, in the same order.
func (n *Node) Addresses(role string) []string {
	if n.servers == nil {
		seedbedMisuse(`Addresses needs a scenario with protocol "servers": use Roles and RPC`)
	}
	members, exists := n.servers.roles[role]
	if !exists {
		seedbedMisuse("the scenario has no role %q: its roles are %v", role, n.Roles)
	}
	addresses := []string{}
	for _, member := range members {
		addresses = append(addresses, member.Address)
	}
	return addresses
}

// On sets the handler of a type of message.
func (n *Node) On(kind string, handler func(request Message)) {
	n.requireMessages()
	n.handlers[kind] = handler
}

// Send sends a message that wants no reply. It may be lost, delayed or duplicated.
func (n *Node) Send(dest string, body Body) { n.write(Body{"dest": dest, "body": body}) }

// Reply answers a request. Without a type, the body gets the request's with "_ok".
func (n *Node) Reply(request Message, body Body) {
	if id, wanted := request.Body["msg_id"]; wanted {
		heading := Body{"type": request.Body["type"].(string) + "_ok"}
		n.Send(request.Src, merged(heading, body, Body{"in_reply_to": id}))
	}
}

// RPC calls back with the reply, which after timeoutMs is the error Timeout; 0 waits for good.
func (n *Node) RPC(dest string, body Body, timeoutMs int, then func(reply Body)) {
	n.requireMessages()
	message := Body{"dest": dest, "body": merged(body, Body{"msg_id": n.nextID})}
	if timeoutMs > 0 {
		message["timeout_ms"] = timeoutMs
	}
	n.calls[n.nextID] = then
	n.nextID++
	n.write(message)
}

// After calls back once so much virtual time has passed.
func (n *Node) After(ms int, then func()) {
	if n.servers != nil {
		n.servers.after(stdtime.Duration(ms)*stdtime.Millisecond, then)
		return
	}
	n.RPC("sim", Body{"type": "sleep", "ms": ms}, 0, func(Body) { then() })
}

// SeedbedTurn is a client's turn. The next one comes only after End.
type SeedbedTurn struct {
	Number int
	Final  bool // all faults have ended

	// With workload.vary, some runs ask for more than one operation at once, or for an operator's
	// command. A client may ignore both.
	Burst       int
	ForOperator bool

	node    *Node
	request Message
	end     func() // set only with real servers
}

// End ends the turn. Further calls do nothing.
func (t *SeedbedTurn) End() {
	if t.end != nil {
		t.end()
		return
	}
	t.node.Reply(t.request, nil)
	t.request = Message{}
}

// OnTurn sets what a client does in a turn. The handler, or one of its callbacks, must call End.
// Random is seeded anew for each turn, so that the shrinker can remove the other turns.
func (n *Node) OnTurn(handler func(turn *SeedbedTurn)) {
	if n.servers != nil {
		n.servers.onTurn = handler
		return
	}
	n.On("turn", func(request Message) {
		n.Random.Seed(int64(request.Body["seed"].(float64)))
		number, final := request.Body["number"].(float64), request.Body["final"].(bool)
		turn := &SeedbedTurn{Number: int(number), Final: final, Burst: 1, node: n, request: request}
		if burst, ok := request.Body["burst"].(float64); ok {
			turn.Burst = int(burst)
		}
		turn.ForOperator = request.Body["operator"] == true
		handler(turn)
	})
}

// SeedbedWorkload has the keys, values and operations that `workload { vary: true }` has drawn for
// this run. Its methods use the node's Random, so call them in the handler of a turn.
type SeedbedWorkload struct {
	Keys          []string // all of them, for final reads
	MaxValueBytes int

	node     *Node
	omitted  uint32
	reported map[string]bool
}

func seedbedWorkloadOf(n *Node, shape Body) *SeedbedWorkload {
	shape = merged(Body{"keys": 5.0, "max_value_bytes": 0.0, "omitted_operations": 0.0}, shape)
	w := &SeedbedWorkload{MaxValueBytes: int(shape["max_value_bytes"].(float64)), node: n,
		omitted: uint32(shape["omitted_operations"].(float64)), reported: map[string]bool{}}
	for i := 0; i < int(shape["keys"].(float64)); i++ {
		w.Keys = append(w.Keys, stdfmt.Sprint("k", i))
	}
	return w
}

// Key returns one of the keys.
func (w *SeedbedWorkload) Key() string { return w.Keys[w.node.Random.Intn(len(w.Keys))] }

// Choose returns one of the names; repeat a name to raise its odds. A run may leave out any but
// the first.
func (w *SeedbedWorkload) Choose(first string, others ...string) string {
	kept, positions := []string{first}, map[string]int{first: 0}
	for _, name := range others {
		if _, known := positions[name]; !known {
			positions[name] = len(positions)
		}
		if name == first || w.omitted>>(positions[name]%32)&1 == 0 {
			kept = append(kept, name)
		} else if !w.reported[name] {
			w.reported[name] = true
			w.node.Observe("omitted operation", name)
		}
	}
	return kept[w.node.Random.Intn(len(kept))]
}

// Value pads text with letters to a drawn size. With mayBeEmpty, one value in 16 is "".
func (w *SeedbedWorkload) Value(text string, mayBeEmpty bool) string {
	dice := rand.New(rand.NewSource(w.node.Random.Int63())) // later draws do not depend on the size
	if dice.Intn(16) == 0 && mayBeEmpty && w.MaxValueBytes > 0 {
		return ""
	}
	value := []byte(text)
	for size := dice.Intn(w.MaxValueBytes+1) >> dice.Intn(8); len(value) < size; {
		value = append(value, byte('a'+dice.Intn(26)))
	}
	return string(value)
}

// Digest returns what a history holds of a value. Past 64 bytes, that is "PREFIX#LENGTH#CRC32".
func (w *SeedbedWorkload) Digest(value string) string {
	if len(value) <= 64 {
		return value
	}
	prefix := []byte(value[:12])
	for i := range prefix {
		if prefix[i] >= 128 {
			prefix[i] = '?'
		}
	}
	return stdfmt.Sprintf("%s#%d#%08x", prefix, len(value), stdcrc.ChecksumIEEE([]byte(value)))
}

// SeedbedOperation is an operation that has begun. End it once, with one of its methods.
type SeedbedOperation struct {
	node *Node
	id   int64
}

// Invoke records that the operation f begins; value and key may be nil. An operation that never
// ends counts as unknown.
func (n *Node) Invoke(f string, value, key any) SeedbedOperation {
	id := stdatomic.AddInt64(&seedbedInvoked, 1)
	if n.servers != nil {
		id += int64(os.Getpid()) * 1e9 // the processes of a node share the file of records
	}
	n.sendRecord(Body{"type": "invoke", "id": id, "f": f, "value": value, "key": key})
	return SeedbedOperation{n, id}
}

var seedbedInvoked int64 // the number of operations of this process

// OK records that the operation happened. Without an argument, its result is the value of Invoke;
// several arguments make a list.
func (o SeedbedOperation) OK(result ...any) {
	record := Body{"type": "ok", "id": o.id}
	if len(result) == 1 {
		record["value"] = result[0]
	} else if len(result) > 1 {
		record["value"] = result
	}
	o.node.sendRecord(record)
}

// Fail records that the operation did not happen, and never will.
func (o SeedbedOperation) Fail(reason any) {
	o.node.sendRecord(Body{"type": "fail", "id": o.id, "error": reason})
}

// Unknown records that the operation may have happened, or may still happen, as after a timeout.
func (o SeedbedOperation) Unknown(reason any) {
	o.node.sendRecord(Body{"type": "unknown", "id": o.id, "error": reason})
}

// Always fails the run if condition is false, and the report shows details. The node goes on.
// Keep name constant, and put what varies into details, which may be nil.
func (n *Node) Always(condition bool, name string, details any) {
	n.sendAssertion(Body{"kind": "always", "name": name, "holds": condition}, !condition, details)
}

// Sometimes leaves a gap in a hunt's coverage unless condition is true at least once.
func (n *Node) Sometimes(condition bool, name string, details any) {
	n.sendAssertion(Body{"kind": "sometimes", "name": name, "holds": condition}, false, details)
}

// Reachable lets hunts count the runs that get here. After Declare, one of them must.
func (n *Node) Reachable(name string, details any) {
	n.sendAssertion(Body{"kind": "reachable", "name": name}, false, details)
}

// Unreachable fails the run if it gets here. The node goes on.
func (n *Node) Unreachable(name string, details any) {
	n.sendAssertion(Body{"kind": "unreachable", "name": name}, true, details)
}

// Declare announces an assertion, so that a hunt that never reaches it has a gap. The kind is
// "always", "sometimes", "reachable" or "unreachable".
func (n *Node) Declare(name, kind string) {
	if kind != "always" && kind != "sometimes" && kind != "reachable" && kind != "unreachable" {
		seedbedMisuse("%q is no kind of assertion: call Declare(name, kind), where the kind is "+
			"always, sometimes, reachable or unreachable", kind)
	}
	n.sendRecord(Body{"type": "declare", "kind": kind, "name": name})
}

// Observe records a fact for the scenario's checker.
func (n *Node) Observe(name string, value any) {
	n.sendRecord(Body{"type": "observe", "name": name, "value": value})
}

// ShowState shows the fields that describe returns in `seedbed play`, after each step of the node.
// describe must change nothing. It is called only if the scenario sets show_state.
func (n *Node) ShowState(describe func() Body) {
	if n.servers != nil {
		seedbedMisuse(`with protocol "servers", use Observe("state", ...) instead of ShowState`)
	}
	if n.init.Body["sim"].(Body)["show_state"] == true {
		n.describeState = describe
	}
}

// NearMiss tells guided hunts how far the node is from something rare: smaller is nearer.
func (n *Node) NearMiss(name string, distance float64) {
	n.sendRecord(Body{"type": "near_miss", "name": name, "distance": distance})
}

// Run serves for good. A client of real servers exits after its last turn and its last timer.
func (n *Node) Run() {
	n.Ready()
	n.RunWhenReady()
}

// Ready lets requests in.
func (n *Node) Ready() {
	if n.servers != nil {
		n.servers.after(0, func() { n.servers.ready = true })
		return
	}
	n.Reply(n.init, nil)
}

// RunWhenReady is Run, but requests wait until a callback calls Ready: after recovery, say.
func (n *Node) RunWhenReady() {
	if n.servers != nil {
		n.servers.run(n)
	}
	for {
		if n.describeState != nil {
			n.sendRecord(Body{"type": "observe", "name": "state", "value": n.describeState(),
				"page_only": true})
		}
		n.Send("sim", Body{"type": "done"})
		must(n.output.Flush())
		message := n.receive()
		if id, isReply := message.Body["in_reply_to"]; isReply {
			if then := n.calls[id]; then != nil {
				delete(n.calls, id)
				then(message.Body)
			}
		} else if handler := n.handlers[message.Body["type"]]; handler != nil {
			handler(message)
		} else {
			n.Reply(message, Error(NotSupported, "no handler"))
		}
	}
}

// Reports show details only of a violation, so no others are encoded.
func (n *Node) sendAssertion(record Body, violated bool, details any) {
	record["type"] = "assert"
	if violated {
		if _, err := json.Marshal(details); err != nil {
			details = stdfmt.Sprintf("%+v", details)
		}
		record["details"] = details
		record["place"] = seedbedPlace(2)
	}
	n.sendRecord(record)
}

// seedbedPlace returns "file:line" of the call that is depth frames above its own caller. The file
// is relative to the working directory if it lies below that, and otherwise a base name.
func seedbedPlace(depth int) string {
	_, file, line, _ := stdruntime.Caller(depth + 1)
	directory, err := os.Getwd()
	if prefix := directory + "/"; err == nil && stdstrings.HasPrefix(file, prefix) {
		return stdfmt.Sprintf("%s:%d", file[len(prefix):], line)
	}
	return stdfmt.Sprintf("%s:%d", stdpath.Base(file), line)
}

// seedbedMisuse ends the program. A panic could be recovered, and the run would then pass.
func seedbedMisuse(format string, arguments ...any) {
	stdfmt.Fprintf(os.Stderr, "seedbed: "+format+"\n", arguments...)
	os.Exit(2)
}

func (n *Node) requireMessages() {
	if n.servers != nil {
		seedbedMisuse(`a scenario with protocol "servers" has no messages between nodes: ` +
			"instead of On, Send and RPC, use files, and sockets to Addresses(role)")
	}
}

func (n *Node) sendRecord(record Body) {
	for field, value := range record {
		if err, isError := value.(error); isError { // its JSON would be {}
			record[field] = err.Error()
		}
	}
	if n.servers != nil {
		n.servers.append(record)
		return
	}
	n.Send("sim", record)
}

func (n *Node) receive() Message {
	var envelope struct {
		Message
		NowMs  int64 `json:"now_ms"`
		WallMs int64 `json:"wall_ms"`
	}
	err := n.input.Decode(&envelope)
	if err == io.EOF {
		os.Exit(0)
	}
	must(err)
	n.NowMs, n.WallMs = envelope.NowMs, envelope.WallMs
	return envelope.Message
}

func (n *Node) write(message Body) {
	n.requireMessages()
	message["src"] = n.ID
	must(json.NewEncoder(n.output).Encode(message))
}

// seedbedServers is a node's channel to Seedbed in a scenario with protocol "servers". Records are
// appended to a file, and turns are lines on stdin.
type seedbedServers struct {
	records   *os.File
	roles     map[string][]struct{ Name, Address string }
	started   stdtime.Time
	callbacks chan func() // run calls them one at a time
	timers    int64       // how many have not fired; atomic

	onTurn   func(turn *SeedbedTurn)
	ready    bool
	busy     bool // a turn has been requested, and has not ended
	finished bool // Seedbed has no further turn
}

func seedbedNodeOfServers(recordFile string) *Node {
	var self struct {
		Name, Role string
		Roles      map[string][]struct{ Name, Address string }
		Workload   Body
	}
	description, err := os.ReadFile("/proc/seedbed/node.json")
	must(err)
	must(json.Unmarshal(description, &self))
	records, err := os.OpenFile(recordFile, os.O_WRONLY|os.O_APPEND, 0)
	must(err)
	n := &Node{ID: self.Name, Role: self.Role, Roles: map[string][]string{},
		WallMs: stdtime.Now().UnixMilli(), Random: rand.New(rand.NewSource(seedbedEntropy())),
		servers: &seedbedServers{records: records, roles: self.Roles, started: stdtime.Now(),
			callbacks: make(chan func())}}
	n.Workload = seedbedWorkloadOf(n, self.Workload)
	for role, members := range self.Roles {
		for _, member := range members {
			n.Roles[role] = append(n.Roles[role], member.Name)
			if member.Name[0] == 'n' {
				n.IDs = append(n.IDs, member.Name)
			}
		}
	}
	stdsort.Slice(n.IDs, func(i, j int) bool { // n2 comes before n10
		a, b := n.IDs[i], n.IDs[j]
		return len(a) < len(b) || len(a) == len(b) && a < b
	})
	for _, id := range n.IDs {
		if id != n.ID {
			n.Peers = append(n.Peers, id)
		}
	}
	return n
}

// seedbedEntropy returns a number that follows from the seed of the run, as /dev/urandom does.
func seedbedEntropy() (seed int64) {
	device, err := os.Open("/dev/urandom")
	must(err)
	defer device.Close()
	must(stdbinary.Read(device, stdbinary.LittleEndian, &seed))
	return seed
}

// append writes the record in one call, so that records of different goroutines do not mix.
func (s *seedbedServers) append(record Body) {
	for field, value := range record {
		if bytes, isBytes := value.([]byte); isBytes && bytes != nil { // its JSON would be base64
			record[field] = string(bytes)
		}
	}
	must(json.NewEncoder(s.records).Encode(record))
}

func (s *seedbedServers) after(delay stdtime.Duration, then func()) {
	stdatomic.AddInt64(&s.timers, 1)
	stdtime.AfterFunc(delay, func() {
		s.callbacks <- func() {
			stdatomic.AddInt64(&s.timers, -1)
			then()
		}
	})
}

// run does not return. It requests a turn only between callbacks, so a handler that panics after
// End cannot have finished the client's turns.
func (s *seedbedServers) run(n *Node) {
	input := bufio.NewReader(os.Stdin)
	idle := stdtime.NewTicker(stdtime.Hour) // without a timer, Go would report a deadlock
	for !s.finished || stdatomic.LoadInt64(&s.timers) > 0 {
		if s.ready && s.onTurn != nil && !s.busy {
			s.busy = true
			s.append(Body{"type": "turn", "kinds": true})
			go func() {
				line, _ := input.ReadString('\n')
				s.callbacks <- func() { s.beginTurn(n, line) }
			}()
		}
		select {
		case callback := <-s.callbacks:
			n.NowMs, n.WallMs = stdtime.Since(s.started).Milliseconds(), stdtime.Now().UnixMilli()
			callback()
		case <-idle.C:
		}
	}
	os.Exit(0)
}

func (s *seedbedServers) beginTurn(n *Node, line string) {
	if s.finished = line == ""; s.finished {
		return
	}
	var (
		phase, kind string
		seed        int64
		ended       stdsync.Once
	)
	turn := &SeedbedTurn{Burst: 1, end: func() {
		ended.Do(func() { s.after(0, func() { s.busy = false }) })
	}}
	_, err := stdfmt.Sscan(line+" ordinary", &turn.Number, &phase, &seed, &kind)
	must(err)
	n.Random.Seed(seed)
	turn.Final, turn.ForOperator = phase == "final", kind == "operator"
	_, _ = stdfmt.Sscanf(kind, "burst=%d", &turn.Burst) // any other kind leaves it as it is
	s.onTurn(turn)
}

func merged(bodies ...Body) Body {
	all := Body{}
	for _, body := range bodies {
		for key, value := range body {
			all[key] = value
		}
	}
	return all
}

func must(err error) {
	if err != nil {
		panic(err)
	}
}
