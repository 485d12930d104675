"""The driver's options in cinder.conf."""

from __future__ import annotations

import dataclasses
import ipaddress
import re
import ssl
from typing import Any

from oslo_config import cfg

from ashlar_cinder.client import Address, AshlarError, Client

CHAP_KEY_LENGTH_MIN = 16

OPTIONS = [
    cfg.ListOpt("ashlar_api", default=[], help="API addresses of several nodes, as HOST or HOST:PORT."),
    cfg.StrOpt("ashlar_token", secret=True, help="An operator token of a project."),
    cfg.StrOpt("ashlar_ca_file", help="File with the cluster's CA certificate."),
    cfg.StrOpt("ashlar_pool", default="default", help="The pool in which volumes are created."),
    cfg.StrOpt("ashlar_protocol", default="iscsi", choices=["iscsi", "nvme-tcp"], help="How hosts attach volumes."),
    cfg.ListOpt(
        "ashlar_portal_networks", default=[], help="Give hosts only the portals in these networks, in CIDR notation."
    ),
    cfg.StrOpt(
        "ashlar_chap_key", secret=True, help="Require CHAP of iSCSI hosts, with secrets that are derived from this key."
    ),
    cfg.IntOpt("ashlar_retry_seconds", default=45, min=0, help="How long a failing request is retried."),
]


@dataclasses.dataclass(frozen=True)
class Settings:
    """The validated options of one back end."""

    client: Client
    pool: str
    protocol: str
    portal_networks: list[ipaddress.IPv4Network | ipaddress.IPv6Network]
    chap_key: str | None = dataclasses.field(repr=False)

    @classmethod
    def read(cls, configuration: Any) -> Settings:
        """Raises AshlarError, which names the option that is wrong."""
        for name in ("ashlar_api", "ashlar_token", "ashlar_ca_file"):
            if not getattr(configuration, name):
                raise AshlarError(f"{name} is missing; set it in the back end's section of cinder.conf")
        # http.client would put a token that is no valid header value into its error message.
        if not re.fullmatch(r"[!-~]+", configuration.ashlar_token):
            raise AshlarError("ashlar_token is malformed; give the secret that 'ashlar token create' prints")
        chap_key = configuration.ashlar_chap_key or None
        if chap_key and len(chap_key) < CHAP_KEY_LENGTH_MIN:
            raise AshlarError(f"ashlar_chap_key is too short; give at least {CHAP_KEY_LENGTH_MIN} random characters")
        try:
            networks = [ipaddress.ip_network(text) for text in configuration.ashlar_portal_networks]
        except ValueError as error:
            raise AshlarError(f"ashlar_portal_networks: {error}; write networks such as 192.0.2.0/24") from None
        try:
            tls = ssl.create_default_context(cafile=configuration.ashlar_ca_file)
        except OSError as error:
            raise AshlarError(
                f"ashlar_ca_file {configuration.ashlar_ca_file} cannot be loaded: {error};"
                " copy /etc/ashlar/tls/ca.crt from a node"
            ) from None
        nodes = [Address.parse(text) for text in configuration.ashlar_api]
        client = Client(nodes, tls, configuration.ashlar_token, configuration.ashlar_retry_seconds)
        return cls(client, configuration.ashlar_pool, configuration.ashlar_protocol, networks, chap_key)
