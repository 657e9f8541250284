// Preloaded into the process of one seed: replaces the operating system's entropy and clocks.
//
// It is in C because exporting these symbols from Rust takes unsafe code, which the workspace forbids.

#include <stdlib.h>
#include <sys/resource.h>
#include <sys/types.h>
#include <time.h>

// Seeds std's hash maps (and through them tokio), rand and uuid.
ssize_t getrandom(void *buffer, size_t length, unsigned flags) {
    // Per thread, so that what the test harness draws does not affect the simulation.
    static _Thread_local unsigned state, is_seeded;
    (void)flags;
    if (!is_seeded) {
        state = strtoull(getenv("HUBBUB_SIM_SEED"), NULL, 10);
        is_seeded = 1;
    }
    for (size_t at = 0; at < length; at++) {
        ((unsigned char *)buffer)[at] = rand_r(&state);
    }
    return length;
}

// Real time stands still, so that the machine's speed has no effect. Timers use tokio's virtual clock.
int clock_gettime(clockid_t clock, struct timespec *now) {
    (void)clock;
    *now = (struct timespec){.tv_sec = 1800000000};
    return 0;
}

// A busy loop stops the virtual clock, so no timeout would end it.
__attribute__((constructor)) static void limit_cpu_seconds(void) {
    setrlimit(RLIMIT_CPU, &(struct rlimit){.rlim_cur = 120, .rlim_max = 120});
}
