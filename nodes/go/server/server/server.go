// A tiny server with a file for each key. A request is the line `get KEY` or `put KEY VALUE`.
package main

import (
	"bufio"
	"fmt"
	"net"
	"os"
	"strings"
	"sync"
)

const syncsDirectory = false // the bug: a power cut can undo the rename

var (
	directory = os.Args[1]
	lock      sync.Mutex
)

func check(err error) {
	if err != nil {
		panic(err)
	}
}

func syncPath(path string) {
	file, err := os.Open(path)
	check(err)
	check(file.Sync())
	check(file.Close())
}

func answer(words []string) string {
	lock.Lock()
	defer lock.Unlock()
	path, draft := directory+"/"+words[1], directory+"/.draft"
	if words[0] == "get" {
		value, err := os.ReadFile(path)
		if os.IsNotExist(err) {
			return "none"
		}
		check(err)
		return "value " + string(value)
	}
	check(os.WriteFile(draft, []byte(words[2]), 0o600))
	syncPath(draft)
	check(os.Rename(draft, path))
	if syncsDirectory {
		syncPath(directory)
	}
	return "stored"
}

func converse(peer net.Conn) {
	defer peer.Close()
	for lines := bufio.NewReader(peer); ; {
		line, err := lines.ReadString('\n')
		if err != nil {
			return
		}
		fmt.Fprintln(peer, answer(strings.Fields(line)))
	}
}

func main() {
	syncPath(directory) // an earlier process may have been killed between its rename and its sync
	listener, err := net.Listen("tcp4", ":7000")
	check(err)
	for {
		peer, err := listener.Accept()
		check(err)
		go converse(peer)
	}
}
