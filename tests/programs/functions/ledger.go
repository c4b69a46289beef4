// See ledger.c.
package main

import (
	"fmt"
	"os"
	"sync"
	"sync/atomic"
	"time"
)

var (
	lock        sync.Mutex
	follows     atomic.Bool
	left, right atomic.Int64
)

func always(holds bool, name string) {
	records, _ := os.OpenFile(os.Getenv("SEEDBED_RECORDS"), os.O_WRONLY|os.O_APPEND, 0)
	fmt.Fprintf(records, `{"type":"assert","kind":"always","name":%q,"holds":%t}`+"\n", name, holds)
	records.Close()
}

//go:noinline
func appendEntry() { always(!follows.Load(), "only a leader appends") }

//go:noinline
func credit() { right.Add(1) }

func repeat(pause time.Duration, work func()) {
	for ; ; time.Sleep(pause) {
		if len(os.Args) > 1 {
			lock.Lock()
		}
		work()
		if len(os.Args) > 1 {
			lock.Unlock()
		}
	}
}

func main() {
	if total, err := os.ReadFile("/data/accounts"); err == nil {
		always(len(total) == 0 || string(total) == "0", "the accounts add up")
	}
	last := time.Now()
	go repeat(100*time.Millisecond, func() {
		follows.Store(time.Since(last) > 300*time.Millisecond)
		last = time.Now()
		_ = os.WriteFile("/data/new", []byte(fmt.Sprint(left.Load()+right.Load())), 0o644)
		_ = os.Rename("/data/new", "/data/accounts")
	})
	repeat(70*time.Millisecond, func() {
		if !follows.Load() {
			appendEntry()
		}
		left.Add(-1)
		credit()
	})
}
