/*
 * Fills AVX-512 registers, lets another process and a signal handler run, and prints how often they have changed. The C
 * library's strlen and memcpy depend on them. Prints 0 on a processor without AVX-512.
 */
#include <signal.h>
#include <stdint.h>
#include <stdio.h>
#include <sys/syscall.h>
#include <unistd.h>

static void overwrite(int signal)
{
	(void)signal;
	__asm__ volatile("kxorw %k0, %k0, %k0; kxorw %k7, %k7, %k7; vpxord %zmm31, %zmm31, %zmm31");
}

/* Returns true if the registers still have the value after a system call. */
static int survives(uint32_t value, long call, long first, long second)
{
	uint32_t k0, k7, vector;
	__asm__ volatile("kmovw %[value], %%k0; kmovw %[value], %%k7; vmovd %[value], %%xmm31; syscall;"
			 "kmovw %%k0, %[k0]; kmovw %%k7, %[k7]; vmovd %%xmm31, %[vector]"
			 : [k0] "=r"(k0), [k7] "=r"(k7), [vector] "=r"(vector), "+a"(call)
			 : [value] "r"(value), "D"(first), "S"(second)
			 : "rcx", "r11", "memory");
	return k0 == value && k7 == value && vector == value;
}

int main(void)
{
	static const long millisecond[] = {0, 1000000};
	int changes = 0;
	signal(SIGUSR1, overwrite);
	pid_t other = fork();
	while (other == 0)
		getppid();
	for (uint32_t value = 1; value <= 100 && __builtin_cpu_supports("avx512f"); value++) {
		changes += !survives(value, SYS_nanosleep, (long)millisecond, 0);
		changes += !survives(value, SYS_kill, getpid(), SIGUSR1);
	}
	if (other > 0)
		kill(other, SIGKILL);
	printf("%d\n", changes);
	return other < 0;
}
