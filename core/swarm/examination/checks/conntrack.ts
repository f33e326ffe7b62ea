/** Is the kernel's table of tracked connections full? A machine with a full table drops new connections. */
import { type Check, valuesOf } from '../evidence';

/**
 * Prints the table's count, then its limit. Uses sed, as the shell's `read` takes one byte at a time, and these files
 * return nothing after the first read.
 */
const SCRIPT = `
cd /proc/sys/net/netfilter 2>/dev/null || exit 0
sed 's/^/conntrack=/' nf_conntrack_count nf_conntrack_max 2>/dev/null`;

/**
 * From this share of its limit on, the table counts as full. The kernel evicts unconfirmed entries from a full table,
 * so the count stays a little below the limit.
 */
const FULL = 0.95;

export const conntrack: Check = {
  question: { about: 'how many connections it has', script: SCRIPT },
  judge({ answers }) {
    const [count = 0, limit = 0] = valuesOf(answers, 'conntrack').map(Number);
    if (!(limit > 0 && count >= FULL * limit)) return undefined;
    return {
      cause: `its conntrack table is full (${count} of ${limit} entries), so it drops new connections`,
      fix: 'raise net.netfilter.nf_conntrack_max, and keep the new value under hosts.sysctl',
    };
  },
};
