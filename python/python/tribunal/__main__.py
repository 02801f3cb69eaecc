"""The program ``tribunal``: the same as the one that cargo installs."""

import signal
import sys

from tribunal import _native


def main() -> int:
    """Run the program with the arguments of this process."""
    # The interpreter would hold an interrupt back until the program has ended.
    if signal.getsignal(signal.SIGINT) != signal.SIG_IGN:
        signal.signal(signal.SIGINT, signal.SIG_DFL)
    return _native.main(["tribunal", *sys.argv[1:]])


if __name__ == "__main__":
    sys.exit(main())
