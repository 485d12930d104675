"""The parts of Cinder's objects that the driver uses, and how they map to Ashlar's.

Cinder stores a volume's identity and a snapshot's id as ``provider_id``, so the driver finds them after a rename.
"""

from __future__ import annotations

import re
from typing import Any, ContextManager, Mapping, Protocol, Sequence, cast

from cinder import coordination

from ashlar_cinder import schemas
from ashlar_cinder.cluster import by_id

GIB = 1 << 30

# A volume or snapshot with this label is managed by some Cinder back end. The value is Cinder's id; for a volume its
# name_id, which differs from the id after a migration, and stays with the data.
LABEL = "cinder-id"

UUID = re.compile(r"[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}")

# What os-brick reports about a host.
Connector = Mapping[str, Any]


class Attachment(Protocol):
    id: str
    connector: Connector | None


class Volume(Protocol):
    id: str
    name_id: str
    name: str
    size: int
    provider_id: str | None
    volume_type_id: str | None
    volume_attachment: Sequence[Attachment]


class Snapshot(Protocol):
    id: str
    name: str
    provider_id: str | None
    group_snapshot_id: str | None
    volume: Volume


class GroupSnapshot(Protocol):
    id: str


def group_snapshot_name(group_snapshot_id: str) -> str:
    """Return the name that all snapshots of a group snapshot have."""
    return f"group-snapshot-{group_snapshot_id}"


def reference(item: Volume | Snapshot) -> str:
    """Return how the API refers to it. Only the name is known if its creation was interrupted."""
    if item.provider_id and UUID.fullmatch(item.provider_id):
        return by_id(item.provider_id)
    group_snapshot_id = getattr(item, "group_snapshot_id", None)
    return group_snapshot_name(group_snapshot_id) if group_snapshot_id else item.name


def claim(item: schemas.Volume | schemas.Snapshot) -> str | None:
    """Return the id under which some back end manages it."""
    return (item.get("labels") or {}).get(LABEL)


def lock(name: str) -> ContextManager[object]:
    """Return a lock that all back ends share."""
    return cast("ContextManager[object]", coordination.COORDINATOR.get_lock(f"ashlar-{name}"))


def whole_gib(size_bytes: int) -> int:
    return -(-size_bytes // GIB)
