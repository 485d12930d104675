"""Calls the driver's copy_volume_to_image with a running Cinder's database, as a host with this IQN would.

    upload_to_image.py BACKEND VOLUME_ID IQN --config-file=FILE...

There is no Glance or kernel initiator here, so QEMU reads the volume, and the upload prints its first byte.
"""

import subprocess
import sys
from unittest import mock

from cinder import objects

objects.register_all()

from cinder import context, coordination  # noqa: E402 (Cinder's modules need the registered objects)
from cinder.common.config import CONF  # noqa: E402
from cinder.volume import configuration, manager, volume_utils  # noqa: E402

from ashlar_cinder.driver import AshlarDriver  # noqa: E402


def connect(connection):
    return {"conn": connection, "device": {"path": connection["data"]}, "connector": mock.Mock()}


def upload(iqn, data):
    options = (
        f"driver=iscsi,transport=tcp,portal={data['target_portals'][0]},target={data['target_iqns'][0]},"
        f"lun={data['target_luns'][0]},initiator-name={iqn},user={data['auth_username']},password-secret=chap"
    )
    secret = f"secret,id=chap,data={data['auth_password']}"
    dump = subprocess.check_output(["qemu-io", "--object", secret, "--image-opts", options, "-c", "read -v 0 512"])
    print("first byte:", int(dump.split()[1], 16))


def main():
    backend, volume_id, iqn = sys.argv[1:4]
    CONF(sys.argv[4:], project="cinder")
    coordination.COORDINATOR.start()
    admin = context.get_admin_context()
    driver = AshlarDriver(configuration=configuration.Configuration(manager.volume_backend_opts, backend))
    driver.do_setup(admin)
    driver._connect_device = connect
    volume_utils.brick_get_connector_properties = lambda *_: {"initiator": iqn}
    volume_utils.upload_volume = lambda _context, _service, _meta, data, *_, **__: upload(iqn, data)
    driver.copy_volume_to_image(admin, objects.Volume.get_by_id(admin, volume_id), None, {"id": "image"})


if __name__ == "__main__":
    main()
