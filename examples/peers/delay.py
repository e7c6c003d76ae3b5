"""Runs a command in a new network namespace, in which every packet to 127.0.0.1 takes half of a round trip.

    python3 delay.py ROUND_TRIP_MS COMMAND...

The packets leave through a TUN device, and a relay writes them back when they are due. It needs Linux, root and `ip`,
but no netem. This process becomes the command, and the relay ends with it.
"""
import collections
import ctypes
import fcntl
import os
import select
import signal
import struct
import subprocess
import sys
import time

CLONE_NEWNET, TUNSETIFF, IFF_TUN_NO_PI, PR_SET_PDEATHSIG, PR_SET_TIMERSLACK = 0x40000000, 0x400454CA, 0x1001, 1, 29
MAX_HELD = 10_000  # packets; as many again wait in the device, which drops further ones
# What the processes send has the incoming interface lo, and goes to the device. What the relay writes is delivered.
ROUTES = f"""
link set lo up
link set delay up mtu 65535 txqueuelen {MAX_HELD}
route add 127.0.0.1 dev delay src 127.0.0.1 table 1
rule add priority 1 iif lo lookup 1
rule add priority 2 lookup local
rule delete priority 0
"""
libc = ctypes.CDLL(None, use_errno=True)


def enter_network():
    if libc.unshare(CLONE_NEWNET) != 0:
        sys.exit("delay.py: a network namespace needs root: " + os.strerror(ctypes.get_errno()))
    device = os.open("/dev/net/tun", os.O_RDWR)
    fcntl.ioctl(device, TUNSETIFF, struct.pack("16sH22x", b"delay", IFF_TUN_NO_PI))
    for name, value in ("all/route_localnet", 1), ("all/accept_local", 1), ("all/rp_filter", 0), ("delay/rp_filter", 0):
        with open("/proc/sys/net/ipv4/conf/" + name, "w") as setting:
            setting.write(str(value))
    subprocess.run(["ip", "-batch", "-"], input=ROUTES, text=True, check=True)
    return device


def relay(device, seconds):
    libc.prctl(PR_SET_PDEATHSIG, signal.SIGKILL)
    libc.prctl(PR_SET_TIMERSLACK, 1)
    signal.signal(signal.SIGINT, signal.SIG_IGN)
    os.nice(-20)  # a network does not wait for a processor
    held = collections.deque()  # of (due time, packet)
    while True:
        wait = max(0, held[0][0] - time.monotonic()) if held else None
        if select.select([device] if len(held) < MAX_HELD else [], [], [], wait)[0]:
            held.append((time.monotonic() + seconds, os.read(device, 65535)))
        while held and held[0][0] <= time.monotonic():
            os.write(device, held.popleft()[1])


one_way, tun = float(sys.argv[1]) / 2000, enter_network()
if os.fork() == 0:
    relay(tun, one_way)
os.execvp(sys.argv[2], sys.argv[2:])
