"""`auto` gives stalls a share of its time."""


from harness import PASS, SeedbedTest, full

SCENARIO = """protocol: "servers"
role { name: "server" command: "sh server.sh" }
options { check_health: true supervision { stall_percent: 50 stall_at: "calls" } }
faults { begin_ms: 300 end_ms: 1000 }
expect { gap: "no_fault" }
"""
# GOMAXPROCS shows whether the run has stalls. Each run records its kind once, after its start, and
# one with stalls then costs many others.
SERVER = """sleep 0.5
[ $GOMAXPROCS = 1 ] && kind=plain || kind=stalled
echo "{\\"type\\": \\"assert\\", \\"kind\\": \\"reachable\\", \\"name\\": \\"$kind\\"}" \\
  >>"$SEEDBED_RECORDS"
[ $kind = plain ] || dd if=/dev/zero of=/dev/null bs=1 count=3000
sleep 99
"""


@full
class StallShare(SeedbedTest):
    def test_dear_runs_with_stalls_are_rare_but_are_made(self):
        self.write("s.textproto", SCENARIO)
        self.write("server.sh", SERVER)
        self.variables.pop("GOMAXPROCS", None)
        probes = self.seedbed(PASS, "hunt s.textproto --explorer auto --workers 1 --store none "
                                    "--seeds 60 --json")["probes"]
        self.assertGreater(probes["reachable: stalled"], 1)
        self.assertGreater(probes["reachable: plain"], 4 * probes["reachable: stalled"])
