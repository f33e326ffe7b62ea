# shellcheck shell=bash
# For scripts that meet the backup program of any release, as a machine keeps it until the next `up`.

# is_program_outdated: true for format 2, which keeps only one backup a day. Its settings lack this variable.
is_program_outdated() { ! grep -qs '^HOOK_SECONDS=' /etc/pulumi-swarm/backup/settings; }

# check_disk: programs up to 0.3.0 lack this command.
check_disk() { bash /usr/local/sbin/swarm-backup check_disk 2>/dev/null </dev/null || true; }
