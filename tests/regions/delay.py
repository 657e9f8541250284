"""Two network devices that pass packets to each other after a delay: `delay.py NAME NAME MILLISECONDS`.

It does the job of netem, which not every kernel has.
"""

import contextlib
import fcntl
import os
import select
import struct
import sys
import time
from collections import deque

TUNSETIFF = 0x400454CA
IFF_TUN, IFF_NO_PI = 0x0001, 0x1000
# Beyond this, the oldest packets are lost.
PACKETS_MAX = 10_000


def device(name):
    descriptor = os.open("/dev/net/tun", os.O_RDWR)
    fcntl.ioctl(descriptor, TUNSETIFF, struct.pack("16sH22x", name.encode(), IFF_TUN | IFF_NO_PI))
    return descriptor


one, two, delay = device(sys.argv[1]), device(sys.argv[2]), int(sys.argv[3]) / 1000
waiting = deque(maxlen=PACKETS_MAX)
while True:
    timeout = max(0, waiting[0][0] - time.monotonic()) if waiting else None
    for source in select.select([one, two], [], [], timeout)[0]:
        waiting.append((time.monotonic() + delay, two if source == one else one, os.read(source, 65536)))
    while waiting and waiting[0][0] <= time.monotonic():
        _, destination, packet = waiting.popleft()
        # A device that is down loses the packet.
        with contextlib.suppress(OSError):
            os.write(destination, packet)
