// A member of a cluster of hashicorp/raft, which serves replicated registers to client.py. It
// records the observations that check.py judges, and does an operator's work while it leads.
package main

import (
	"encoding/json"
	"errors"
	"flag"
	"hash/crc32"
	"io"
	"net"
	"os"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/hashicorp/raft"
	boltdb "github.com/hashicorp/raft-boltdb/v2"
)

const clientPort, raftPort, timeout = ":8000", ":4321", time.Second

var node = NewNode()

// command has the function, the key, the expected digest and the new value.
type command [4]any

type registers struct {
	lock     sync.Mutex
	Digests  map[string]any
	Checksum uint32 // of all applied commands
}

// Apply returns the digest that the register held before.
func (r *registers) Apply(entry *raft.Log) any {
	var c command
	must(json.Unmarshal(entry.Data, &c))
	r.lock.Lock()
	defer r.lock.Unlock()
	found := r.Digests[c[1].(string)]
	if c[0] == "write" || c[0] == "cas" && found == c[2] {
		r.Digests[c[1].(string)] = node.Workload.Digest(c[3].(string))
	}
	r.Checksum = crc32.Update(r.Checksum, crc32.IEEETable, entry.Data)
	node.Observe("applied", Body{"index": entry.Index, "term": entry.Term, "checksum": r.Checksum})
	return found
}

func (r *registers) peek(key string) any {
	r.lock.Lock()
	defer r.lock.Unlock()
	return r.Digests[key]
}

func (r *registers) Snapshot() (raft.FSMSnapshot, error) {
	bytes, err := json.Marshal(r)
	return snapshot(bytes), err
}

func (r *registers) Restore(source io.ReadCloser) error {
	r.lock.Lock()
	defer r.lock.Unlock()
	clear(r.Digests)
	return json.NewDecoder(source).Decode(r)
}

type snapshot []byte

func (s snapshot) Release() {}

func (s snapshot) Persist(sink raft.SnapshotSink) error {
	_, err := sink.Write(s)
	return err
}

// termRecorder records each term that the member stores, and the terms in which it leads.
type termRecorder struct {
	raft.StableStore
	lock sync.Mutex
	term uint64
}

func (t *termRecorder) SetUint64(key []byte, value uint64) error {
	if string(key) != "CurrentTerm" {
		return t.StableStore.SetUint64(key, value)
	}
	t.lock.Lock()
	defer t.lock.Unlock()
	must(t.StableStore.SetUint64(key, value))
	t.term = value
	node.Observe("term", Body{"term": value, "leads": false})
	return nil
}

// noteLeadership is the filter of an observer, which the library calls as its state changes.
func (t *termRecorder) noteLeadership(observation *raft.Observation) bool {
	if state, ok := observation.Data.(raft.RaftState); ok && state == raft.Leader {
		t.lock.Lock()
		defer t.lock.Unlock()
		node.Observe("term", Body{"term": t.term, "leads": true})
	}
	return false
}

type member struct {
	raft        *raft.Raft
	registers   *registers
	logsReads   bool
	barrierTerm atomic.Uint64 // the last term in which this leader has applied all earlier entries
}

// readLocally appends no entry, except for one barrier in each term.
func (m *member) readLocally(key string) (any, error) {
	term := m.raft.CurrentTerm()
	if m.barrierTerm.Load() != term {
		if err := m.raft.Barrier(timeout).Error(); err != nil {
			return nil, err
		}
		m.barrierTerm.Store(term)
	}
	if err := m.raft.VerifyLeader().Error(); err != nil {
		return nil, err
	}
	if m.raft.CurrentTerm() != term {
		return nil, raft.ErrNotLeader
	}
	return m.registers.peek(key), nil
}

func (m *member) execute(c command) (any, error) {
	if c[0] == "peek" {
		return m.registers.peek(c[1].(string)), nil
	}
	if c[0] == "transfer" {
		target := c[1].(string) + raftPort
		for _, server := range m.raft.GetConfiguration().Configuration().Servers {
			if string(server.Address) == target {
				return nil, m.raft.LeadershipTransferToServer(server.ID, server.Address).Error()
			}
		}
		return nil, nil
	}
	if c[0] == "snapshot" {
		return nil, m.raft.Snapshot().Error()
	}
	if c[0] == "read" && !m.logsReads {
		return m.readLocally(c[1].(string))
	}
	bytes, err := json.Marshal(c)
	must(err)
	future := m.raft.Apply(bytes, timeout)
	if err := future.Error(); err != nil {
		return nil, err
	}
	return future.Response(), nil
}

func (m *member) answer(c command) [2]any {
	found, err := m.execute(c)
	switch {
	case err == nil:
		return [2]any{"ok", found}
	case errors.Is(err, raft.ErrNotLeader):
		leader, _ := m.raft.LeaderWithID()
		host, _, _ := net.SplitHostPort(string(leader))
		return [2]any{"redirect", host}
	case errors.Is(err, raft.ErrEnqueueTimeout), errors.Is(err, raft.ErrLeadershipTransferInProgress):
		return [2]any{"fail", err.Error()}
	}
	return [2]any{"unknown", err.Error()}
}

func (m *member) serve(connection net.Conn) {
	defer connection.Close()
	requests, replies := json.NewDecoder(connection), json.NewEncoder(connection)
	for {
		var c command
		if requests.Decode(&c) != nil || replies.Encode(m.answer(c)) != nil {
			return
		}
	}
}

// operate changes something only while all servers vote, and only soon after this member's start.
// Followers refuse these requests, and no result matters.
func (m *member) operate(servers []raft.Server, changes int) {
	for ; ; changes-- {
		time.Sleep(time.Duration(node.Random.Intn(1000)) * time.Millisecond)
		current := m.raft.GetConfiguration().Configuration().Servers
		absent := slices.IndexFunc(servers, func(s raft.Server) bool {
			return !slices.Contains(current, s)
		})
		id := servers[node.Random.Intn(len(servers))].ID
		switch choice := node.Random.Intn(6); {
		case absent >= 0:
			m.raft.AddVoter(servers[absent].ID, servers[absent].Address, 0, timeout)
		case changes <= 0:
		case choice == 0:
			m.raft.LeadershipTransfer()
		case choice == 1:
			m.raft.DemoteVoter(id, 0, timeout)
		case choice == 2:
			m.raft.RemoveServer(id, 0, timeout)
		}
	}
}

func start(config *raft.Config, directory string, fsm raft.FSM, servers []raft.Server) *raft.Raft {
	store, err := boltdb.NewBoltStore(directory + "/raft.db")
	must(err)
	snapshots, err := raft.NewFileSnapshotStore(directory, 2, os.Stderr)
	must(err)
	own := servers[slices.Index(node.Roles["member"], node.ID)]
	transport, err := raft.NewTCPTransport(string(own.Address), nil, 3, 5*timeout, os.Stderr)
	must(err)
	err = raft.BootstrapCluster(config, store, store, snapshots, transport,
		raft.Configuration{Servers: servers})
	if !errors.Is(err, raft.ErrCantBootstrap) {
		must(err)
	}
	terms := &termRecorder{StableStore: store}
	started, err := raft.NewRaft(config, fsm, store, terms, snapshots, transport)
	must(err)
	started.RegisterObserver(raft.NewObserver(nil, false, terms.noteLeadership))
	return started
}

func main() {
	m := &member{registers: &registers{Digests: map[string]any{}}}
	config := raft.DefaultConfig()
	config.LocalID, config.LogLevel, config.ShutdownOnRemove = raft.ServerID(node.ID), "INFO", false
	config.HeartbeatTimeout, config.ElectionTimeout = 400*time.Millisecond, 400*time.Millisecond
	config.LeaderLeaseTimeout, config.SnapshotInterval = 200*time.Millisecond, 300*time.Millisecond
	directory := flag.String("directory", "", "for the log and the snapshots")
	changes := flag.Int("changes", 0, "attempts to change the leader or the members")
	flag.BoolVar(&m.logsReads, "log-reads", true, "reads go through the log")
	flag.Uint64Var(&config.SnapshotThreshold, "snapshot-threshold", 8192, "see raft.Config")
	flag.Uint64Var(&config.TrailingLogs, "trailing-logs", 10240, "see raft.Config")
	flag.IntVar(&config.MaxAppendEntries, "max-append-entries", 64, "see raft.Config")
	flag.BoolVar(&config.PreVoteDisabled, "no-pre-vote", false, "see raft.Config")
	flag.Parse()

	var servers []raft.Server
	for i, address := range node.Addresses("member") {
		servers = append(servers, raft.Server{ID: raft.ServerID(node.Roles["member"][i]),
			Address: raft.ServerAddress(address + raftPort)})
	}
	m.raft = start(config, *directory, m.registers, servers)
	go m.operate(servers, *changes)
	listener, err := net.Listen("tcp4", clientPort)
	must(err)
	for {
		connection, err := listener.Accept()
		must(err)
		go m.serve(connection)
	}
}
