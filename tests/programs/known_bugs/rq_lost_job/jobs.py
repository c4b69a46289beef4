"""A worker, or the client. In the end each accepted job is in some list or registry of RQ."""

import redis
import rq
import seedbed_client as sim

store = redis.Redis(sim.addresses("redis")[0], socket_timeout=1 if sim.role == "client" else None)
queue = rq.Queue(connection=store)
if sim.role == "worker":
    rq.SimpleWorker([queue], connection=store).work()
    raise SystemExit(1)
accepted = set()
for turn in sim.turns():
    if not turn.final:
        with sim.invoke("enqueue", turn.unique):
            accepted.add(queue.enqueue("time.sleep", 0.02, job_id=str(turn.unique)).id)
        continue
    with sim.invoke("audit"):
        view = store.pipeline()
        view.lrange(queue.key, 0, -1).lrange(queue.key + ":intermediate", 0, -1)
        for registry in ("wip", "finished", "failed"):
            view.zrange(f"rq:{registry}:default", 0, -1)
        known = {job.decode() for part in view.execute() for job in part}
        sim.always(accepted <= known, "no job vanishes", accepted - known)
