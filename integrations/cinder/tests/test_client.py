"""The client's behaviour under failures that a real cluster cannot produce on demand."""

import http.server
import json
import socket
import ssl
import subprocess
import tempfile
import threading
import unittest
from typing import Any

from ashlar_cinder.client import Address, ApiError, AshlarError, Client

TOKEN = "the-secret-token"
DONE = (200, {"done": True})
DISCONNECT = (0, None)


def failure(status: int, code: str) -> tuple[int, Any]:
    return status, {"code": code, "message": "the problem", "remedy": "the remedy"}


class ScriptedNode(http.server.BaseHTTPRequestHandler):
    """Sends the server's responses in order, and records each request's idempotency key."""

    def do_DELETE(self) -> None:
        self.server.keys.append(self.headers["Idempotency-Key"])
        status, body = self.server.responses.pop(0)
        if status:
            data = body if isinstance(body, bytes) else json.dumps(body).encode()
            self.send_response(status)
            self.send_header("Content-Length", str(len(data)))
            self.end_headers()
            self.wfile.write(data)

    def log_message(self, *args: Any) -> None:
        pass


class ClientTest(unittest.TestCase):
    @classmethod
    def setUpClass(cls) -> None:
        directory = tempfile.TemporaryDirectory()
        cls.addClassCleanup(directory.cleanup)
        certificate, key = f"{directory.name}/node.crt", f"{directory.name}/node.key"
        command = "openssl req -x509 -newkey ed25519 -nodes -subj /CN=node -addext subjectAltName=IP:127.0.0.1"
        subprocess.run([*command.split(), "-out", certificate, "-keyout", key], check=True, capture_output=True)
        cls.server_tls = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
        cls.server_tls.load_cert_chain(certificate, key)
        cls.client_tls = ssl.create_default_context(cafile=certificate)

    def setUp(self) -> None:
        self.keys: list[str] = []

    def node(self, *responses: tuple[int, Any]) -> Address:
        server = http.server.HTTPServer(("127.0.0.1", 0), ScriptedNode)
        server.socket = self.server_tls.wrap_socket(server.socket, server_side=True)
        server.responses, server.keys = list(responses), self.keys
        threading.Thread(target=server.serve_forever, args=(0.01,), daemon=True).start()
        self.addCleanup(server.server_close)
        self.addCleanup(server.shutdown)
        return Address(*server.server_address)

    def client(self, *nodes: Address, retry_seconds: float = 600) -> Client:
        return Client(nodes, self.client_tls, TOKEN, retry_seconds)

    def test_retries_an_uncertain_change_with_the_same_key(self) -> None:
        first = self.node(DISCONNECT, failure(504, "not_fenced"), (502, b"<html>"))
        second = self.node(failure(503, "unknown_outcome"), failure(409, "stale"), DONE)
        self.assertEqual(self.client(first, second).request("DELETE", "/"), {"done": True})
        self.assertEqual(self.keys, [self.keys[0]] * 6)

    def test_asks_again_with_a_new_key_if_the_response_is_lost(self) -> None:
        self.client(self.node(failure(409, "done_before"), DONE)).request("DELETE", "/")
        self.assertEqual(len(set(self.keys)), 2)

    def test_skips_a_node_that_hangs_and_stays_with_the_next(self) -> None:
        hanging = socket.create_server(("127.0.0.1", 0))
        self.addCleanup(hanging.close)
        client = self.client(Address(*hanging.getsockname()), self.node(DONE, DONE))
        with self.assertLogs("ashlar_cinder.client", "WARNING") as logs:
            client.request("DELETE", "/")
            client.request("DELETE", "/")
        self.assertEqual(len(logs.records), 1)

    def test_does_not_retry_a_refusal(self) -> None:
        with self.assertRaisesRegex(ApiError, r"the problem; the remedy \(quota_exceeded\)"):
            self.client(self.node(failure(409, "quota_exceeded")), self.node(DONE)).request("DELETE", "/")

    def test_gives_up_with_each_node_s_error(self) -> None:
        nodes = self.node(failure(504, "not_fenced")), self.node(failure(503, "out_of_touch"))
        with self.assertRaisesRegex(AshlarError, "not_fenced.*out_of_touch") as raised:
            self.client(*nodes, retry_seconds=0).request("DELETE", "/")
        self.assertNotIn(TOKEN, str(raised.exception))

    def test_sends_nothing_to_a_node_with_an_untrusted_certificate(self) -> None:
        client = Client([self.node(DONE)], ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT), TOKEN, 600)
        with self.assertRaisesRegex(AshlarError, "check ashlar_ca_file"):
            client.request("DELETE", "/")
        self.assertEqual(self.keys, [])

    def test_parses_addresses(self) -> None:
        self.assertEqual(str(Address.parse("192.0.2.1")), "192.0.2.1:7480")
        self.assertEqual(str(Address.parse("https://[2001:db8::1]:1/")), "[2001:db8::1]:1")
        for text in ("http://192.0.2.1", "192.0.2.1:port", "2001:db8::1", "192.0.2.1/v1", ""):
            with self.subTest(text), self.assertRaises(AshlarError):
                Address.parse(text)
