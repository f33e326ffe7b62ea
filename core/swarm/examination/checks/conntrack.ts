/** Has the kernel room for more connections? */
import { type Check, valuesOf } from '../evidence';

/** Not by `read`, which takes one byte at a time: these files give no second one. */
const SCRIPT = `
cd /proc/sys/net/netfilter 2>/dev/null || exit 0
sed 's/^/conntrack=/' nf_conntrack_count nf_conntrack_max 2>/dev/null`;

/** The kernel evicts unconfirmed entries from a full table, so the count stays a little below the limit. */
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
