"""What differs between iSCSI and NVMe/TCP: a host's name, and the connection properties for os-brick."""

from __future__ import annotations

import abc
import hashlib
import hmac
import ipaddress
from typing import Any

from ashlar_cinder import schemas
from ashlar_cinder.client import Address, AshlarError
from ashlar_cinder.cluster import Cluster, by_id
from ashlar_cinder.objects import Connector
from ashlar_cinder.options import Settings

DEFAULT_BLOCK_BYTES = 512


class Transport(abc.ABC):
    storage_protocol: str
    _driver_volume_type: str
    _connector_key: str
    _initiator_file: str

    def __init__(self, cluster: Cluster, settings: Settings, status: schemas.Status) -> None:
        self._cluster = cluster
        self._settings = settings
        self._target = status["target"]
        self._subsystem = status.get("subsystemNqn")

    def initiator(self, connector: Connector | None) -> str | None:
        """Return the name with which the host connects, if it has one for this protocol."""
        return (connector or {}).get(self._connector_key) or None

    def portals(self, owner: int | None = None) -> list[Address]:
        """Return the portals of all nodes, best first: a host without multipathing uses the first that works.

        Nodes that are down are included, because the host reuses the list whenever it connects the volume again.
        """
        nodes = sorted(self._cluster.nodes(), key=lambda node: (not node["up"], node["id"] != owner))
        portals = [Address.parse(portal) for node in nodes for portal in self._portals_of(node["addresses"])]
        networks = self._settings.portal_networks
        if networks:
            portals = [p for p in portals if any(ipaddress.ip_address(p.host) in network for network in networks)]
        if not portals:
            raise AshlarError(
                f"no node has an {self.storage_protocol} portal to offer;"
                " compare ashlar_protocol and ashlar_portal_networks with 'ashlar node show'"
            )
        return portals

    def attach(self, reference: str, connector: Connector) -> dict[str, Any]:
        """Map a volume to the connector's host, and return the connection information."""
        initiator = self.initiator(connector)
        if initiator is None:
            raise AshlarError(
                f"host {connector.get('host')} reports no '{self._connector_key}'; set up {self._initiator_file} on it"
            )
        volume = self._cluster.volume(reference)
        portals = self.portals(volume["owner"])
        host = self._cluster.ensure_host(initiator)
        if host.get("fenced"):
            raise AshlarError(f"host {host['name']} is fenced; restart it, then run 'ashlar host unfence'")
        data = self._authenticate(host["name"])
        lun = self._cluster.map(by_id(volume["identity"]), host["name"])
        data.update(self._properties(volume, lun, portals, initiator), discard=True)
        block_bytes = volume["logicalBlockBytes"]
        if block_bytes != DEFAULT_BLOCK_BYTES:
            data.update(logical_block_size=str(block_bytes), physical_block_size=str(block_bytes))
        return {"driver_volume_type": self._driver_volume_type, "data": data}

    def _authenticate(self, host: str) -> dict[str, Any]:
        """Set the host's secret, if it is to have one, and return the properties that carry it."""
        return {}

    @abc.abstractmethod
    def _portals_of(self, addresses: schemas.Addresses) -> list[str]:
        ...

    @abc.abstractmethod
    def _properties(self, volume: schemas.Volume, lun: int, portals: list[Address], initiator: str) -> dict[str, Any]:
        ...


class Iscsi(Transport):
    storage_protocol = "iSCSI"
    _driver_volume_type = "iscsi"
    _connector_key = "initiator"
    _initiator_file = "/etc/iscsi/initiatorname.iscsi"

    def _authenticate(self, host: str) -> dict[str, Any]:
        if self._settings.chap_key is None:
            return {}
        # The API never returns a secret, and all of a host's volumes share its sessions, so it must be reproducible.
        secret = hmac.new(self._settings.chap_key.encode(), host.encode(), hashlib.sha256).hexdigest()[:32]
        self._cluster.set_chap(host, secret)
        return {"auth_method": "CHAP", "auth_username": host, "auth_password": secret}

    def _portals_of(self, addresses: schemas.Addresses) -> list[str]:
        return addresses["iscsiPortals"]

    def _properties(self, volume: schemas.Volume, lun: int, portals: list[Address], initiator: str) -> dict[str, Any]:
        return {
            "target_discovered": False,
            "target_iqn": self._target,
            "target_portal": str(portals[0]),
            "target_lun": lun,
            "target_iqns": [self._target] * len(portals),
            "target_portals": [str(portal) for portal in portals],
            "target_luns": [lun] * len(portals),
        }


class NvmeTcp(Transport):
    # For this name, Cinder tells Nova that volumes share a subsystem, and Nova then serializes attaching and detaching.
    storage_protocol = "NVMe-oF"
    _driver_volume_type = "nvmeof"
    _connector_key = "nqn"
    _initiator_file = "/etc/nvme/hostnqn"

    def _portals_of(self, addresses: schemas.Addresses) -> list[str]:
        return addresses["nvmePortals"]

    def _properties(self, volume: schemas.Volume, lun: int, portals: list[Address], initiator: str) -> dict[str, Any]:
        return {
            "target_nqn": self._subsystem,
            "host_nqn": initiator,
            "portals": [(portal.host, str(portal.port), "tcp") for portal in portals],
            "vol_uuid": volume["identity"],
            "ns_id": str(volume["id"]),
        }


TRANSPORTS: dict[str, type[Transport]] = {"iscsi": Iscsi, "nvme-tcp": NvmeTcp}
