"""Finds volumes and snapshots that were created outside Cinder, and decides whether Cinder may manage them."""

from __future__ import annotations

import re
from typing import Any, Iterable, Mapping

from cinder import exception

from ashlar_cinder import schemas
from ashlar_cinder.cluster import Cluster, by_id, ignoring
from ashlar_cinder.objects import LABEL, Snapshot, Volume, claim, reference, whole_gib

NAME = re.compile(r"[A-Za-z0-9][A-Za-z0-9._-]*")

# The body of a manage request names its object by "source-name" or "source-id".
ExistingRef = Mapping[str, Any]


class Manageable:
    def __init__(self, cluster: Cluster, pool: str) -> None:
        self._cluster = cluster
        self._pool = pool

    def volume(self, volume: Volume, existing: ExistingRef) -> schemas.Volume:
        """Return the volume to be managed as ``volume``, or raise ManageExistingInvalidReference."""
        problem: str | None = "the project has no such volume"
        with ignoring("not_found"):
            found = self._cluster.volume(_parse(existing))
            problem = _claim_problem(found, volume.name_id) or self._volume_problem(found)
            if problem is None:
                return found
        raise exception.ManageExistingInvalidReference(existing_ref=existing, reason=problem)

    def snapshot(self, snapshot: Snapshot, existing: ExistingRef) -> schemas.Snapshot:
        """Return the snapshot to be managed as ``snapshot``, or raise ManageExistingInvalidReference."""
        problem: str | None = "the volume has no such snapshot"
        with ignoring("not_found"):
            found = self._cluster.snapshot(reference(snapshot.volume), _parse(existing))
            problem = _claim_problem(found, snapshot.id)
            if problem is None:
                return found
        raise exception.ManageExistingInvalidReference(existing_ref=existing, reason=problem)

    def volumes(self, managed: Iterable[Volume]) -> list[dict[str, Any]]:
        """List the pool's volumes in the format of Cinder's API."""
        cinder_ids = {volume.provider_id: volume.id for volume in managed}
        return [
            _entry(volume, cinder_ids.get(volume["identity"]), self._volume_problem(volume))
            for volume in self._pool_volumes()
        ]

    def snapshots(self, managed: Iterable[Snapshot]) -> list[dict[str, Any]]:
        """List the snapshots of the pool's volumes in the format of Cinder's API."""
        cinder_ids = {snapshot.provider_id: snapshot.id for snapshot in managed}
        volumes = {volume["identity"]: volume for volume in self._pool_volumes()}
        entries = []
        for snapshot in self._cluster.snapshots():
            volume = volumes.get(snapshot["volumeIdentity"])
            if volume is not None:
                problem = None if claim(volume) else "its volume is not managed; manage that first"
                entry = _entry(snapshot, cinder_ids.get(snapshot["id"]), problem)
                entries.append({**entry, "source_reference": {"source-name": volume["name"]}})
        return entries

    def _pool_volumes(self) -> list[schemas.Volume]:
        # A mapped snapshot appears as the volume VOLUME@SNAPSHOT.
        return [v for v in self._cluster.volumes() if v["pool"] == self._pool and NAME.fullmatch(v["name"])]

    def _volume_problem(self, volume: schemas.Volume) -> str | None:
        if volume["pool"] != self._pool:
            return f"it is in pool {volume['pool']}; move it to {self._pool} with 'ashlar volume move-pool'"
        if volume["mappings"] or volume.get("anyHostLun") is not None:
            return "it is mapped; unmap it with 'ashlar volume unmap'"
        if volume.get("imported") is not None:
            return "it is being imported; wait until that ends"
        return None


def _parse(existing: ExistingRef) -> str:
    if isinstance(existing, Mapping):
        for key in ("source-name", "source-id"):
            value = existing.get(key)
            if isinstance(value, str) and NAME.fullmatch(value):
                return value if key == "source-name" else by_id(value)
    raise exception.ManageExistingInvalidReference(
        existing_ref=existing, reason="give its name as source-name, or its UUID as source-id"
    )


def _claim_problem(item: schemas.Volume | schemas.Snapshot, own_id: str | None) -> str | None:
    owner = claim(item)
    if owner in (None, own_id):
        return None
    return f"it is already managed as {owner}; if nothing in Cinder has that id or name_id, remove the label {LABEL}"


def _entry(item: schemas.Volume | schemas.Snapshot, cinder_id: str | None, problem: str | None) -> dict[str, Any]:
    problem = "it is already managed" if cinder_id else _claim_problem(item, None) or problem
    return {
        "reference": {"source-name": item["name"]},
        "size": whole_gib(item["bytes"]),
        "safe_to_manage": problem is None,
        "reason_not_safe": problem,
        "cinder_id": cinder_id or claim(item),
        "extra_info": None,
    }
