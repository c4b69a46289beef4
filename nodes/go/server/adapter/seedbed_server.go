// Connects an adapter to Seedbed's kit for servers:
//
//	func main() { Serve(func(address string) (Adapter, error) { ... }) }
package main

import (
	"bufio"
	"fmt"
	"os"
	"sort"
	"strconv"
	"strings"
	"sync"
	"syscall"
	"time"
)

// Adapter is a connection to one node. Set Close, and the operations of your workloads. One
// goroutine calls them, and none may send a request twice. An error leaves the outcome unknown, and
// ends the connection. Any operation may answer Failed. In a burst, up to 32 of these work at once.
type Adapter struct {
	Read  func(key string) (Answer, error)                  // Value or Missing
	Write func(key, value string) (Answer, error)           // OK
	Cas   func(key, expected, value string) (Answer, error) // OK or Mismatch; optional

	Add     func(key, value string) (Answer, error) // OK
	Members func(key string) (Answer, error)        // Values or Missing

	Enqueue     func(key, value string) (Answer, error) // OK
	Dequeue     func(key string) (Answer, error)        // Value or Empty
	Acknowledge func(key, value string) (Answer, error) // OK; for the latest Dequeue

	Transact func(steps []Step) (Answer, error) // List, with an answer for each step

	Close func() error

	// Numbers are answered as Value(fmt.Sprint(number)).

	Increment func(key string) (Answer, error) // OK
	Count     func(key string) (Answer, error) // Value or Missing

	Transfer func(from, to string, amount int64) (Answer, error) // OK
	Balances func(accounts []string) (Answer, error)             // List of Value or Missing

	// Set Lease or Lock. They answer the fencing token as a Value, or else OK, or LockBusy.
	Lease  func(key, holder string, ttlMs int64) (Answer, error)
	Lock   func(key, holder string) (Answer, error)
	Unlock func(key, holder string) (Answer, error) // OK or Mismatch

	Generate func(key string) (Answer, error) // Value

	Publish func(key, value string) (Answer, error) // Value: the offset
	Fetch   func(key, after string) (Answer, error) // Values: offset, value, offset, value ...

	// An operator's commands by their names, which are single words. Each gets the IP address of
	// any node, and answers OK or Failed.
	Commands map[string]func(target string) (Answer, error)
}

// Step is a part of a transaction. Its Kind is "read", "write" or "append".
type Step struct{ Kind, Key, Value string }

// Answer is what the server has said. The kit refuses the zero value.
type Answer struct{ line string }

// The answers without a value.
var (
	OK       = Answer{"ok"}       // the operation took effect
	Missing  = Answer{"missing"}  // the key does not exist
	Empty    = Answer{"empty"}    // the queue is empty
	Mismatch = Answer{"mismatch"} // Cas or Unlock found another value or none: nothing changed
	LockBusy = Answer{"lock_busy"} // the lock has another holder, and the request does not wait
)

// Failed says that the operation had no effect, and never will have. After a timeout that is not
// known.
func Failed(reason any) Answer { return Answer{"failed " + oneLine(reason)} }

// Value is a value that was read.
func Value(text string) Answer {
	return Answer{"=" + strings.Map(func(c rune) rune {
		if c <= ' ' || c > '~' {
			return '?'
		}
		return c
	}, text)}
}

// Values are the members of a set.
func Values(texts []string) Answer {
	answers := make([]Answer, len(texts))
	for i, text := range texts {
		answers[i] = Value(text)
	}
	return List(answers)
}

// List has the answers to the steps of a committed transaction, or the balances of accounts.
func List(answers []Answer) Answer {
	words := []string{"list"}
	for _, answer := range answers {
		words = append(words, answer.String())
	}
	return Answer{strings.Join(words, " ")}
}

func (answer Answer) String() string {
	if answer.line == "" {
		return "<Answer{}>"
	}
	return answer.line
}

// Serve answers the kit's requests, and never returns. connect gets the IP address of a node.
func Serve(connect func(address string) (Adapter, error)) {
	if os.Getenv("SEEDBED_RECORDS") == "" {
		exitWith("name this adapter in a scenario's options.kit, and run: seedbed hunt SCENARIO")
	}
	output, err := syscall.Dup(1)
	if err != nil || syscall.Dup3(2, 1, 0) != nil { // what the adapter prints goes to the log
		exitWith("cannot redirect stdout")
	}
	replies, requests := os.NewFile(uintptr(output), "replies"), bufio.NewReader(os.Stdin)
	connections := map[string]kitConnection{}
	nextRequest := func() []string {
		line, err := requests.ReadString('\n')
		if err != nil {
			os.Exit(0)
		}
		return strings.Fields(line)
	}
	fmt.Fprintln(replies, "adapter 1")
	for {
		words := nextRequest()
		address := words[1]
		if words[0] == "burst" {
			count, _ := strconv.Atoi(words[3])
			burst := make([][]string, count)
			for i := range burst {
				burst[i] = nextRequest()
			}
			serveBurst(connect, burst, replies)
			continue
		}
		if words[0] == "connect" {
			connections[address] = newKitConnection(connect)
		}
		reply := connections[address].call(words)
		if strings.HasPrefix(reply, "error ") {
			close(connections[address].requests)
		}
		fmt.Fprintln(replies, reply)
	}
}

// serveBurst connects once for each request, and then sends them together.
func serveBurst(connect func(string) (Adapter, error), burst [][]string, replies *os.File) {
	var connected, answered sync.WaitGroup
	connected.Add(len(burst))
	answered.Add(len(burst))
	for position, request := range burst {
		go func(position int, request []string) {
			defer answered.Done()
			connection := newKitConnection(connect)
			defer close(connection.requests)
			reply := connection.call([]string{"connect", request[1], request[2]})
			connected.Done()
			connected.Wait()
			if strings.HasPrefix(reply, "ok") {
				reply = connection.call(request)
			} else {
				reply = "failed not sent: " + reply
			}
			fmt.Fprintln(replies, position, reply)
		}(position, request)
	}
	answered.Wait()
}

// A kitConnection is closed by its own goroutine, once no call is in progress.
type kitConnection struct {
	requests chan []string
	replies  chan string
}

func newKitConnection(connect func(string) (Adapter, error)) kitConnection {
	connection := kitConnection{make(chan []string), make(chan string, 1)}
	go connection.work(connect)
	return connection
}

func (connection kitConnection) call(request []string) string {
	timeoutMs, _ := strconv.Atoi(request[2])
	timer := time.NewTimer(time.Duration(timeoutMs) * time.Millisecond)
	defer timer.Stop()
	connection.requests <- request
	select {
	case reply := <-connection.replies:
		return reply
	case <-timer.C:
		return fmt.Sprintf("error no answer within %d ms", timeoutMs)
	}
}

func (connection kitConnection) work(connect func(string) (Adapter, error)) {
	adapter, err := connect((<-connection.requests)[1])
	if err != nil {
		connection.replies <- "error " + oneLine(err)
		return
	}
	if adapter.Close != nil {
		defer adapter.Close()
	}
	connection.replies <- "ok" + adapter.operations()
	for request := range connection.requests {
		if answer, err := adapter.perform(request[0], request[3:]); err != nil {
			connection.replies <- "error " + oneLine(err)
		} else {
			connection.replies <- answer.String()
		}
	}
}

func (a Adapter) operations() (names string) {
	isSet := []bool{a.Read != nil, a.Write != nil, a.Cas != nil, a.Add != nil, a.Members != nil,
		a.Enqueue != nil, a.Dequeue != nil, a.Acknowledge != nil, a.Transact != nil,
		a.Increment != nil, a.Count != nil, a.Transfer != nil, a.Balances != nil, a.Lease != nil,
		a.Lock != nil, a.Unlock != nil, a.Generate != nil, a.Publish != nil, a.Fetch != nil}
	const all = "read write cas add members enqueue dequeue acknowledge transact " +
		"increment count transfer balances lease lock unlock generate publish fetch"
	for i, name := range strings.Fields(all) {
		if isSet[i] {
			names += " " + name
		}
	}
	var commands []string
	for name := range a.Commands {
		commands = append(commands, " operate:"+name)
	}
	sort.Strings(commands)
	return names + " burst" + strings.Join(commands, "")
}

func (a Adapter) perform(operation string, words []string) (Answer, error) {
	switch operation {
	case "read":
		return a.Read(words[0])
	case "write":
		return a.Write(words[0], words[1])
	case "cas":
		return a.Cas(words[0], words[1], words[2])
	case "add":
		return a.Add(words[0], words[1])
	case "members":
		return a.Members(words[0])
	case "enqueue":
		return a.Enqueue(words[0], words[1])
	case "dequeue":
		return a.Dequeue(words[0])
	case "acknowledge":
		return a.Acknowledge(words[0], words[1])
	case "increment":
		return a.Increment(words[0])
	case "count":
		return a.Count(words[0])
	case "transfer":
		amount, _ := strconv.ParseInt(words[2], 10, 64)
		return a.Transfer(words[0], words[1], amount)
	case "balances":
		return a.Balances(words)
	case "lease":
		ttlMs, _ := strconv.ParseInt(words[2], 10, 64)
		return a.Lease(words[0], words[1], ttlMs)
	case "lock":
		return a.Lock(words[0], words[1])
	case "unlock":
		return a.Unlock(words[0], words[1])
	case "generate":
		return a.Generate(words[0])
	case "publish":
		return a.Publish(words[0], words[1])
	case "operate":
		return a.Commands[words[0]](words[1])
	case "fetch":
		return a.Fetch(words[0], words[1])
	}
	var steps []Step
	for ; len(words) > 0; words = words[3:] {
		step := Step{Kind: words[0], Key: words[1]}
		if step.Kind != "read" {
			step.Value = words[2]
		}
		steps = append(steps, step)
	}
	return a.Transact(steps)
}

func oneLine(text any) string { return strings.Join(strings.Fields(fmt.Sprint(text)), " ") }

func exitWith(message string) {
	fmt.Fprintln(os.Stderr, message)
	os.Exit(1)
}
