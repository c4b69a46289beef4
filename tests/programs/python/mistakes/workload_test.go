// A client and a checker of server.py. They are correct, unless MISTAKE says otherwise.
package mistakes

import (
	"encoding/json"
	"fmt"
	"io"
	"net"
	"os"
	"strconv"
	"testing"
	"time"

	"seedbed"
	"seedbed/seedbedtest"
)

var mistake = os.Getenv("MISTAKE")

func ask(node *seedbed.Node, request string) (string, error) {
	port := "7000"
	if mistake == "wrong_port" {
		port = "7001"
	}
	const timeout = 300 * time.Millisecond
	server, err := net.DialTimeout("tcp", node.Addresses("register")[0]+":"+port, timeout)
	if err != nil {
		return "", err
	}
	defer server.Close()
	server.SetDeadline(time.Now().Add(timeout))
	io.WriteString(server, request)
	reply, err := io.ReadAll(server)
	if len(reply) == 0 {
		return "", fmt.Errorf("no reply: %v", err)
	}
	return string(reply[1:]), nil
}

func write(node *seedbed.Node, value string) (err error) {
	op := node.Invoke("write", value, nil)
	switch mistake {
	case "writes_are_refused":
		op.Fail("HTTP 401")
		return nil
	case "writes_raise":
		_, err = strconv.Atoi(value)
	default:
		_, err = ask(node, value)
	}
	end(op, value, err)
	return err
}

func read(node *seedbed.Node) error {
	op := node.Invoke("read", nil, nil)
	value, err := ask(node, "get")
	end(op, value, err)
	return err
}

func end(op seedbed.Operation, result string, err error) {
	if err != nil {
		op.Unknown(err)
	} else {
		op.OK(result)
	}
}

// makeMistake makes those of the client, or of the checker.
func makeMistake(t *testing.T, who string) {
	switch mistake {
	case who + "_crashes":
		panic("a typo")
	case who + "_crashes_in_a_thread":
		go func() { panic("a typo") }()
	case who + "_exits":
		os.Exit(0)
	case who + "_asserts":
		t.Errorf("an expectation fails")
	case who + "_asserts_in_a_thread":
		go t.Errorf("an expectation fails")
	case who + "_fails_the_test":
		t.Fatal("an expectation fails")
	case who + "_skips_the_test":
		t.Skip("not today")
	}
}

func takeTurn(t *testing.T, node *seedbed.Node, turn *seedbed.Turn) {
	defer turn.End()
	makeMistake(t, "client")
	if mistake == "goal_is_never_met" {
		node.Sometimes(turn.Number < 0, "a miracle", nil)
	}
	var err error
	switch {
	case mistake == "operations_never_end":
		node.Invoke("read", nil, nil)
	case turn.Number%3 == 1 && !turn.Final:
		err = write(node, fmt.Sprint("v", turn.Number))
	default:
		err = read(node)
	}
	if err != nil && mistake == "client_gives_up" {
		os.Exit(0)
	}
}

func check(t *testing.T, run *seedbed.Run) {
	if mistake == "checker_examines_nothing" {
		return
	}
	possible := map[any]bool{"": true}
	for _, op := range run.History {
		switch {
		case op.F == "write" && op.Outcome == "ok":
			possible = map[any]bool{op.Value: true}
		case op.F == "write" && op.Outcome == "unknown":
			possible[op.Value] = true
		case op.Outcome == "ok":
			run.Always(possible[op.Result], "reads are fresh", fmt.Sprintf("got %q", op.Result), op)
		}
	}
	makeMistake(t, "checker")
}

func TestWorkload(t *testing.T) {
	user := func(node *seedbed.Node) {
		if mistake != "client_takes_no_turns" {
			node.OnTurn(func(turn *seedbed.Turn) { takeTurn(t, node, turn) })
		}
	}
	scenario := seedbedtest.Scenario{
		Protocol: "servers",
		Roles: []seedbedtest.Role{
			{Name: "register", Command: "python3 -S server.py"},
			{Name: "user", Func: user, Client: true},
		},
		Turns: 20,
		Faults: &seedbedtest.Faults{
			EndMs: 2000, Doses: []seedbedtest.Dose{{Fault: "crash", Slots: 2}},
		},
		Seeds: 2,
	}
	if mistake != "no_check" {
		scenario.Checkers = []seedbedtest.Checker{{Func: func(run *seedbed.Run) { check(t, run) }}}
	}
	if err := json.Unmarshal([]byte(os.Getenv("SETTINGS")), &scenario.Set); err != nil {
		t.Fatal(err)
	}
	seedbedtest.Hunt(t, scenario)
}
