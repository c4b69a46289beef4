// Connects an embedded store to Seedbed's scenario servers/store:
//
//	func main() { Serve(func(settings Settings) (Store, error) { ... }) }
package main

import (
	"bufio"
	"bytes"
	"fmt"
	"net"
	"os"
	"strconv"
	"sync"
	"syscall"
)

// Settings say how to open the store. Each run draws the numbers.
type Settings struct {
	Directory   string
	BufferBytes int // for caches and thresholds
	Variant     int // 0 to 7, for modes
}

// Change puts a value, which may be empty, or deletes a key.
type Change struct {
	Key, Value []byte
	Delete     bool
}

// Store is an open store. Goroutines call its functions concurrently, except for Close.
type Store struct {
	Get       func(key []byte) (value []byte, found bool, err error)
	Commit    func(changes []Change) error // returns once the changes are durable
	Close     func() error
	Compact   func() error             // optional
	Keys      func() ([]string, error) // optional
	NotAtomic bool                     // a crash may leave any part of a commit
}

type storeServer struct {
	lock  sync.RWMutex
	open  func() (Store, error)
	store Store
}

// Serve opens the store and serves the workload. It never returns.
func Serve(open func(Settings) (Store, error)) {
	settings := Settings{Directory: os.Getenv("STORE_DIRECTORY")}
	if settings.Directory == "" {
		exitWith("run this adapter with: seedbed hunt servers/store --command ...")
	}
	settings.BufferBytes, _ = strconv.Atoi(os.Getenv("STORE_BUFFER_BYTES"))
	settings.Variant, _ = strconv.Atoi(os.Getenv("STORE_VARIANT"))
	marker := os.Getenv("STORE_CREATED")
	isNew := !pathExists(marker)
	if isNew {
		exitOn(os.RemoveAll(settings.Directory), "cannot empty the directory")
	}
	if !pathExists(settings.Directory) {
		exitOn(os.Mkdir(settings.Directory, 0o700), "cannot create the directory")
		syscall.Sync()
	}
	server := &storeServer{open: func() (Store, error) { return open(settings) }}
	server.openStore()
	if isNew {
		exitOn(os.WriteFile(marker, nil, 0o600), "cannot create the marker")
	}
	greeting := "atomic"
	if server.store.NotAtomic {
		greeting = "not-atomic"
	}
	listener, err := net.Listen("tcp4", ":7070")
	exitOn(err, "cannot listen")
	for {
		peer, err := listener.Accept()
		exitOn(err, "cannot accept")
		fmt.Fprintln(peer, greeting)
		go server.converse(peer)
	}
}

func pathExists(path string) bool {
	_, err := os.Stat(path)
	return err == nil
}

func exitWith(message string) {
	fmt.Fprintln(os.Stderr, message)
	os.Exit(1)
}

func exitOn(err error, what string) {
	if err != nil {
		exitWith(what + ": " + err.Error())
	}
}

func (server *storeServer) openStore() {
	store, err := server.open()
	exitOn(err, "the store does not open")
	if store.Get == nil || store.Commit == nil || store.Close == nil {
		exitWith("the adapter must set Get, Commit and Close")
	}
	server.store = store
}

func (server *storeServer) converse(peer net.Conn) {
	defer peer.Close()
	for input := bufio.NewReaderSize(peer, 1<<16); ; {
		line, err := input.ReadBytes('\n')
		if err != nil {
			return
		}
		if len(line) == 1 {
			continue
		}
		words := bytes.Split(line[:len(line)-1], []byte(" "))
		reply, err := server.execute(string(words[0]), words[1:])
		if err != nil {
			reply = fmt.Appendf(nil, "error %s: %v", words[0], err)
		}
		peer.Write(append(bytes.ReplaceAll(reply, []byte("\n"), []byte("?")), '\n'))
	}
}

func appendWord(reply []byte, separator byte, word []byte) []byte {
	return append(append(reply, separator), bytes.ReplaceAll(word, []byte(" "), []byte("?"))...)
}

func (server *storeServer) execute(request string, words [][]byte) ([]byte, error) {
	reply := []byte("ok")
	switch request {
	case "exit":
		exitWith("the store returned an error: " + string(bytes.Join(words, []byte(" "))))
	case "reopen":
		server.lock.Lock()
		defer server.lock.Unlock()
		exitOn(server.store.Close(), "the store does not close")
		server.openStore()
		return reply, nil
	}
	server.lock.RLock()
	defer server.lock.RUnlock()
	switch store := server.store; {
	case request == "get":
		for _, key := range words {
			value, found, err := store.Get(key)
			if err != nil {
				return nil, err
			}
			if reply = appendWord(reply, ' ', key); found {
				reply = appendWord(reply, '=', value)
			}
		}
		return reply, nil
	case request == "commit":
		changes := make([]Change, len(words))
		for i, word := range words {
			key, value, puts := bytes.Cut(word, []byte("="))
			changes[i] = Change{Key: key[:len(key):len(key)], Value: value, Delete: !puts}
		}
		return reply, store.Commit(changes)
	case request == "compact" && store.Compact != nil:
		return reply, store.Compact()
	case request == "keys" && store.Keys != nil:
		keys, err := store.Keys()
		for _, key := range keys {
			reply = appendWord(reply, ' ', []byte(key))
		}
		return reply, err
	}
	return []byte("unsupported"), nil
}
