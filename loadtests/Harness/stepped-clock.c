/* Adds seconds to the wall clock of the processes of one node of a local ring (SteppedClocks.cs). These start in the node's folder, and
 * the file with that name in $CONNECT_CLOCKS has the seconds. Monotonic clocks stay, as in a real step. libfaketime cannot be used,
 * because it breaks the timed waits of .NET. */
#define _GNU_SOURCE
#include <dlfcn.h>
#include <fcntl.h>
#include <limits.h>
#include <pthread.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/time.h>
#include <time.h>
#include <unistd.h>

/* Ten years. A smaller deadline is one of the monotonic clock, which begins when the machine starts. */
#define LONGEST_UPTIME 315360000

/* The C library's function of this name. */
#define ORIGINAL(name) ({ static typeof(&name) found; found ? found : (found = dlsym(RTLD_NEXT, #name)); })

static const volatile int64_t *shared;

static int64_t seconds(void) { return shared ? *shared : 0; }

__attribute__((constructor)) static void find_node(void) {
    char folder[PATH_MAX], path[2 * PATH_MAX];
    const char *clocks = getenv("CONNECT_CLOCKS");
    if (!clocks || !getcwd(folder, sizeof folder)) return;
    snprintf(path, sizeof path, "%s%s.seconds", clocks, strrchr(folder, '/'));
    int file = open(path, O_RDONLY);
    if (file < 0) return;
    void *mapped = mmap(NULL, sizeof *shared, PROT_READ, MAP_SHARED, file, 0);
    if (mapped != MAP_FAILED) shared = mapped;
    close(file);
}

int clock_gettime(clockid_t clock, struct timespec *value) {
    if (ORIGINAL(clock_gettime)(clock, value) != 0) return -1;
    if (clock == CLOCK_REALTIME || clock == CLOCK_REALTIME_COARSE) value->tv_sec += seconds();
    return 0;
}

int gettimeofday(struct timeval *value, void *zone) {
    if (ORIGINAL(gettimeofday)(value, zone) != 0) return -1;
    value->tv_sec += seconds();
    return 0;
}

time_t time(time_t *copy) {
    time_t value = ORIGINAL(time)(NULL) + seconds();
    return copy ? *copy = value : value;
}

/* The kernel compares deadlines with the real clock. */
static struct timespec unstepped(struct timespec deadline) {
    if (deadline.tv_sec > LONGEST_UPTIME && deadline.tv_sec < INT64_MAX / 2) deadline.tv_sec -= seconds();
    return deadline;
}

int pthread_cond_timedwait(pthread_cond_t *condition, pthread_mutex_t *mutex, const struct timespec *deadline) {
    struct timespec real = unstepped(*deadline);
    return ORIGINAL(pthread_cond_timedwait)(condition, mutex, &real);
}

int pthread_cond_clockwait(pthread_cond_t *condition, pthread_mutex_t *mutex, clockid_t clock, const struct timespec *deadline) {
    struct timespec real = unstepped(*deadline);
    return ORIGINAL(pthread_cond_clockwait)(condition, mutex, clock, &real);
}
