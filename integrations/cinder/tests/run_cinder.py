"""Runs Cinder's API, scheduler and volume services in one process, so that they need no message broker.

Takes Cinder's usual arguments, such as --config-file.
"""

import eventlet

eventlet.monkey_patch()

import sys  # noqa: E402 (Cinder must be imported after the monkey patching)

from cinder import objects  # noqa: E402

objects.register_all()

from cinder import rpc, service  # noqa: E402
from cinder.common.config import CONF  # noqa: E402
from cinder.db import migration  # noqa: E402
from oslo_log import log  # noqa: E402
from oslo_serialization import jsonutils  # noqa: E402


class JsonSerializer(rpc.RequestContextSerializer):
    """Converts arguments and results to JSON and back, as a broker does. The in-memory transport would share them."""

    def serialize_entity(self, context: object, entity: object) -> object:
        return jsonutils.loads(jsonutils.dumps(super().serialize_entity(context, entity)))


def main() -> None:
    CONF(sys.argv[1:], project="cinder")
    log.setup(CONF, "cinder")
    migration.db_sync()
    rpc.RequestContextSerializer = JsonSerializer
    rpc.init(CONF)
    service.Service.create(binary="cinder-scheduler").start()
    for backend in CONF.enabled_backends:
        service.Service.create(
            host=f"{CONF.host}@{backend}", service_name=backend, binary="cinder-volume", coordination=True
        ).start()
    service.WSGIService("osapi_volume").start()
    eventlet.Event().wait()


if __name__ == "__main__":
    main()
