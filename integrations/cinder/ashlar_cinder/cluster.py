"""The operations of Ashlar's API that the driver uses. Each is safe to repeat.

A ``volume`` or ``snapshot`` parameter is a name, or the result of ``by_id``.
"""

from __future__ import annotations

import contextlib
import logging
import time
import urllib.parse
from typing import Iterator, Mapping, Sequence, cast

from ashlar_cinder import schemas
from ashlar_cinder.client import ApiError, AshlarError, Client

LOG = logging.getLogger(__name__)

# A connected host has dropped its view after 30 s. Cinder's RPC calls time out after 60 s.
STALE_VIEW_SECONDS = 40.0
STALE_VIEW_POLL_SECONDS = 1.0


def by_id(identity: str) -> str:
    """Return the reference to a volume or snapshot that a rename does not change."""
    return f"id:{identity}"


@contextlib.contextmanager
def ignoring(code: str) -> Iterator[None]:
    """Suppress the API's errors with this code."""
    try:
        yield
    except ApiError as error:
        if error.code != code:
            raise


def _path(*segments: str) -> str:
    return "/v1/" + "/".join(urllib.parse.quote(segment, safe=":") for segment in segments)


class Cluster:
    """A cluster as one project's token sees it."""

    def __init__(self, client: Client) -> None:
        self._request = client.request

    def identity(self) -> schemas.Identity:
        return cast(schemas.Identity, self._request("GET", _path("identity")))

    def status(self) -> schemas.Status:
        return cast(schemas.Status, self._request("GET", _path("status")))

    def nodes(self) -> list[schemas.Node]:
        return cast("list[schemas.Node]", self._request("GET", _path("nodes")))

    def pool(self, name: str) -> schemas.Pool:
        return cast(schemas.Pool, self._request("GET", _path("pools", name)))

    def project(self, name: str) -> schemas.Project:
        return cast(schemas.Project, self._request("GET", _path("projects", name)))

    def volumes(self) -> list[schemas.Volume]:
        return cast("list[schemas.Volume]", self._request("GET", _path("volumes")))

    def volume(self, volume: str) -> schemas.Volume:
        return cast(schemas.Volume, self._request("GET", _path("volumes", volume)))

    def create_volume(self, name: str, size_bytes: int, pool: str, labels: Mapping[str, str]) -> schemas.Volume:
        body = {"name": name, "bytes": size_bytes, "pool": pool, "labels": labels, "existOk": True}
        return cast(schemas.Volume, self._request("POST", _path("volumes"), body))

    def clone(
        self, volume: str, snapshot: str | None, name: str, size_bytes: int, labels: Mapping[str, str]
    ) -> schemas.Volume:
        """Clone a snapshot of the volume or, without one, its current contents."""
        source = () if snapshot is None else ("snapshots", snapshot)
        body = {"name": name, "bytes": size_bytes, "labels": labels, "existOk": True}
        return cast(schemas.Volume, self._request("POST", _path("volumes", volume, *source, "clone"), body))

    def delete_volume(self, volume: str) -> None:
        """Delete a volume permanently. Its snapshots and clones keep their data."""
        with ignoring("not_found"):
            self._request("DELETE", _path("volumes", volume) + "?defer=true")

    def grow(self, volume: str, size_bytes: int) -> None:
        """Make a volume at least this large."""
        if self.volume(volume)["bytes"] < size_bytes:
            self._request("PATCH", _path("volumes", volume), {"bytes": size_bytes})

    def label_volume(self, volume: str, labels: Mapping[str, str | None]) -> None:
        """Set labels; None removes one."""
        self._request("PATCH", _path("volumes", volume, "labels"), {"labels": labels})

    def set_qos(self, volume: str, limits: Mapping[str, int]) -> None:
        """Replace a volume's limits; an empty mapping removes them."""
        self._request("PUT" if limits else "DELETE", _path("volumes", volume, "qos"), limits or None)

    def snapshots(self) -> list[schemas.Snapshot]:
        return cast("list[schemas.Snapshot]", self._request("GET", _path("snapshots")))

    def snapshot(self, volume: str, snapshot: str) -> schemas.Snapshot:
        return cast(schemas.Snapshot, self._request("GET", _path("volumes", volume, "snapshots", snapshot)))

    def create_snapshots(self, volumes: Sequence[str], name: str, labels: Mapping[str, str]) -> list[schemas.Snapshot]:
        """Take snapshots at one point in time, and return them in the order of the volumes."""
        body = {"volumes": list(volumes), "name": name, "labels": labels, "existOk": True}
        return cast("list[schemas.Snapshot]", self._request("POST", _path("snapshots"), body))

    def delete_snapshot(self, volume: str, snapshot: str) -> None:
        """Delete a snapshot. Its clones keep their data."""
        with ignoring("not_found"):
            self._request("DELETE", _path("volumes", volume, "snapshots", snapshot) + "?defer=true")

    def label_snapshot(self, volume: str, snapshot: str, labels: Mapping[str, str | None]) -> None:
        """Set labels; None removes one."""
        self._request("PATCH", _path("volumes", volume, "snapshots", snapshot, "labels"), {"labels": labels})

    def revert(self, volume: str, snapshot: str) -> None:
        """Replace a volume's contents with the snapshot's, atomically. The volume does not shrink."""
        self._request("POST", _path("volumes", volume, "snapshots", snapshot, "rollback"), {"discard": True})

    def find_host(self, initiator: str) -> schemas.Host | None:
        """Return the host that has this IQN or NQN, as its name or as an additional NQN."""
        with ignoring("not_found"):
            return cast(schemas.Host, self._request("GET", _path("hosts", initiator)))
        hosts = cast("list[schemas.Host]", self._request("GET", _path("hosts")))
        return next((host for host in hosts if initiator in (host.get("nqns") or ())), None)

    def ensure_host(self, initiator: str) -> schemas.Host:
        """Like ``find_host``, but create the host if it does not exist."""
        host = self.find_host(initiator)
        if host is None:
            with ignoring("exists"):
                self._request("POST", _path("hosts"), {"name": initiator})
            host = self.find_host(initiator)
        if host is None:
            raise AshlarError(
                f"host {initiator} is registered outside this project; move it in with 'ashlar project add-host'"
            )
        return host

    def set_chap(self, host: str, secret: str) -> None:
        self._request("PUT", _path("hosts", host, "chap"), {"secret": secret})

    def map(self, volume: str, host: str) -> int:
        """Map a volume and return its LUN, which is none that the host may still have a stale device for.

        A host sees a volume that has changed only once the cluster knows that its old device is gone, so wait for that.
        Cinder decides whether hosts share the volume, so a second writer is confirmed.
        """
        path = _path("hosts", host, "volumes", volume)
        body = {"avoidLunReuse": True}
        lun = int(self._request("PUT", path + "?keepOut=true&reduceProtection=true", body)["lun"])
        deadline = time.monotonic() + STALE_VIEW_SECONDS
        while True:
            try:
                self._request("PUT", path + "?dryRun=true", body)
                return lun
            except ApiError as error:
                if error.code != "stale_view":
                    raise
                if time.monotonic() >= deadline:
                    # A host that is not connected can show that its device is gone only after it has connected.
                    LOG.warning("host %s does not see volume %s yet: %s", host, volume, error)
                    return lun
            time.sleep(STALE_VIEW_POLL_SECONDS)

    def unmap(self, volume: str, host: str, *, is_detached: bool = False) -> None:
        """Return when none of the host's I/O can reach the volume, also if the mapping was removed earlier."""
        with ignoring("not_found"):
            self._request("DELETE", _path("hosts", host, "volumes", volume) + ("?detached=true" if is_detached else ""))

    def unmap_all(self, volume: str) -> None:
        """Like ``unmap``, for all of the project's hosts."""
        with ignoring("not_found"):
            for mapping in self.volume(volume)["mappings"]:
                self.unmap(volume, mapping["host"])
            # Also waits for hosts that an earlier call unmapped but did not fence, which are not listed any more.
            self._request("DELETE", _path("volumes", volume, "any-host"))
