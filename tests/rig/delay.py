"""Two network devices that pass packets to each other after a delay.

It does the job of netem, which not every kernel has.
"""

import argparse
import contextlib
import fcntl
import heapq
import os
import random
import select
import struct
import time

TUNSETIFF = 0x400454CA
IFF_TUN, IFF_NO_PI = 0x0001, 0x1000
# Beyond this, packets are lost.
PACKETS_MAX = 10_000
# How long a packet may queue for a link with a rate.
QUEUED_S_MAX = 0.2


def device(name):
    descriptor = os.open("/dev/net/tun", os.O_RDWR)
    fcntl.ioctl(descriptor, TUNSETIFF, struct.pack("16sH22x", name.encode(), IFF_TUN | IFF_NO_PI))
    return descriptor


parser = argparse.ArgumentParser(description=__doc__)
parser.add_argument("names", nargs=2)
parser.add_argument("milliseconds", type=int)
parser.add_argument("--jitter", type=int, default=0, help="milliseconds more or less, which reorders packets")
parser.add_argument("--loss", type=float, default=0, help="share of packets that are lost")
parser.add_argument("--duplicates", type=float, default=0, help="share of packets that arrive twice")
parser.add_argument("--longest", type=int, default=65536, help="bytes beyond which a packet is lost")
parser.add_argument("--rate", type=float, default=float("inf"), help="bytes a second")
link = parser.parse_args()

one, two = map(device, link.names)
waiting, busy_until = [], 0.0
while True:
    timeout = max(0, waiting[0][0] - time.monotonic()) if waiting else None
    for source in select.select([one, two], [], [], timeout)[0]:
        packet, now = os.read(source, 65536), time.monotonic()
        is_full = len(waiting) >= PACKETS_MAX or busy_until - now > QUEUED_S_MAX
        if is_full or len(packet) > link.longest or random.random() < link.loss:
            continue
        busy_until = max(busy_until, now) + len(packet) / link.rate
        for _ in range(2 if random.random() < link.duplicates else 1):
            delay = (link.milliseconds + random.uniform(-link.jitter, link.jitter)) / 1000
            heapq.heappush(waiting, (busy_until + delay, two if source == one else one, packet))
    while waiting and waiting[0][0] <= time.monotonic():
        _, destination, packet = heapq.heappop(waiting)
        # A device that is down loses the packet.
        with contextlib.suppress(OSError):
            os.write(destination, packet)
