// A Go function as a client of an unmodified etcd, through etcd's JSON gateway.
package hunts

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"os"
	"testing"
	"time"

	"seedbed"
	"seedbed/seedbedtest"
)

// The gateway wants keys and values in base64, which is how JSON encodes a []byte.
type keyValue struct {
	Key   []byte `json:"key"`
	Value []byte `json:"value,omitempty"`
}

var gateway = http.Client{Timeout: 500 * time.Millisecond}

func post(address, method string, request keyValue) (found []keyValue, err error) {
	body, _ := json.Marshal(request)
	url := fmt.Sprintf("http://%s:2379/v3/kv/%s", address, method)
	response, err := gateway.Post(url, "application/json", bytes.NewReader(body))
	if err != nil {
		return nil, err
	}
	defer response.Body.Close()
	if response.StatusCode != http.StatusOK {
		return nil, errors.New(response.Status)
	}
	var reply struct{ Kvs []keyValue }
	err = json.NewDecoder(response.Body).Decode(&reply)
	return reply.Kvs, err
}

// etcdUser writes and reads one key. With CACHED_READS it has a bug: it repeats its first read.
func etcdUser(node *seedbed.Node) {
	address, key := node.Addresses("etcd")[0], []byte("x")
	var cached []keyValue
	node.OnTurn(func(turn *seedbed.Turn) {
		defer turn.End()
		if !turn.Final && turn.Number%2 == 1 {
			value := fmt.Sprint(node.ID, ".", turn.Number)
			op := node.Invoke("write", value, "x")
			if _, err := post(address, "put", keyValue{key, []byte(value)}); err != nil {
				op.Unknown(err)
			} else {
				op.OK()
			}
			return
		}
		op := node.Invoke("read", nil, "x")
		found, err := post(address, "range", keyValue{Key: key})
		if cached == nil || os.Getenv("CACHED_READS") == "" {
			cached = found
		}
		switch {
		case err != nil:
			op.Unknown(err)
		case len(cached) == 0:
			op.OK(nil)
		default:
			op.OK(string(cached[0].Value))
		}
	})
}

func TestEtcd(t *testing.T) {
	seedbedtest.Hunt(t, seedbedtest.Scenario{
		Protocol: "servers",
		Roles: []seedbedtest.Role{
			{
				Name: "etcd",
				Command: "etcd --data-dir /data/etcd --listen-client-urls http://0.0.0.0:2379 " +
					"--advertise-client-urls http://{address}:2379",
				Ready: "etcdctl endpoint health",
			},
			{Name: "user", Func: etcdUser, Client: true},
		},
		History: &seedbedtest.History{Model: "register"},
		Turns:   20,
		Faults: &seedbedtest.Faults{
			AfterSetup: true, EndMs: 4000, Doses: []seedbedtest.Dose{{Fault: "crash"}},
		},
		Set:   []string{"faults.dose[0].odds_percent=100", "workload.minimum_ok_percent=20"},
		Seeds: 2,
	})
}
