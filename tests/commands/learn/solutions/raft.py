import random

from seedbed import KEY_DOES_NOT_EXIST, PRECONDITION_FAILED, UNAVAILABLE, Future, Node, error

node = Node()
MAJORITY = len(node.ids) // 2 + 1


def majority_of(answers):
    """A future that is set once this node and enough of these coroutines have said yes."""
    enough, count = Future(), 0

    async def count_one(answer):
        nonlocal count
        if answer is None or await answer:
            count += 1
        if count >= MAJORITY:
            enough.set()

    for answer in [None, *answers]:
        node.spawn(count_one(answer))
    return enough


class Raft:
    def __init__(self):
        self.term, self.vote, self.log = 0, None, [[0, None]]  # entries are [term, command]
        self.leader, self.commit, self.deadline = None, 0, 0
        self.next, self.match, self.waiting, self.store = {}, {}, {}, {}
        self.durable = None  # a future: all that was saved so far is on the disk

    # Persistence

    def replay(self, record):
        self.term, self.vote = record.get("term", self.term), record.get("vote", self.vote)
        if "at" in record:
            self.log[record["at"] :] = record["entries"]

    def save(self, **record):
        self.replay(record)
        node.send("disk", {"type": "append", "record": record})
        self.durable = node.rpc("disk", {"type": "sync"})

    async def recover(self):
        self.durable = node.rpc("disk", {"type": "recover"})
        for record in (await self.durable)["records"]:
            self.replay(record)
        self.postpone_election()
        node.spawn(self.keep_time())

    # Elections

    def postpone_election(self):
        self.deadline = node.now_ms + 300 + int(300 * random.random())

    def observe(self, message):
        if message.get("term", 0) > self.term:
            self.leader = None
            self.save(term=message["term"], vote=None)

    def last(self):
        return [self.log[-1][0], len(self.log) - 1]

    async def keep_time(self):
        while True:
            await node.sleep(max(0, self.deadline - node.now_ms))
            if node.now_ms >= self.deadline:
                self.postpone_election()
                if self.leader != node.id:
                    node.spawn(self.campaign())

    async def campaign(self):
        term, self.leader = self.term + 1, None
        self.save(term=term, vote=node.id)
        await self.durable
        request = {"type": "vote", "term": term, "last": self.last()}
        await majority_of([self.ask(peer, request) for peer in node.peers])
        if self.term != term:
            return
        self.leader = node.id
        self.next, self.match = dict.fromkeys(node.ids, len(self.log)), dict.fromkeys(node.ids, 0)
        node.spawn(self.propose(None))
        while self.term == term:
            await node.sleep(100)
            self.replicate()

    async def ask(self, peer, request):
        reply = await node.rpc(peer, request, 300)
        self.observe(reply)
        return reply.get("yes") if self.term == request["term"] else None

    async def on_vote(self, request):
        self.observe(request)
        free = self.vote in (None, request.src)
        yes = request["term"] == self.term and free and request["last"] >= self.last()
        if yes:
            self.save(vote=request.src)
            self.postpone_election()
        await self.durable
        return {"term": self.term, "yes": yes}

    # Replication

    def replicate(self):
        return majority_of([self.push(peer) for peer in node.peers])

    async def push(self, peer):
        while self.leader == node.id:
            at, end = self.next[peer], len(self.log)
            request = {"type": "append", "term": self.term, "commit": self.commit, "at": at}
            request.update(after_term=self.log[at - 1][0], entries=self.log[at:])
            yes = await self.ask(peer, request)
            if yes:
                self.has_stored(peer, end - 1)
            if yes is not False:
                return yes
            self.next[peer] = max(1, at // 2)
        return False

    def has_stored(self, name, index):
        self.match[name] = max(self.match[name], index)
        self.next[name] = self.match[name] + 1
        agreed = sorted(self.match.values())[-MAJORITY]
        if self.log[agreed][0] == self.term:
            self.commit_through(agreed)

    async def on_append(self, request):
        self.observe(request)
        at, entries = request["at"], request["entries"]
        yes = request["term"] == self.term
        if yes:
            self.leader = request.src
            self.postpone_election()
            yes = at <= len(self.log) and self.log[at - 1][0] == request["after_term"]
        if yes:
            if self.log[at : at + len(entries)] != entries:
                self.save(at=at, entries=entries)
            self.commit_through(min(request["commit"], at + len(entries) - 1))
        await self.durable
        return {"term": self.term, "yes": yes}

    def commit_through(self, index):
        while self.commit < index:
            self.commit += 1
            term, command = self.log[self.commit]
            self.waiting.pop((term, self.commit), Future()).set(command and self.apply(command))

    # Clients

    def apply(self, command):
        kind, key = command["type"], command["key"]
        if kind != "write" and key not in self.store:
            return error(KEY_DOES_NOT_EXIST)
        if kind == "read":
            return {"value": self.store[key]}
        if kind == "cas" and self.store[key] != command["from"]:
            return error(PRECONDITION_FAILED)
        self.store[key] = command["to" if kind == "cas" else "value"]
        return {}

    async def propose(self, command):
        if self.leader != node.id:
            return error(UNAVAILABLE)
        term, index = self.term, len(self.log)
        result = self.waiting[term, index] = Future()
        self.save(at=index, entries=[[term, command]])
        self.replicate()
        await self.durable
        if self.term == term:
            self.has_stored(node.id, index)
        return await result

    async def on_read(self, request):
        if self.leader != node.id or self.log[self.commit][0] != self.term:
            return error(UNAVAILABLE)
        await self.replicate()  # a majority still follows this leader
        return self.apply(request)

    def state(self):
        campaigns = self.leader is None and self.vote == node.id
        role = "leader" if self.leader == node.id else "candidate" if campaigns else "follower"
        return {
            "role": role,
            "term": self.term,
            "voted_for": self.vote,
            "log": [term for term, _ in self.log[1:]],
            "commit_index": self.commit,
        }


raft = Raft()
node.show_state(raft.state)
node.on("vote")(raft.on_vote)
node.on("append")(raft.on_append)
node.on("status")(lambda request: {"term": raft.term, "leader": raft.leader})
node.on("write")(raft.propose)
node.on("cas")(raft.propose)
node.on("read")(raft.on_read)
node.run(raft.recover)
