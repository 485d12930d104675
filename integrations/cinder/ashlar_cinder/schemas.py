"""The fields of the API's responses that the driver reads. An optional field may be absent; read it with ``get``."""

from __future__ import annotations

from typing import TypedDict


class Identity(TypedDict):
    role: str
    project: str | None


class Quotas(TypedDict):
    bytes: int | None


class Project(TypedDict):
    quotas: Quotas


class Pool(TypedDict):
    replicas: int


class Addresses(TypedDict):
    iscsiPortals: list[str]
    nvmePortals: list[str]


class Node(TypedDict):
    id: int
    up: bool
    addresses: Addresses


class Mapping(TypedDict):
    host: str


class Host(TypedDict):
    name: str
    nqns: list[str] | None
    fenced: bool | None


class Volume(TypedDict):
    id: int
    name: str
    identity: str
    pool: str
    bytes: int
    logicalBlockBytes: int
    owner: int
    mappings: list[Mapping]
    anyHostLun: int | None
    imported: int | None
    labels: dict[str, str] | None


class Snapshot(TypedDict):
    volumeIdentity: str
    name: str
    id: str
    bytes: int
    labels: dict[str, str] | None


class Space(TypedDict):
    capacityBytes: int
    usedBytes: int


class Status(TypedDict):
    target: str
    subsystemNqn: str | None
    space: Space
    volumes: list[Volume]
