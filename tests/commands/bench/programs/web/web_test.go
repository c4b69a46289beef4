package web

import (
	"io"
	"net/http"
	"net/http/httptest"
	"strconv"
	"sync"
	"testing"
)

// Four clients make ten requests each over loopback.
func TestEveryRequestIsCounted(t *testing.T) {
	var lock sync.Mutex
	visits := 0
	server := httptest.NewServer(http.HandlerFunc(func(reply http.ResponseWriter, _ *http.Request) {
		lock.Lock()
		defer lock.Unlock()
		visits++
		io.WriteString(reply, strconv.Itoa(visits))
	}))
	defer server.Close()

	visit := func() error {
		reply, err := server.Client().Get(server.URL)
		if err != nil {
			return err
		}
		defer reply.Body.Close()
		_, err = io.ReadAll(reply.Body)
		return err
	}
	results := make(chan error)
	for client := 0; client < 4; client++ {
		go func() {
			var err error
			for i := 0; i < 10 && err == nil; i++ {
				err = visit()
			}
			results <- err
		}()
	}
	for client := 0; client < 4; client++ {
		if err := <-results; err != nil {
			t.Error(err)
		}
	}
	if visits != 40 {
		t.Errorf("%d requests were counted", visits)
	}
}
