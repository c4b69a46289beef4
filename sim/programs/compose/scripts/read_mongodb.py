"""For each line of input, prints all documents of MongoDB."""

import json
import sys
from typing import Any

import pymongo

client: Any = pymongo.MongoClient("127.0.0.1", int(sys.argv[2]), directConnection=True)
for _ in sys.stdin:
    print("seedbed_begin")
    for name in sorted(set(client.list_database_names()) - {"admin", "config", "local"}):
        for collection in client[name].list_collection_names(filter={"type": "collection"}):
            for document in client[name][collection].find():
                print(f"{name}.{collection}\t{json.dumps(document, default=str)}")
    print("seedbed_end")
