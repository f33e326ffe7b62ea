# shellcheck shell=bash
found='' wanted=''
for file in $(hosts_files); do
  found+=$(block "$file")$'\n'
  wanted+=$HOST_ENTRIES$'\n'
done
show_digests entries 'names of hosts' "$found" "$wanted"
