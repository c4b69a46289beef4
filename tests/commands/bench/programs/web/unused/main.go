// A large program that runs little of its code: it links net/http, and only waits for a goroutine.
package main

import (
	"log"
	"net/http"
	"os"
	"sync"
)

func main() {
	if len(os.Args) == 2 && os.Args[1] == "serve" {
		log.Fatal(http.ListenAndServe("127.0.0.1:0", nil))
	}
	var group sync.WaitGroup
	group.Add(1)
	go group.Done()
	group.Wait()
}
