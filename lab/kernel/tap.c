/*
 * Library for LD_PRELOAD that keeps a machine's network working after a lost packet. If reading or writing the tap
 * fails once, the driver of User-Mode Linux gives up the device for good, without a message, and then uses all of its
 * processor (`in_error` in arch/um/drivers/vector_kern.c). That happens whenever a packet arrives while no memory is
 * free, as when a large file is copied: the driver then reads the packet into `drop_buffer`, which it never allocates.
 *
 * Fix: such a packet is dropped, as a network card would do. Only this driver calls readv and writev, and for it, a
 * result of 0 means that no packet was transferred.
 */
#define _GNU_SOURCE
#include <errno.h>
#include <string.h>
#include <sys/syscall.h>
#include <sys/uio.h>
#include <unistd.h>

/* Longer than the header that the tap puts before a packet. The tap discards what doesn't fit. */
#define DROPPED_SIZE 32

/* Writes a line to the console's log, unless it repeats the last one. Without stdio: the kernel's stacks are small. */
static void report_drop(const char *reason)
{
	static const char *last;
	static const char start[] = "lab: dropped a packet: ";
	struct iovec line[] = {{(void *)start, strlen(start)}, {(void *)reason, strlen(reason)}, {"\n", 1}};
	if (reason != last)
		syscall(SYS_writev, STDERR_FILENO, line, 3);
	last = reason;
}

static ssize_t transfer(long call, int tap, const struct iovec *parts, int count)
{
	ssize_t size = syscall(call, tap, parts, count);
	if (size < 0 && errno != EAGAIN)
		report_drop(strerror(errno));
	return size < 0 ? 0 : size;
}

ssize_t readv(int tap, const struct iovec *parts, int count)
{
	static char dropped[DROPPED_SIZE];
	if (parts[0].iov_base)
		return transfer(SYS_readv, tap, parts, count);
	ssize_t size = transfer(SYS_readv, tap, &(struct iovec){dropped, sizeof(dropped)}, 1);
	if (size > 0)
		report_drop("no free memory");
	return size;
}

ssize_t writev(int tap, const struct iovec *parts, int count)
{
	return transfer(SYS_writev, tap, parts, count);
}
