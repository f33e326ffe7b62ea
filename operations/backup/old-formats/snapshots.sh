# shellcheck shell=bash
# The part of the backup program that knows the snapshots of earlier releases.

# recreate_volume NAME DEFINITION: format 2 saved no definition.
recreate_volume() { if [ -e "$2" ]; then create_volume <"$2"; else docker volume create "$1" >/dev/null; fi; }

# has_lineage SNAPSHOT: releases up to 0.3.0 wrote neither this tag nor the file of note_lineage.
has_lineage() { [[ $1 == *'"size:'* ]]; }
