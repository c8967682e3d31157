#!/bin/sh
# Runs on a member, through Systems Manager. Starts a command of etcd-aws, or reads its output. remote.RemoteJob sends it.
# The command outlives this script, so AWS's timeouts and a lost connection do not end it.
# Arguments: the job's id, the bytes that were read of its output and of its errors, an answer, and the command line.
# The last two are in base64 after a plus sign, or else a minus sign.
set -eu
umask 077
jobs=${REMOTE_JOBS:-/var/lib/etcd-aws-jobs}
job=$jobs/$1
mkdir -p "$job"
touch "$job/seen" "$job/out" "$job/err"

decode() { # TEXT FILE
    printf %s "${1#+}" | base64 -d >"$2.$$"
    mv "$2.$$" "$2"
}

is_running() {
    pid=$(readlink "$job/claim") && [ ! -e "$job/exit" ] && kill -0 "$pid" 2>/dev/null || return 1
    [ ! -d /proc/self ] || grep -qsF "$job" "/proc/$pid/cmdline"
}

asks() { [ ! -e "$job/answer" ] && tail -q -c 8 "$job/out" "$job/err" | grep -qF '? [y/N] '; }

# Prints as much as fits, because AWS returns only 24,000 characters.
part() { # FILE OFFSET CHARACTERS
    for bytes in 1000000 100000 $(($3 * 7 / 10)); do
        text=$(tail -c "+$(($2 + 1))" "$1" 2>/dev/null | head -c "$bytes" | gzip | base64 | tr -d '\n')
        [ "${#text}" -gt "$3" ] || break
    done
    echo "$text"
}

if [ "$5" != - ] && [ ! -L "$job/claim" ]; then
    find "$jobs" -mindepth 1 -maxdepth 1 -mtime +7 -exec rm -rf {} + || true
    decode "$5" "$job/line"
    # The claim is on the disk before the command starts. A question gets no answer if nobody has read for ten minutes.
    # shellcheck disable=SC2016 # the other shell expands this
    $(command -v setsid || echo nohup) sh -c '
        ln -s $$ "$0/claim" && sync "$0" "${0%/*}" || exit
        {
            until [ -e "$0/answer" ] || [ -e "$0/exit" ] || [ -n "$(find "$0/seen" -mmin +10 2>&1)" ]; do sleep 1; done
            cat "$0/answer"
        } | {
            (umask 022 && cd / && exec sh "$0/line") >>"$0/out" 2>>"$0/err"
            echo "$? $(date +%s)" >"$0/ending" && mv "$0/ending" "$0/exit"
        }' "$job" </dev/null >/dev/null 2>&1 &
    while [ ! -L "$job/claim" ] && kill -0 $! 2>/dev/null; do sleep 0.05; done
fi
# A request that arrives after this can no longer start the job.
ln -s never "$job/claim" 2>/dev/null || [ -L "$job/claim" ]
[ "$4" = - ] || [ -e "$job/answer" ] || decode "$4" "$job/answer"

waits=0
while [ $waits -lt 25 ] && is_running && ! asks; do
    waits=$((waits + 1))
    sleep 0.2
done
code=0 age=0
if is_running; then
    if asks; then state=asks; else state=running; fi
elif [ -s "$job/exit" ]; then
    read -r code ended <"$job/exit"
    state=ended age=$(($(date +%s) - ended))
elif [ "$(readlink "$job/claim")" = never ]; then
    state=unstarted
else
    state=lost
fi
echo "job $state $code $age $(($(wc -c <"$job/out"))) $(($(wc -c <"$job/err")))"
part "$job/out" "$2" 19000
part "$job/err" "$3" 4000
echo end
