"""Starts jobs that mostly wait, so that their waits overlap but their work does not."""

import time

PAUSE = 3  # seconds over which the load is measured
BUSY = 0.7  # the load at which no further job starts; one working job alone causes 0.5 on two processors


def ticks():
    """Of all processors: busy, and in all. Work of low priority gives way, so it counts as idle."""
    with open("/proc/stat") as file:
        user, nice, system, idle, waiting, *others = map(int, file.readline().split()[1:9])
    busy = user + system + sum(others)
    return busy, busy + nice + idle + waiting


def busy_share():
    before = ticks()
    time.sleep(PAUSE)
    busy, total = (now - then for now, then in zip(ticks(), before))
    return busy / max(total, 1)


def results(pool, jobs, least, most, load=busy_share):
    """Yields the result of each job when it ends. `least` run at a time, and up to `most` while the processors have time to spare."""
    waiting, running = list(jobs), []
    while waiting or running:
        if waiting and (len(running) < least or (len(running) < most and load() < BUSY)):
            running.append(pool.submit(waiting.pop(0)))
        else:
            time.sleep(0.05)
        for job in [job for job in running if job.done()]:
            running.remove(job)
            yield job.result()
