"""Decides when a mapping ends. All attachments of a volume on one host share that host's mapping."""

from __future__ import annotations

from typing import Any

from cinder import context, objects

from ashlar_cinder.cluster import Cluster
from ashlar_cinder.objects import Attachment, Connector, Volume, lock, reference
from ashlar_cinder.transports import Transport


class Attachments:
    """Safe for concurrent use. When in doubt, it keeps a mapping rather than take a disk from a running instance."""

    def __init__(self, cluster: Cluster, transport: Transport) -> None:
        self._cluster = cluster
        self._transport = transport
        # Cinder does not say which attachment it connects, and stores the connector only afterwards. By volume and
        # initiator, these are the attachments that had no connector when the volume was last mapped.
        self._candidates: dict[tuple[str, str | None], set[str]] = {}

    def connect(self, volume: Volume, connector: Connector) -> dict[str, Any]:
        with lock(volume.id):
            connection = self._transport.attach(reference(volume), connector)
            key = volume.id, self._transport.initiator(connector)
            self._candidates[key] = {each.id for each in volume.volume_attachment if not each.connector}
        return connection

    def disconnect(self, volume: Volume, connector: Connector | None) -> bool:
        """Unmap the volume, from all hosts if there is no connector. Return whether the host still needs it."""
        if not connector:
            self._cluster.unmap_all(reference(volume))
            return False
        initiator = self._transport.initiator(connector)
        if initiator is None:
            return False
        with lock(volume.id):
            # The count includes the attachment that is ending.
            if self._count(volume, initiator) > 1:
                return True
            host = self._cluster.find_host(initiator)
            if host is not None:
                # os-brick has removed the device, unless this is an evacuation; the cluster waits for evidence.
                self._cluster.unmap(reference(volume), host["name"], is_detached=True)
            self._candidates.pop((volume.id, initiator), None)
        return False

    def _count(self, volume: Volume, initiator: str) -> int:
        """Count the volume's attachments on a host, including one whose connector Cinder has yet to store."""
        current = objects.VolumeAttachmentList.get_all_by_volume_id(context.get_admin_context(), volume.id)
        attachments: list[Attachment] = [*volume.volume_attachment, *current]
        on_host = {each.id for each in attachments if self._transport.initiator(each.connector) == initiator}
        candidates = self._candidates.get((volume.id, initiator), set())
        unconnected = {each.id for each in current if not each.connector}
        is_connecting = bool(candidates & unconnected) and not candidates & on_host
        return len(on_host) + is_connecting
