/*
 * Tests whether AVX-512 registers survive a signal handler that changes them. Prints how many of 100 signals have
 * changed the registers of the interrupted program, or `no AVX-512`.
 */
#include <signal.h>
#include <stdint.h>
#include <stdio.h>
#include <sys/time.h>

static volatile int signals;

static void set_registers(uint64_t value)
{
	__asm__ volatile("kmovq %0, %%k3\n vpbroadcastq %0, %%zmm20" ::"r"(value));
}

static void handle(int signal)
{
	(void)signal;
	signals++;
	set_registers(0);
}

int main(void)
{
	const struct itimerval interval = {{0, 10000}, {0, 10000}};
	int changed = 0;
	if (!__builtin_cpu_supports("avx512bw")) {
		puts("no AVX-512");
		return 0;
	}
	signal(SIGALRM, handle);
	setitimer(ITIMER_REAL, &interval, NULL);
	while (signals < 100) {
		uint64_t mask, vector;
		/* The loop takes long enough to be interrupted by most signals. */
		__asm__ volatile("kmovq %2, %%k3\n vpbroadcastq %2, %%zmm20\n mov $100000, %%rcx\n"
				 "1: dec %%rcx\n jnz 1b\n kmovq %%k3, %0\n vextracti32x4 $0, %%zmm20, %%xmm0\n movq %%xmm0, %1"
				 : "=&r"(mask), "=&r"(vector)
				 : "r"((uint64_t)42)
				 : "rcx", "xmm0");
		changed += mask != 42 || vector != 42;
	}
	printf("%d\n", changed);
	return 0;
}
