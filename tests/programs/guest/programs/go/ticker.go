// A node for unique-ids whose ids depend on goroutines, timers, entropy and the order of a map.
package main

import (
	"bufio"
	secure "crypto/rand"
	"encoding/json"
	"fmt"
	"math/rand"
	"os"
	"sync"
	"time"
)

type message struct {
	Src  string         `json:"src"`
	Dest string         `json:"dest"`
	Body map[string]any `json:"body"`
}

var (
	lock  sync.Mutex
	ticks string
)

func reply(request message, body map[string]any) {
	body["type"] = fmt.Sprint(request.Body["type"], "_ok")
	body["in_reply_to"] = request.Body["msg_id"]
	line, _ := json.Marshal(message{request.Dest, request.Src, body})
	fmt.Println(string(line))
}

func tick(worker int) {
	for range time.Tick(100 * time.Millisecond) {
		lock.Lock()
		ticks = fmt.Sprintf("%d%.5s", worker, ticks)
		lock.Unlock()
	}
}

func generate(request message) {
	time.Sleep(time.Duration(rand.Intn(50_000)) * time.Microsecond)
	bytes := make([]byte, 8)
	if _, err := secure.Read(bytes); err != nil {
		panic(err)
	}
	order := ""
	for key := range map[string]bool{"a": true, "b": true, "c": true, "d": true} {
		order += key
	}
	lock.Lock()
	defer lock.Unlock()
	id := fmt.Sprintf("%d %x %d %p %s %s", time.Now().UnixNano(), bytes, os.Getpid(), &bytes, order,
		ticks)
	reply(request, map[string]any{"id": id})
}

func main() {
	for worker := 0; worker < 3; worker++ {
		go tick(worker)
	}
	for lines := bufio.NewScanner(os.Stdin); lines.Scan(); {
		var request message
		if err := json.Unmarshal(lines.Bytes(), &request); err != nil {
			panic(err)
		}
		if request.Body["type"] == "init" {
			reply(request, map[string]any{})
		} else {
			go generate(request)
		}
	}
}
