"""Mistakes in cinder.conf and in QoS specs get an error that names them."""

import types
import unittest

from ashlar_cinder import qos
from ashlar_cinder.client import AshlarError
from ashlar_cinder.options import OPTIONS, Settings


class SettingsTest(unittest.TestCase):
    def test_names_the_wrong_option_but_no_secret(self) -> None:
        base = {option.name: option.default for option in OPTIONS}
        base.update(ashlar_api=["127.0.0.1"], ashlar_token="s3cret", ashlar_ca_file=__file__)
        mistakes = [
            ("ashlar_api", []),
            ("ashlar_token", None),
            ("ashlar_token", "s3cret\ncontinued"),
            ("ashlar_chap_key", "s3cret"),
            ("ashlar_portal_networks", ["192.0.2.1/24"]),
            ("ashlar_ca_file", "/nonexistent"),
            ("ashlar_ca_file", __file__),
        ]
        for option, value in mistakes:
            with self.subTest(option=option, value=value):
                with self.assertRaisesRegex(AshlarError, f"^{option}") as raised:
                    Settings.read(types.SimpleNamespace(**{**base, option: value}))
                self.assertNotIn("s3cret", str(raised.exception))


class QosTest(unittest.TestCase):
    def test_a_limit_per_gib_has_a_minimum_and_replaces_the_fixed_one(self) -> None:
        specs = {"total_iops_sec": "50", "total_iops_sec_per_gb": "100", "total_iops_sec_per_gb_min": "250"}
        self.assertEqual([qos.limits("back-end", specs, size)["iops"] for size in (1, 3)], [250, 300])

    def test_zero_is_unlimited(self) -> None:
        self.assertEqual(qos.limits("back-end", {"total_iops_sec": "0", "burst_seconds": "5"}, 1), {})

    def test_leaves_front_end_limits_to_nova(self) -> None:
        specs = {"total_iops_sec": "50", "read_iops_sec": "20"}
        self.assertEqual(qos.limits("front-end", specs, 1), {})
        self.assertEqual(qos.limits("both", specs, 1), {"iops": 50})

    def test_refuses_what_it_cannot_enforce(self) -> None:
        for key, value in (("read_iops_sec", "20"), ("total_iops_sec", "-1"), ("total_bytes_sec", "1MiB")):
            with self.subTest(key), self.assertRaisesRegex(AshlarError, key):
                qos.limits("back-end", {key: value}, 1)
