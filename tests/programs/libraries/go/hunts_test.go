// Hunts for ../go_test.cc, which runs each and reads its output. Most of them fail on purpose.
package hunts

import (
	"fmt"
	"os"
	"testing"
	"time"

	"seedbed"
	"seedbed/seedbedtest"
)

// register loses its value in a crash, unless FIXED makes it use the service lin-kv.
func register(node *seedbed.Node) {
	var value any
	node.On("access", func(request seedbed.Message) {
		written, isWrite := request.Body["write"]
		if os.Getenv("FIXED") == "" {
			if isWrite {
				value = written
			}
			node.Reply(request, seedbed.Body{"value": value})
			return
		}
		access := seedbed.Body{"type": "read", "key": "x"}
		if isWrite {
			access = seedbed.Body{"type": "write", "key": "x", "value": written}
		}
		node.RPC("lin-kv", access, 0, func(reply seedbed.Body) {
			node.Reply(request, seedbed.Body{"value": reply["value"]})
		})
	})
}

func user(node *seedbed.Node) {
	fmt.Println("a line that is no message")
	node.OnTurn(func(turn *seedbed.Turn) {
		f, request := "read", seedbed.Body{"type": "access"}
		if turn.Number%4 == 1 {
			f, request["write"] = "write", turn.Number
		}
		op := node.Invoke(f, request["write"], "x")
		node.RPC("n1", request, 100, func(reply seedbed.Body) {
			switch {
			case reply["type"] == "error":
				op.Unknown(reply["text"])
			case f == "write":
				op.OK()
			default:
				op.OK(reply["value"])
			}
			turn.End()
		})
	})
}

func scenario(client func(node *seedbed.Node)) seedbedtest.Scenario {
	return seedbedtest.Scenario{
		Roles: []seedbedtest.Role{
			{Name: "register", Func: register},
			{Name: "user", Func: client, Client: true},
		},
		Turns:  12,
		Faults: &seedbedtest.Faults{},
		Seeds:  4,
	}
}

func inEachTurn(act func(node *seedbed.Node)) seedbedtest.Scenario {
	return scenario(func(node *seedbed.Node) {
		node.OnTurn(func(turn *seedbed.Turn) {
			act(node)
			turn.End()
		})
	})
}

func withChecker(checker seedbedtest.Checker) seedbedtest.Scenario {
	s := scenario(user)
	s.Checkers = []seedbedtest.Checker{checker}
	return s
}

func holds(node *seedbed.Node) { node.Always(true, "holds", nil) }

func TestCrashes(t *testing.T) {
	t.Run("it's (a) subtest", func(t *testing.T) {
		t.Parallel()
		s := scenario(user)
		s.History = &seedbedtest.History{}
		s.Faults.Doses = []seedbedtest.Dose{{Fault: "crash", Slots: 4}}
		// A command that differs in each run of the test, like the path of a program just built.
		s.Checkers = []seedbedtest.Checker{{Command: os.Getenv("CHECKER")}}
		if os.Getenv("CHANGED") != "" {
			s.Set = []string{"network.latency_mean_us=900"}
		}
		seedbedtest.Hunt(t, s)
	})
}

func TestPasses(t *testing.T) { seedbedtest.Hunt(t, inEachTurn(holds)) }

func TestDefaultFaults(t *testing.T) {
	s := inEachTurn(holds)
	s.Faults, s.Seeds, s.Turns = nil, 0, 1
	seedbedtest.Hunt(t, s)
}

func TestAllowedGap(t *testing.T) {
	s := inEachTurn(func(node *seedbed.Node) { holds(node); node.Sometimes(false, "rare", nil) })
	s.AllowGaps = true
	seedbedtest.Hunt(t, s)
}

func TestGap(t *testing.T) {
	seedbedtest.Hunt(t, inEachTurn(func(node *seedbed.Node) {
		holds(node)
		node.Sometimes(false, "rare", nil)
	}))
}

func TestCheckerFinds(t *testing.T) {
	seedbedtest.Hunt(t, withChecker(seedbedtest.Checker{Func: func(run *seedbed.Run) {
		fmt.Println("a line that is no finding")
		for _, op := range run.History {
			run.Always(op.F != "write", "only reads", op.Node+" wrote "+op.Key.(string), op)
		}
	}}))
}

func TestNondeterministic(t *testing.T) {
	seedbedtest.Hunt(t, inEachTurn(func(node *seedbed.Node) {
		holds(node)
		node.Send("n1", seedbed.Body{"type": "time", "now": time.Now().String()})
	}))
}

func TestClientPanics(t *testing.T) {
	seedbedtest.Hunt(t, inEachTurn(func(*seedbed.Node) { panic("out of ideas") }))
}

func TestClientPrintsNonsense(t *testing.T) {
	s := scenario(nil)
	s.Roles[1].Command = "sh -c 'echo nonsense; cat >/dev/null'"
	seedbedtest.Hunt(t, s)
}

func TestTurnNeverEnds(t *testing.T) {
	seedbedtest.Hunt(t, scenario(func(node *seedbed.Node) {
		node.OnTurn(func(*seedbed.Turn) { holds(node) })
	}))
}

func TestCheckerPanics(t *testing.T) {
	seedbedtest.Hunt(t, withChecker(seedbedtest.Checker{Func: func(*seedbed.Run) { panic("no") }}))
}

func TestCheckerPrintsNonsense(t *testing.T) {
	seedbedtest.Hunt(t, withChecker(seedbedtest.Checker{Command: "echo nonsense"}))
}

func TestCheckerExaminesNothing(t *testing.T) {
	seedbedtest.Hunt(t, withChecker(seedbedtest.Checker{Func: func(*seedbed.Run) {}}))
}

func TestNothingJudges(t *testing.T) {
	s := scenario(user)
	s.Text = `expect { accept: "inconclusive" }`
	seedbedtest.Hunt(t, s)
}

func TestSomeInconclusive(t *testing.T) {
	s := scenario(func(node *seedbed.Node) {
		if node.Random.Intn(2) == 0 {
			node.OnTurn(func(turn *seedbed.Turn) { holds(node); turn.End() })
		}
	})
	s.Seeds = 8
	seedbedtest.Hunt(t, s)
}

func TestUnknownFault(t *testing.T) {
	s := inEachTurn(holds)
	s.Faults.Doses = []seedbedtest.Dose{{Fault: "crush"}}
	seedbedtest.Hunt(t, s)
}

func TestRoleWithoutProgram(t *testing.T) { seedbedtest.Hunt(t, scenario(nil)) }

func TestTwoHunts(t *testing.T) {
	seedbedtest.Hunt(t, inEachTurn(holds))
	seedbedtest.Hunt(t, scenario(user))
}

type Scenario = seedbedtest.Scenario

// The ways in which Go tests fail, by name.
var failures = map[string]func(t *testing.T){
	"Error":     func(t *testing.T) { t.Error("a wrong", "balance") },
	"Errorf":    func(t *testing.T) { t.Errorf("a wrong\n%s", "balance") },
	"Fatal":     func(t *testing.T) { t.Fatal("a wrong balance") },
	"Fatalf":    func(t *testing.T) { t.Fatalf("a wrong %s", "balance") },
	"Fail":      func(t *testing.T) { t.Log("a wrong balance"); t.Fail() },
	"FailNow":   func(t *testing.T) { t.Log("a wrong balance"); t.FailNow() },
	"Skip":      func(t *testing.T) { t.Skip("a wrong balance") },
	"Panic":     func(t *testing.T) { panic("a wrong balance") },
	"Unchanged": func(t *testing.T) { t.Log("a right balance") },
}

// TestFailure fails in the way that HOW names, once in each place.
func TestFailure(parent *testing.T) {
	fail := failures[os.Getenv("HOW")]
	inGoroutine := func(t *testing.T) {
		done := make(chan bool)
		go func() {
			defer close(done)
			fail(t)
		}()
		<-done
	}
	inChecker := func(act func()) Scenario {
		return withChecker(seedbedtest.Checker{Func: func(run *seedbed.Run) {
			run.Examined("history", len(run.History))
			act()
		}})
	}
	inTurn := func(act func()) Scenario {
		return inEachTurn(func(node *seedbed.Node) { holds(node); act() })
	}
	for name, build := range map[string]func(t *testing.T) Scenario{
		"turn":      func(t *testing.T) Scenario { return inTurn(func() { fail(t) }) },
		"parent":    func(*testing.T) Scenario { return inTurn(func() { fail(parent) }) },
		"goroutine": func(t *testing.T) Scenario { return inTurn(func() { inGoroutine(t) }) },
		"checker":   func(t *testing.T) Scenario { return inChecker(func() { fail(t) }) },
		"unawaited": func(t *testing.T) Scenario { return inChecker(func() { go fail(t) }) },
		"running": func(t *testing.T) Scenario {
			s := inTurn(func() { fail(t) })
			setHandlers := s.Roles[1].Func
			s.Roles[1].Func = func(node *seedbed.Node) { setHandlers(node); node.Run() }
			return s
		},
		"start": func(t *testing.T) Scenario {
			s := inEachTurn(holds)
			s.Roles[0].Func = func(*seedbed.Node) { fail(t) }
			return s
		},
	} {
		build := build
		parent.Run(name, func(t *testing.T) {
			s := build(t)
			s.Seeds, s.Turns = 1, 2
			seedbedtest.Hunt(t, s)
		})
	}
}

func TestRoleFields(t *testing.T) {
	s := scenario(func(node *seedbed.Node) {
		written, _ := os.ReadFile("/data/copy")
		node.OnTurn(func(turn *seedbed.Turn) {
			if found := os.Getenv("GREETING") + " " + string(written); found != "hello😀 c2\xff" {
				t.Error(found)
			}
			holds(node)
			node.Invoke("refused", nil, nil).Fail("always")
			node.Invoke("accepted", nil, nil).OK()
			turn.End()
		})
	})
	s.Protocol, s.Seeds, s.ExpectedGaps = "servers", 1, []string{"never_ok:refused"}
	s.Roles[0] = seedbedtest.Role{Name: "idle", Command: "sleep 1000", DataPaths: []string{"."}}
	s.Roles[1].Env = []string{"GREETING=overridden"}
	s.Roles[1].Text = `env: "GREETING=hello😀" # a comment`
	s.Roles[1].Files = []seedbedtest.File{{Path: "name", Text: "{name}\xff"}}
	s.Roles[1].Setup = []string{"cp /data/name /data/copy"}
	t.Run("{braces}", func(t *testing.T) { seedbedtest.Hunt(t, s) })
}

// The checker interrupts the command, whose process id the wrapper in SEEDBED_COMMAND has exported.
func TestInterrupted(t *testing.T) {
	s := withChecker(seedbedtest.Checker{
		Command: `sh -c 'cat >/dev/null; kill -INT ${COMMAND_ID:?}; echo {\"findings\": []}'`})
	s.Seeds = 1000000
	seedbedtest.Hunt(t, s)
}
