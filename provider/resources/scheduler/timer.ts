/** The files that make a manager start the scheduled jobs of a stack. */
import { type SchedulerInputs } from '../../../core/settings/values';
import { DEFAULT_TIME_ZONE } from '../../../core/swarm/schedules/marks';
import { PROGRAM_TEXT } from '../../../operations/schedules/program';
import paths from '../../../operations/schedules/timer/paths.sh';
import { packages } from '../host/packages';
import { type Part } from '../host/parts';
import inspectScript from './scripts/inspect.sh';
import installScript from './scripts/install.sh';

/**
 * The unit that starts the jobs that are due. Its two log levels keep systemd's own lines about each start out of the
 * journal.
 */
const service = (stack: string): string => `# Written by Pulumi.
[Unit]
Description=Start the scheduled jobs of the stack ${stack}
After=docker.service

[Service]
Type=oneshot
ExecCondition=systemctl is-active --quiet docker.service
ExecStart=/usr/local/sbin/swarm-schedules-${stack} tick ${stack}
TimeoutStartSec=3min
SyslogLevel=notice
LogLevelMax=notice`;

/**
 * Fires every minute. It has no schedule of its own: the schedules are stored in the swarm, so managers can't disagree
 * about them. In UTC, no hour is skipped or repeated.
 */
const timer = (stack: string): string => `# Written by Pulumi.
[Unit]
Description=Start the scheduled jobs of the stack ${stack}

[Timer]
OnCalendar=*:*:00 UTC
AccuracySec=100ms

[Install]
WantedBy=timers.target`;

/** Returns the scripts that inspect and install a manager's timer, for `setUp` in host/set-up.ts. */
export function timerPart({ stack, timeZones = [] }: Pick<SchedulerInputs, 'stack' | 'timeZones'>): Part {
  const zones = timeZones.filter((zone) => zone !== DEFAULT_TIME_ZONE);
  const variables = {
    STACK: stack,
    TIME_ZONES: zones.join('\n'),
    PROGRAM: PROGRAM_TEXT,
    SERVICE: service(stack),
    TIMER: timer(stack),
  };
  return {
    name: 'schedules',
    inspectScript: paths + inspectScript,
    setupScripts: [
      packages(['curl', ...(zones.length > 0 ? ['tzdata'] : [])]),
      { script: paths + installScript, variables },
    ],
  };
}
