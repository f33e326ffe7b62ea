/** Does the kernel forward packets? Docker switches that on when it starts, and hardening guides switch it off again. */
import { commandLine } from '../../../command-line';
import { type Check, hasWorkingEngine, valuesOf } from '../evidence';

const SCRIPT = `
read -r forwarding </proc/sys/net/ipv4/ip_forward
echo "forwarding=$forwarding"
[ "$forwarding" != 0 ] ||
  grep -lsE '^[[:space:]]*-?net[./]ipv4[./](ip_forward|conf[./]all[./]forwarding)[[:space:]]*=[[:space:]]*0' \\
    /etc/sysctl.conf /etc/sysctl.d/*.conf /run/sysctl.d/*.conf /usr/lib/sysctl.d/*.conf | sed 's/^/no-forwarding=/'`;

export const forwarding: Check = {
  question: { about: 'whether it forwards packets', script: SCRIPT },
  judge(machine, { environment }) {
    const { name, answers } = machine;
    if (!hasWorkingEngine(machine) || !valuesOf(answers, 'forwarding').includes('0')) return undefined;
    const files = valuesOf(answers, 'no-forwarding').join(' and ');
    const switchOn = `switch it on: ${commandLine('ssh', environment, name, '--', 'sysctl -w net.ipv4.ip_forward=1')}`;
    return {
      cause:
        'net.ipv4.ip_forward is 0, so no other machine reaches its published ports, and its tasks reach nothing outside',
      fix: files === '' ? switchOn : `remove that setting from ${files}, and ${switchOn}`,
    };
  },
};
