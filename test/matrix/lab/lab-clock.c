/* Compares the clocks of the vDSO with those of the system call, and then reads them where system calls are forbidden. */
#include <linux/seccomp.h>
#include <stdio.h>
#include <sys/prctl.h>
#include <sys/syscall.h>
#include <time.h>
#include <unistd.h>

static long nanoseconds(struct timespec time)
{
	return time.tv_sec * 1000000000L + time.tv_nsec;
}

static int is_in_order(clockid_t clock)
{
	struct timespec before, now, after;
	for (int round = 0; round < 20000; round++) {
		syscall(SYS_clock_gettime, clock, &before);
		clock_gettime(clock, &now);
		syscall(SYS_clock_gettime, clock, &after);
		if (nanoseconds(before) > nanoseconds(now) || nanoseconds(now) > nanoseconds(after))
			return 0;
	}
	return 1;
}

int main(void)
{
	struct timespec now;
	setbuf(stdout, NULL);
	puts(is_in_order(CLOCK_REALTIME) && is_in_order(CLOCK_MONOTONIC) ? "in order" : "out of order");
	/* This allows only read, write and exit. */
	if (prctl(PR_SET_SECCOMP, SECCOMP_MODE_STRICT) != 0)
		return 1;
	clock_gettime(CLOCK_MONOTONIC, &now);
	puts("read without a system call");
	syscall(SYS_exit, 0);
}
