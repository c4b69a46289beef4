"""Transactions on a MongoDB replica set. The argument is the write concern: majority or 1."""

import sys

import pymongo
import seedbed_server as kit
from pymongo.read_concern import ReadConcern

CONCERN = pymongo.WriteConcern(w=1 if sys.argv[1] == "1" else sys.argv[1])


class Adapter:
    def __init__(self, address):
        self.client = pymongo.MongoClient(address, directConnection=True, retryReads=False,
                                          retryWrites=False, serverSelectionTimeoutMS=500)
        self.client.admin.command("ping")
        self.lists = self.client.test.lists

    def step(self, session, kind, key, value):
        if kind == "read":
            found = self.lists.find_one({"_id": key}, session=session)
            return "".join(found["items"]) if found else kit.MISSING
        self.lists.update_one({"_id": key}, {"$push": {"items": value}}, True, session=session)
        return kit.OK

    def transact(self, steps):
        with self.client.start_session() as session:
            session.start_transaction(ReadConcern("snapshot"), CONCERN)
            try:
                answers = [self.step(session, *step) for step in steps]
            except (pymongo.errors.OperationFailure, pymongo.errors.NotPrimaryError) as error:
                return kit.failed(error)  # no commit was sent
            session.commit_transaction()  # the driver may repeat it, which is safe
            return answers

    def close(self):
        self.client.close()


kit.serve(Adapter)
