// Runs the adapter that is compiled with this file, as a client or a worker. See ../README.md.
package main

import (
	"context"
	"fmt"
	"log"
	"os"
	"sync"
	"time"
)

const deadline = time.Second

var requestsAtOnce = []int{1, 1, 1, 4, 16}

// Adapter has the functions of a library. Only job queues have Work, and they lack Echo.
type Adapter struct {
	Add  func(ctx context.Context, item string) error
	Read func(ctx context.Context) ([]string, error)
	Echo func(ctx context.Context, text string) (string, error)
	Work func() error
}

func request(node *Node, adapter Adapter, name string, text string) {
	ctx, cancel := context.WithTimeout(context.Background(), deadline)
	defer cancel()
	var result any = text
	var err error
	operation := node.Invoke(name, text, nil)
	switch name {
	case "add":
		err = adapter.Add(ctx, text)
	case "read":
		result, err = adapter.Read(ctx)
	case "echo":
		if result, err = adapter.Echo(ctx, text); err == nil {
			node.Always(result == text, "a reply belongs to its request",
				Body{"sent": text, "got": result})
		}
	}
	if err != nil {
		operation.Unknown(err)
	} else {
		operation.OK(result)
	}
}

func main() {
	adapter := connect()
	if os.Args[1] == "worker" {
		log.Fatal(adapter.Work())
	}
	node := NewNode()
	node.OnTurn(func(turn *SeedbedTurn) {
		defer turn.End()
		if turn.Final {
			request(node, adapter, "read", "")
			return
		}
		var requests sync.WaitGroup
		for index := range requestsAtOnce[node.Random.Intn(len(requestsAtOnce))] {
			name := "add"
			if adapter.Echo != nil && node.Random.Intn(2) == 0 {
				name = "echo"
			}
			requests.Add(1)
			go func() {
				defer requests.Done()
				request(node, adapter, name, fmt.Sprintf("%s.%d-%d", node.ID, turn.Number, index))
			}()
		}
		requests.Wait()
	})
	node.Run()
}
