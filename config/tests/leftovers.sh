# shellcheck shell=bash
# Part of scripts/test. It removes what tests leave behind: files in the folder $temporary, and processes that carry $mark.

# Kills the processes whose mark begins so, and names them.
sweep() {
  local round environ pid found
  for round in 1 2 3; do
    found=no
    for environ in /proc/[0-9]*/environ; do
      grep -qszE "^$1" "$environ" || continue
      pid=${environ#/proc/} pid=${pid%/environ}
      ((round > 1)) || printf 'left running, and killed: %s %s\n' "$pid" "$(tr '\0' ' ' 2>/dev/null <"/proc/$pid/cmdline" | cut -c1-150)"
      kill -KILL "$pid" 2>/dev/null || true
      found=yes
    done
    [[ $found == yes ]] || return 0
    sleep 0.2
  done
}

# A test may have mounted a disk of its own in there.
delete() {
  awk -v folder="$1/" 'index($2, folder) == 1 { print $2 }' /proc/mounts | while read -r mounted; do umount --lazy "$mounted" || true; done
  rm -rf -- "$1" || true
}

# Database servers wait for their disks at every commit, so their data is in memory where there is room. No test is about the disk itself.
in_memory() {
  local free available
  free=$(df --output=avail -k /dev/shm 2>/dev/null | tail -n 1) && [[ -w /dev/shm ]] || return 1
  available=$(awk '/^MemAvailable:/ { print $2 }' /proc/meminfo)
  ((free > 8 << 20 && available > 14 << 20))
}

for old in /dev/shm/connect-test.* "${TMPDIR:-/tmp}"/connect-test.*; do
  owner=${old##*/connect-test.} owner=${owner%%.*}
  [[ -d $old && $owner =~ ^[0-9]+$ && ! -d /proc/$owner ]] || continue
  sweep "CONNECT_TEST_RUN=$owner-" # its run was killed
  delete "$old"
done

# The mark of a run that another one has started begins with the mark of that one, whose sweep then finds both.
# Its folder has the process id of that one too.
mark=CONNECT_TEST_RUN=${CONNECT_TEST_RUN:+$CONNECT_TEST_RUN-}$$-$(date +%s)
if in_memory; then temporary=/dev/shm; else temporary=${TMPDIR:-/tmp}; fi
owner=${mark#*=}
temporary=$(mktemp -d "$temporary/connect-test.${owner%%-*}.XXXXXX")

# shellcheck disable=SC2317 # the trap calls it
finish() {
  local folder
  sweep "$mark" >/dev/null || true
  for folder in "$temporary" "${temporary%/*}/connect-test.$$".*; do delete "$folder"; done
}
trap finish EXIT
trap 'exit 130' INT
trap 'exit 143' TERM
