// What the tours' sentences claim about the page, for the tests of the site.
//
// A claim is a part of a sentence, and for each selector the text that the page has while it shows
// that sentence. The texts of all matching elements are joined with " | ".
const node = (name) => `.stage [data-node=${name}] .label`;
const ANSWERS = ".sent-requests li > :last-child";
const ACCOUNTS = ".stage .of-accounts";
const TAGS = ".picture tbody tr:last-child .picture-tag";
const CARTS = "[data-picture=keys] [data-row='cart:k1'] td";
const entries = (index, state) => `[data-index="${index}"] .${state} .log-command`;
const times = (count, text) => Array(count).fill(text).join(" | ");

export const CLAIMS = {
  raft: [
    ["n3 is a candidate", { [node("n3")]: "candidate, term 1" }],
    ["n3 has won", { [node("n3")]: "leader, term 1" }],
    ["dashed because", { [entries(3, "uncommitted")]: "k1=v1" }],
    [
      "has stored entry 3",
      { [entries(3, "committed")]: times(5, "k1=v1"), [ANSWERS]: "completed" },
    ],
    ["nothing resets", { ".stage .leads": "" }],
    ["leads term 2", { [node("n1")]: "leader, term 2" }],
    ["without n3", { [entries(5, "committed")]: times(4, "k1=v2") }],
    ["has caught up", { [entries(5, "committed")]: times(5, "k1=v2") }],
  ],
  two_phase_commit: [
    ["different servers", { [ACCOUNTS]: "a1: 100 | a2: 100" }],
    ["now in doubt", { [TAGS]: "voting | in doubt | in doubt" }],
    ["sends COMMIT", { [TAGS]: "commit | in doubt | in doubt" }],
    ["have changed", { [ACCOUNTS]: "a1: 92 | a2: 108" }],
    ["nothing is decided", { [TAGS]: "voting | in doubt | in doubt" }],
    ["are blocked", { [ACCOUNTS]: "a1: 92 → 179? | a2: 108 → 21?" }],
    [
      "answered ABORT",
      { [ACCOUNTS]: "a1: 92 | a2: 108", [TAGS]: "presumes abort | abort | abort" },
    ],
  ],
  calvin: [
    ["lock their accounts", { [TAGS]: "locked | locked" }],
    ["same result", { [ACCOUNTS]: `${times(3, "a1: 92")} | ${times(3, "a2: 108")}` }],
    ["holds the lock", { ".picture [data-server=n4] .granted": "W 9.0.0" }],
    ["its half", { [`${node("n1")}.of-accounts`]: "a1: 83" }],
    ["without waiting", { [ACCOUNTS]: `${times(3, "a1: 83")} | a2: 108 | ${times(2, "a2: 117")}` }],
    ["the log again", { [ACCOUNTS]: `${times(3, "a1: 83")} | ${times(3, "a2: 117")}` }],
  ],
  saga: [
    ["first two steps", { [TAGS]: "running | running" }],
    ["to be charged", { [TAGS]: "done | done | running" }],
    ["All steps", { [TAGS]: `completed | ${times(6, "done")}` }],
    ["gets no answer", { [TAGS]: "done | done | running" }],
    ["has given up", { [TAGS]: "done | done | undoing" }],
    ["goes on backwards", { [TAGS]: "undoing | undoing | undone" }],
    ["is compensated", { [TAGS]: `aborted | ${times(3, "undone")}` }],
  ],
  crdt: [
    ["answered at once", { [CARTS]: "{apple: 2} |  | ", [ANSWERS]: "completed" }],
    ["has spread", { "[data-origin=n1]": times(3, "1") }],
    [
      "carts differ",
      { [CARTS]: "{} | {} | {apple: 2, pear: 2}", [ANSWERS]: times(3, "completed") },
    ],
    ["have merged", { [CARTS]: times(3, "{pear: 2}") }],
  ],
};
