"""HTTPS requests to a cluster, with retries and failover between its nodes."""

from __future__ import annotations

import http.client
import json
import logging
import ssl
import time
import urllib.parse
import uuid
from typing import Any, Mapping, NamedTuple, Sequence

LOG = logging.getLogger(__name__)

DEFAULT_PORT = 7480

# Includes the TLS handshake, so that a node whose process hangs is skipped after this time.
CONNECT_SECONDS = 5.0

# A node starts no step of a change after 15 s, and a step takes at most 20 s.
RESPONSE_SECONDS = 40.0

RETRY_PAUSE_SECONDS = 0.5

# Conflicts that end without the caller's help: a change of the volume's owner, or an overloaded node.
TRANSIENT_CODES = ("stale", "timed_out")


class AshlarError(Exception):
    """A failure whose message is meant for the operator. It never contains a secret."""


class ApiError(AshlarError):
    """An error response. ``code`` is one of the API's error codes."""

    def __init__(self, status: int, code: str, message: str) -> None:
        super().__init__(f"{message} ({code})")
        self.status = status
        self.code = code


class Address(NamedTuple):
    host: str
    port: int

    @classmethod
    def parse(cls, text: str) -> Address:
        """Parse ``[https://]HOST[:PORT]``. An IPv6 address is in brackets."""
        try:
            url = urllib.parse.urlsplit(text if "://" in text else f"https://{text}")
            if url.scheme == "https" and url.hostname and url.path in ("", "/"):
                return cls(url.hostname, url.port or DEFAULT_PORT)
        except ValueError:
            pass
        raise AshlarError(f"'{text}' is not the HTTPS address of a node; write HOST, HOST:PORT or [IPV6]:PORT")

    def __str__(self) -> str:
        return f"[{self.host}]:{self.port}" if ":" in self.host else f"{self.host}:{self.port}"


class Client:
    """Sends each request to the node that answered last, and to the others if that one fails.

    Safe for concurrent use: every request has its own connection.
    """

    def __init__(self, nodes: Sequence[Address], tls: ssl.SSLContext, token: str, retry_seconds: float) -> None:
        self._nodes = nodes
        self._tls = tls
        self._token = token
        self._retry_seconds = retry_seconds
        self._preferred = 0

    def request(self, method: str, path: str, body: Mapping[str, object] | None = None) -> Any:
        """Return the decoded response, or None if it has no body.

        All attempts share an idempotency key, so one that a node executes late cannot undo a newer change. Raises
        ApiError if the cluster refuses the request, and AshlarError if no node completes it in time.
        """
        key = str(uuid.uuid4())
        deadline = time.monotonic() + self._retry_seconds
        while True:
            failures: dict[Address, Exception] = {}
            first = self._preferred
            for index in [*range(first, len(self._nodes)), *range(first)]:
                node = self._nodes[index]
                try:
                    return self._send(node, method, path, body, key)
                except ApiError as error:
                    if error.code == "done_before":
                        # Only the response is lost. The driver's requests are idempotent, so a new one gets it.
                        key = str(uuid.uuid4())
                    elif error.status < 500 and error.code not in TRANSIENT_CODES:
                        raise
                    failures[node] = error
                except (OSError, http.client.HTTPException) as error:
                    failures[node] = error
                LOG.warning("%s %s failed on %s: %s", method, path, node, failures[node])
                self._preferred = (index + 1) % len(self._nodes)
            details = "; ".join(f"{node}: {error}" for node, error in failures.items())
            if all(isinstance(error, ssl.SSLCertVerificationError) for error in failures.values()):
                raise AshlarError(f"no node has a trusted certificate ({details}); check ashlar_ca_file and ashlar_api")
            if time.monotonic() >= deadline:
                raise AshlarError(f"no node completed {method} {path} ({details}); check 'ashlar status'")
            time.sleep(RETRY_PAUSE_SECONDS)

    def _send(self, node: Address, method: str, path: str, body: Mapping[str, object] | None, key: str) -> Any:
        headers = {"Authorization": f"Bearer {self._token}"}
        if method != "GET":
            headers["Idempotency-Key"] = key
        if body is not None:
            headers["Content-Type"] = "application/json"
        connection = http.client.HTTPSConnection(node.host, node.port, timeout=CONNECT_SECONDS, context=self._tls)
        try:
            connection.connect()
            connection.sock.settimeout(RESPONSE_SECONDS)
            connection.request(method, path, None if body is None else json.dumps(body).encode(), headers)
            response = connection.getresponse()
            data = response.read()
        finally:
            connection.close()
        LOG.debug("%s %s on %s: %d", method, path, node, response.status)
        return _decode(response.status, data)


def _decode(status: int, data: bytes) -> Any:
    if status == http.HTTPStatus.NO_CONTENT:
        return None
    try:
        decoded = json.loads(data)
        if status < 300:
            return decoded
        error = ApiError(status, decoded["code"], f"{decoded['message']}; {decoded['remedy']}")
    except (ValueError, KeyError, TypeError):
        raise http.client.HTTPException(f"the response with status {status} is not from Ashlar's API") from None
    raise error
