package seedbed

// The implementation of internal/watch, for both channels of a node.

import (
	"bufio"
	"bytes"
	"encoding/json"
	"io"
	"os"
	"sync/atomic"
	"time"

	"seedbed/internal/watch"
)

// In virtual time.
const pollingPeriod = 100 * time.Millisecond

func init() {
	watch.Node = func(node any, poll func() Body) {
		n := node.(*Node)
		if n.servers != nil {
			n.servers.watch(poll)
			return
		}
		must(n.output.Flush())
		n.output = bufio.NewWriter(&watchedOutput{source: n.ID, output: os.Stdout, poll: poll})
	}
}

// watchedOutput polls before the last line of each write. At the end of a step that line is the
// message "done", after which Seedbed may end the process.
type watchedOutput struct {
	source     string
	output     io.Writer
	poll       func() Body
	withinLine bool // the previous write did not end a line
}

func (w *watchedOutput) Write(text []byte) (int, error) {
	lastLine := bytes.LastIndexByte(bytes.TrimSuffix(text, []byte("\n")), '\n') + 1
	written := text
	if lastLine > 0 || !w.withinLine {
		if record := w.poll(); record != nil {
			line, err := json.Marshal(Body{"src": w.source, "dest": "sim", "body": record})
			must(err)
			line = append(line, '\n')
			written = bytes.Join([][]byte{text[:lastLine], line, text[lastLine:]}, nil)
		}
	}
	w.withinLine = !bytes.HasSuffix(text, []byte("\n"))
	_, err := w.output.Write(written)
	return len(text), err
}

// watch polls in a goroutine, because a callback may block for good. It also keeps a timer of the
// node, so that a client polls once more between its last callback and its exit.
func (s *seedbedServers) watch(poll func() Body) {
	send := func() {
		if record := poll(); record != nil {
			s.append(record)
		}
	}
	go func() {
		for range time.Tick(pollingPeriod) {
			send()
		}
	}()
	var delayExit func()
	delayExit = func() {
		if s.finished && atomic.LoadInt64(&s.timers) == 0 {
			send()
		} else {
			s.after(pollingPeriod, delayExit)
		}
	}
	s.after(pollingPeriod, delayExit)
}
