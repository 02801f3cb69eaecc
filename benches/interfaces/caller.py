"""Checks each file in the arguments, and prints the seconds and whether it passed."""

import sys
import time

import tribunal

for path in sys.argv[1:]:
    start = time.perf_counter()
    result = tribunal.check(path)
    str(result)
    print(time.perf_counter() - start, "true" if result.verdict == "consistent" else "false")
