"""Joins two TAP interfaces with a fixed delay, for kernels without netem.

    delay_line.py ONE OTHER MILLISECONDS

Prints a line when the interfaces exist, and runs until its standard input is closed.
"""

import collections
import fcntl
import os
import select
import struct
import sys
import time

TUNSETIFF = 0x400454CA
TUNSETOFFLOAD = 0x400454D0
# With a virtio header and these offloads, a frame can hold 64 KiB of a TCP stream.
IFF_TAP_NO_PI_VNET_HDR = 0x0002 | 0x1000 | 0x4000
TUN_F_CSUM_TSO4 = 0x01 | 0x02
FRAME_BYTES_MAX = 1 << 17


def open_tap(name: str) -> int:
    tap = os.open("/dev/net/tun", os.O_RDWR)
    fcntl.ioctl(tap, TUNSETIFF, struct.pack("16sH22x", name.encode(), IFF_TAP_NO_PI_VNET_HDR))
    fcntl.ioctl(tap, TUNSETOFFLOAD, TUN_F_CSUM_TSO4)
    return tap


def forward(one: int, other: int, delay: float) -> None:
    stdin = sys.stdin.fileno()
    frames: collections.deque[tuple[float, int, bytes]] = collections.deque()
    while True:
        timeout = max(0.0, frames[0][0] - time.monotonic()) if frames else None
        readable = select.select([one, other, stdin], [], [], timeout)[0]
        if stdin in readable:
            return
        for tap in readable:
            frames.append((time.monotonic() + delay, other if tap == one else one, os.read(tap, FRAME_BYTES_MAX)))
        while frames and frames[0][0] <= time.monotonic():
            _, to, frame = frames.popleft()
            try:
                os.write(to, frame)
            except OSError:
                pass  # that interface is not up yet


if __name__ == "__main__":
    taps = open_tap(sys.argv[1]), open_tap(sys.argv[2])
    print("ready", flush=True)
    forward(*taps, float(sys.argv[3]) / 1000)
