# shellcheck shell=sh disable=SC2154 # contexts.sh comes first
# Removes the copies of build contexts whose names begin with one of the parameters.
set -eu
for prefix; do rm -rf -- "${copies:?}/${prefix:?}"*; done
