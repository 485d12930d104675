"""Calls os-brick as Nova does, for the system test's guest. It keeps running, because importing os-brick is slow there.

    compute_host.py REQUESTS RESPONSES

Both are FIFOs. A request is a JSON object with "call", and for a volume with "connection" from Cinder's attachment.
The response has "result" or "error".
"""

import json
import logging
import sys
import traceback
from pathlib import Path
from typing import Any

from os_brick import privileged
from os_brick.initiator import connector
from oslo_concurrency import lockutils

ROOT_HELPER = "env"

# By attachment. Nova stores the device in the connection information, and os-brick needs it there for NVMe.
DEVICES: dict[str, str] = {}


def call(request: dict[str, Any]) -> Any:
    if request["call"] == "connector":
        return connector.get_connector_properties(ROOT_HELPER, "127.0.0.1", multipath=True, enforce_multipath=True)
    connection = request["connection"]
    brick = connector.InitiatorConnector.factory(connection["driver_volume_type"], ROOT_HELPER, use_multipath=True)
    if request["call"] == "connect":
        device = brick.connect_volume(connection)
        DEVICES[connection["attachment_id"]] = device["path"]
        return device
    connection["device_path"] = DEVICES[connection["attachment_id"]]
    if request["call"] == "extend":
        return brick.extend_volume(connection)
    return brick.disconnect_volume(connection, None)


def main() -> None:
    requests, responses = map(Path, sys.argv[1:])
    logging.basicConfig(level=logging.DEBUG, format="%(asctime)s %(message)s")
    lockutils.set_defaults("/run/lock")
    privileged.default.set_client_mode(False)  # already root
    while True:
        request = json.loads(requests.read_text())
        try:
            response = {"result": call(request)}
        except Exception:
            response = {"error": traceback.format_exc()}
        responses.write_text(json.dumps(response))


if __name__ == "__main__":
    main()
