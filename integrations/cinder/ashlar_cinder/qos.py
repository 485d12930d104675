"""Translates Cinder's QoS specs into Ashlar's limits."""

from __future__ import annotations

from typing import Mapping

from ashlar_cinder.client import AshlarError

# The keys that Nova uses for the same limits, so that a spec can have the consumer "both".
RATES = {"total_iops_sec": "iops", "total_bytes_sec": "bytesPerSecond"}
PER_GB = "_per_gb"
MINIMUM = "_per_gb_min"
BURST = "burst_seconds"
KEYS = [rate + suffix for rate in RATES for suffix in ("", PER_GB, MINIMUM)] + [BURST]


def limits(consumer: str, specs: Mapping[str, str], size_gib: int) -> dict[str, int]:
    """Return the API's limits for a volume of this size; empty if it has none.

    A limit per GiB replaces the fixed one, as it does when Cinder computes front-end limits. Zero means unlimited.
    """
    if consumer == "front-end":
        return {}
    unknown = sorted(set(specs) - set(KEYS))
    if unknown and consumer == "back-end":
        raise AshlarError(f"QoS keys {', '.join(unknown)} are not supported; use {', '.join(KEYS)}")
    values = {key: _whole_number(key, specs.get(key, "0")) for key in KEYS}
    result = {}
    for key, field in RATES.items():
        per_gib = values[key + PER_GB]
        limit = max(per_gib * size_gib, values[key + MINIMUM]) if per_gib else values[key]
        if limit:
            result[field] = limit
    if result and values[BURST]:
        result["burstSeconds"] = values[BURST]
    return result


def _whole_number(key: str, text: str) -> int:
    if not text.strip().isdecimal():
        raise AshlarError(f"QoS key {key} is '{text}'; give a whole number, or 0 for no limit")
    return int(text)
