#!/bin/sh
set -eu
# A folder that comes from a share is root's, and the web server is not root.
chown www-data:www-data /var/www/html/wp-content/uploads
# For installer-password.php. The kernel's UUID has 122 random bits.
(umask 077 && cat /proc/sys/kernel/random/uuid >/run/installer-password)
chown www-data /run/installer-password
exec docker-entrypoint.sh "$@"
