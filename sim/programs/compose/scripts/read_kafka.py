"""For each line of input, prints a row for each record after a group's committed offset."""

import json
import sys

import kafka

ADDRESS = "127.0.0.1:29098"

for _ in sys.stdin:
    # A client that stayed would poll the broker in every trial.
    admin = kafka.KafkaAdminClient(bootstrap_servers=ADDRESS)
    print("seedbed_begin")
    groups = [group["group_id"] for group in admin.list_groups()]
    for group, offsets in (admin.list_group_offsets(groups) if groups else {}).items():
        latest = dict.fromkeys(offsets, kafka.admin.OffsetSpec.LATEST)
        for partition, end in (admin.list_partition_offsets(latest) if latest else {}).items():
            row = f"{partition.topic}\t{json.dumps({'message': 'waiting', 'group': group})}\n"
            print(end=row * (end.offset - offsets[partition].offset))
    admin.close()
    print("seedbed_end")
