"""Cinder's volume driver interface. Cinder documents each method's contract in ``cinder.interface``."""

from __future__ import annotations

import contextlib
import logging
from typing import Any, Iterable, Iterator, Mapping, Sequence

from cinder import exception, interface
from cinder.volume import configuration, driver, volume_types, volume_utils
from oslo_config import cfg

from ashlar_cinder import qos, schemas
from ashlar_cinder.attachments import Attachments
from ashlar_cinder.client import ApiError, AshlarError
from ashlar_cinder.cluster import Cluster, by_id, ignoring
from ashlar_cinder.manageable import ExistingRef, Manageable
from ashlar_cinder.objects import (
    GIB,
    LABEL,
    Connector,
    GroupSnapshot,
    Snapshot,
    Volume,
    claim,
    group_snapshot_name,
    lock,
    reference,
    whole_gib,
)
from ashlar_cinder.options import OPTIONS, Settings
from ashlar_cinder.transports import TRANSPORTS

LOG = logging.getLogger(__name__)

cfg.CONF.register_opts(OPTIONS, group=configuration.SHARED_CONF_GROUP)

# Fields that Cinder stores in its record of a volume or snapshot.
ModelUpdate = Mapping[str, str]


@contextlib.contextmanager
def _cinder_errors(if_in_use: Exception | None = None) -> Iterator[None]:
    """Raise Ashlar's errors as Cinder's."""
    try:
        yield
    except AshlarError as error:
        if if_in_use is not None and isinstance(error, ApiError) and error.code == "in_use":
            LOG.error("Ashlar: %s", error)
            raise if_in_use from None
        raise exception.VolumeBackendAPIException(data=f"Ashlar: {error}") from None


def _limits(volume_type_id: str | None, size_gib: int) -> dict[str, int]:
    spec = volume_type_id and volume_types.get_volume_type_qos_specs(volume_type_id)["qos_specs"]
    return qos.limits(spec["consumer"], spec["specs"], size_gib) if spec else {}


@interface.volumedriver
class AshlarDriver(driver.VolumeDriver):
    """One pool of one Ashlar project, over one protocol. Cinder calls it from many threads."""

    VERSION = "0.8.0"

    def __init__(self, *args: Any, **kwargs: Any) -> None:
        super().__init__(*args, **kwargs)
        self.configuration.append_config_values(OPTIONS)

    @staticmethod
    def get_driver_options() -> list[Any]:
        return OPTIONS

    @_cinder_errors()
    def do_setup(self, context: object) -> None:
        self._settings = Settings.read(self.configuration)
        self._cluster = Cluster(self._settings.client)
        identity = self._cluster.identity()
        project = identity.get("project")
        if project is None or identity["role"] != "operator":
            raise AshlarError(
                "ashlar_token is not an operator token of a project;"
                " create one with 'ashlar token create cinder --role operator --project PROJECT'"
            )
        self._project = project
        self._transport = TRANSPORTS[self._settings.protocol](self._cluster, self._settings, self._cluster.status())
        self._attachments = Attachments(self._cluster, self._transport)
        self._manageable = Manageable(self._cluster, self._settings.pool)

    @_cinder_errors()
    def check_for_setup_error(self) -> None:
        self._cluster.pool(self._settings.pool)
        self._transport.portals()

    def _update_volume_stats(self) -> None:
        try:
            capacity = self._capacity()
        except AshlarError as error:
            LOG.error("Ashlar: reporting the back end as down: %s", error)
            capacity = {"backend_state": "down", "total_capacity_gb": 0, "free_capacity_gb": 0}
        self._stats = {
            "volume_backend_name": self.configuration.safe_get("volume_backend_name") or "ashlar",
            "vendor_name": "Ashlar",
            "driver_version": self.VERSION,
            "storage_protocol": self._transport.storage_protocol,
            "reserved_percentage": self.configuration.safe_get("reserved_percentage"),
            "thin_provisioning_support": True,
            "thick_provisioning_support": False,
            # The capacity is a limit on provisioned sizes, so it must not be multiplied.
            "max_over_subscription_ratio": 1.0,
            "multiattach": True,
            "consistent_group_snapshot_enabled": True,
            "online_extend_support": True,
            "QoS_support": True,
            "sparse_copy_volume": True,
            **capacity,
        }

    def _capacity(self) -> dict[str, Any]:
        status = self._cluster.status()
        total = self._cluster.project(self._project)["quotas"].get("bytes")
        if total is None:
            total = status["space"]["capacityBytes"] // self._cluster.pool(self._settings.pool)["replicas"]
        provisioned = status["space"]["usedBytes"]
        return {
            "backend_state": "up",
            "total_capacity_gb": round(total / GIB, 2),
            "free_capacity_gb": round(max(total - provisioned, 0) / GIB, 2),
            "provisioned_capacity_gb": round(provisioned / GIB, 2),
            "total_volumes": len(status["volumes"]),
        }

    # Volumes

    @_cinder_errors()
    def create_volume(self, volume: Volume) -> ModelUpdate:
        limits = _limits(volume.volume_type_id, volume.size)
        labels = {LABEL: volume.name_id}
        created = self._cluster.create_volume(volume.name, volume.size * GIB, self._settings.pool, labels)
        return self._finish_creation(created, limits)

    @_cinder_errors()
    def create_cloned_volume(self, volume: Volume, src_vref: Volume) -> ModelUpdate:
        return self._clone(volume, reference(src_vref), None)

    @_cinder_errors()
    def create_volume_from_snapshot(self, volume: Volume, snapshot: Snapshot) -> ModelUpdate:
        return self._clone(volume, reference(snapshot.volume), reference(snapshot))

    def _clone(self, volume: Volume, source: str, snapshot: str | None) -> ModelUpdate:
        limits = _limits(volume.volume_type_id, volume.size)
        created = self._cluster.clone(source, snapshot, volume.name, volume.size * GIB, {LABEL: volume.name_id})
        return self._finish_creation(created, limits)

    def _finish_creation(self, created: schemas.Volume, limits: Mapping[str, int]) -> ModelUpdate:
        if limits:
            self._cluster.set_qos(by_id(created["identity"]), limits)
        return {"provider_id": created["identity"]}

    def delete_volume(self, volume: Volume) -> None:
        with _cinder_errors(if_in_use=exception.VolumeIsBusy(volume_name=volume.name)):
            own = self._find_own(volume)
            if own is not None:
                self._cluster.delete_volume(own)

    def _find_own(self, volume: Volume) -> str | None:
        """Return the reference to the volume that was created or managed for this record, if it exists.

        The provider_id alone does not prove that. Cinder copies it into the records of migration targets and cached
        images, where it remains if their creation fails.
        """
        for candidate in dict.fromkeys([reference(volume), volume.name]):
            with ignoring("not_found"):
                found = self._cluster.volume(candidate)
                if claim(found) == volume.name_id:
                    return by_id(found["identity"])
                LOG.warning("Ashlar: keeping %s, which lacks the label %s=%s", found["name"], LABEL, volume.name_id)
        return None

    @_cinder_errors()
    def extend_volume(self, volume: Volume, new_size: int) -> None:
        limits = _limits(volume.volume_type_id, new_size)
        # Growing cannot be undone, so it comes last. Limits that do not depend on the size are left alone.
        if limits != _limits(volume.volume_type_id, volume.size):
            self._cluster.set_qos(reference(volume), limits)
        self._cluster.grow(reference(volume), new_size * GIB)

    @_cinder_errors()
    def retype(
        self, context: object, volume: Volume, new_type: Mapping[str, Any], diff: object, host: object
    ) -> bool:
        """Cinder calls this only if the volume stays on this back end."""
        self._cluster.set_qos(reference(volume), _limits(new_type["id"], volume.size))
        return True

    # Snapshots

    @_cinder_errors()
    def create_snapshot(self, snapshot: Snapshot) -> ModelUpdate:
        [created] = self._cluster.create_snapshots([reference(snapshot.volume)], snapshot.name, {LABEL: snapshot.id})
        return {"provider_id": created["id"]}

    def delete_snapshot(self, snapshot: Snapshot) -> None:
        with _cinder_errors(if_in_use=exception.SnapshotIsBusy(snapshot_name=snapshot.name)):
            self._cluster.delete_snapshot(reference(snapshot.volume), reference(snapshot))

    @_cinder_errors()
    def revert_to_snapshot(self, context: object, volume: Volume, snapshot: Snapshot) -> None:
        self._cluster.revert(reference(volume), reference(snapshot))

    def snapshot_revert_use_temp_snapshot(self) -> bool:
        """A revert is atomic, so Cinder needs no snapshot to recover from a partial one."""
        return False

    # Groups. Ashlar has no object for one, so Cinder's generic code does the rest.

    @_cinder_errors()
    def create_group_snapshot(
        self, context: object, group_snapshot: GroupSnapshot, snapshots: Sequence[Snapshot]
    ) -> tuple[ModelUpdate, list[ModelUpdate]]:
        volumes = [reference(each.volume) for each in snapshots]
        taken = self._cluster.create_snapshots(volumes, group_snapshot_name(group_snapshot.id), {}) if volumes else []
        updates: list[ModelUpdate] = []
        for snapshot, volume, created in zip(snapshots, volumes, taken):
            self._cluster.label_snapshot(volume, by_id(created["id"]), {LABEL: snapshot.id})
            updates.append({"id": snapshot.id, "status": "available", "provider_id": created["id"]})
        return {"status": "available"}, updates

    # Attachments

    def copy_volume_to_image(self, context: object, volume: Volume, image_service: object, image_meta: object) -> None:
        """Upload an attached volume from a temporary clone.

        Cinder attaches the volume without an attachment record. If an instance on the same host has it, the detachment
        afterwards would remove that instance's device and mapping.
        """
        if not volume.volume_attachment:
            super().copy_volume_to_image(context, volume, image_service, image_meta)
            return
        clone = self._create_temp_cloned_volume(context, volume)
        try:
            super().copy_volume_to_image(context, clone, image_service, image_meta)
        finally:
            self.delete_volume(clone)
            clone.destroy()

    def create_export(self, context: object, volume: Volume, connector: Connector) -> None:
        """One target serves all volumes, so only ``initialize_connection`` has work to do."""

    def ensure_export(self, context: object, volume: Volume) -> None:
        """Mappings are persistent."""

    def remove_export(self, context: object, volume: Volume) -> None:
        """See ``create_export``."""

    @_cinder_errors()
    def initialize_connection(self, volume: Volume, connector: Connector) -> dict[str, Any]:
        return self._attachments.connect(volume, connector)

    @_cinder_errors()
    def terminate_connection(self, volume: Volume, connector: Connector | None, **kwargs: object) -> bool:
        return self._attachments.disconnect(volume, connector)

    # Volumes and snapshots that were created outside Cinder. They keep their names, so that deleting the record of a
    # failed attempt, which has no provider_id, cannot delete their data.

    @_cinder_errors()
    def manage_existing_get_size(self, volume: Volume, existing_ref: ExistingRef) -> int:
        return whole_gib(self._manageable.volume(volume, existing_ref)["bytes"])

    @_cinder_errors()
    def manage_existing(self, volume: Volume, existing_ref: ExistingRef) -> ModelUpdate:
        with lock("manage"):
            found = self._manageable.volume(volume, existing_ref)
            size_gib = whole_gib(found["bytes"])
            target = by_id(found["identity"])
            self._cluster.set_qos(target, _limits(volume.volume_type_id, size_gib))
            self._cluster.grow(target, size_gib * GIB)
            self._cluster.label_volume(target, {LABEL: volume.name_id})
        return {"provider_id": found["identity"]}

    @_cinder_errors()
    def unmanage(self, volume: Volume) -> None:
        own = self._find_own(volume)
        if own is not None:
            self._cluster.label_volume(own, {LABEL: None})

    @_cinder_errors()
    def manage_existing_snapshot_get_size(self, snapshot: Snapshot, existing_ref: ExistingRef) -> int:
        return whole_gib(self._manageable.snapshot(snapshot, existing_ref)["bytes"])

    @_cinder_errors()
    def manage_existing_snapshot(self, snapshot: Snapshot, existing_ref: ExistingRef) -> ModelUpdate:
        with lock("manage"):
            found = self._manageable.snapshot(snapshot, existing_ref)
            self._cluster.label_snapshot(reference(snapshot.volume), by_id(found["id"]), {LABEL: snapshot.id})
        return {"provider_id": found["id"]}

    @_cinder_errors()
    def unmanage_snapshot(self, snapshot: Snapshot) -> None:
        with ignoring("not_found"):
            self._cluster.label_snapshot(reference(snapshot.volume), reference(snapshot), {LABEL: None})

    @_cinder_errors()
    def get_manageable_volumes(self, cinder_volumes: Iterable[Volume], *page: Any) -> Any:
        return volume_utils.paginate_entries_list(self._manageable.volumes(cinder_volumes), *page)

    @_cinder_errors()
    def get_manageable_snapshots(self, cinder_snapshots: Iterable[Snapshot], *page: Any) -> Any:
        return volume_utils.paginate_entries_list(self._manageable.snapshots(cinder_snapshots), *page)
