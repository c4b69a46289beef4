// A node for Seedbed, in one file. Time is virtual, and a run repeats exactly with its seed.
//
//	node := NewNode()
//	node.On("echo", func(request Message) {
//		node.After(10, func() { node.Reply(request, Body{"echo": request.Body["echo"]}) })
//	})
//	node.Run()
//
// One callback runs at a time. Use no goroutines and no package time, and sort the keys of a map
// before what you send depends on their order. Print to stderr: stdout carries the messages.
package main

import (
	"bufio"
	"encoding/json"
	"io"
	"math/rand"
	"os"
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

	input    *json.Decoder
	output   *bufio.Writer
	init     Message
	handlers map[any]func(Message)
	calls    map[any]func(Body)
	nextID   float64
}

// NewNode waits until Seedbed has told the node its name.
func NewNode() *Node {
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
	sim := n.init.Body["sim"].(Body)
	n.nextID = sim["first_msg_id"].(float64)
	n.Random = rand.New(rand.NewSource(int64(sim["seed"].(float64))))
	n.Send("sim", Body{"type": "hello", "sim": Body{"v": 1}})
	return n
}

// On sets the handler of a type of message.
func (n *Node) On(kind string, handler func(request Message)) { n.handlers[kind] = handler }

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
	n.RPC("sim", Body{"type": "sleep", "ms": ms}, 0, func(Body) { then() })
}

// Run serves for good.
func (n *Node) Run() {
	n.Ready()
	n.RunWhenReady()
}

// Ready lets requests in.
func (n *Node) Ready() { n.Reply(n.init, nil) }

// RunWhenReady is Run, but requests wait until a callback calls Ready: after recovery, say.
func (n *Node) RunWhenReady() {
	for {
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
	message["src"] = n.ID
	must(json.NewEncoder(n.output).Encode(message))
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
