"""Serves moto on a free port of loopback, and prints the port. It adds what moto's RDS lacks for the restore commands."""
import logging
import threading
import uuid

from moto.core.responses import ActionResult
from moto.rds.models import DBCluster, DBInstanceClustered, RDSBackend
from moto.rds.responses import RDSResponse
from moto.server import ThreadedMotoServer

LOG = '2020-01-02 03:09:00 UTC::@:[7]:LOG:  last completed transaction was at log time 2020-01-02 03:04:05.987+00\n'
restore_by_name = RDSResponse.restore_db_instance_to_point_in_time


def restore_by_name_or_resource_id(self):
    resource_id = self.params.get('SourceDbiResourceId')
    if resource_id is None:
        return restore_by_name(self)
    # moto gives every instance the same resource id, including the members of clusters.
    name = next(name for name, one in self.backend.database_snapshots.items()
                if one.dbi_resource_id == resource_id and not isinstance(one.database, DBInstanceClustered))
    overrides = {**self.params, 'db_instance_identifier': self.params['TargetDBInstanceIdentifier']}
    return ActionResult({'DBInstance': self.backend.restore_db_instance_from_db_snapshot(name, overrides)})


def add_unique_suffix(create_snapshot):
    return lambda self, database, name: create_snapshot(self, database, f'{name}-{uuid.uuid4().hex[:8]}')


# moto names an automated snapshot by the minute, so it cannot create a deleted database again within that minute.
RDSBackend.create_auto_snapshot = add_unique_suffix(RDSBackend.create_auto_snapshot)
RDSBackend.create_auto_cluster_snapshot = add_unique_suffix(RDSBackend.create_auto_cluster_snapshot)
RDSResponse.restore_db_instance_to_point_in_time = restore_by_name_or_resource_id
# moto's own list does not take FileLastWritten.
RDSResponse.describe_db_log_files = lambda self: ActionResult(
    {'DescribeDBLogFiles': self.backend.describe_db_log_files(self.params['DBInstanceIdentifier'])})
RDSResponse.download_db_log_file_portion = lambda _: ActionResult({'LogFileData': LOG, 'AdditionalDataPending': False})
# A waiter sleeps for 30 s after the answer "creating".
DBCluster.status = property(lambda _: 'available', DBCluster.status.fset)
logging.getLogger('werkzeug').setLevel(logging.ERROR)
server = ThreadedMotoServer('127.0.0.1', 0, verbose=False)
server.start()
print(server.get_host_and_port()[1], flush=True)
threading.Event().wait()
