#!/usr/bin/env bash
# Runs the parts of a test run, says when each starts and ends, and prints a summary with their times when the script exits.

parts=$(mktemp -d)
readonly parts
: >"$parts/summary"
declare -A jobs_by_name=()

say() { printf '==> %d:%02d %s\n' $((SECONDS / 60)) $((SECONDS % 60)) "$*" >&4; }
exec 4>&1

# Runs a part, and returns its exit code. REPEAT is the command that repeats all of it. A part that knows commands for only its
# failed tests appends them to the file $TO_REPEAT.
part() { # NAME REPEAT COMMAND...
    local started=$SECONDS code=0 result=passed
    local -x TO_REPEAT=$parts/$1.repeat
    : >"$TO_REPEAT"
    say "$1: started"
    "${@:3}" || code=$?
    ((code == 0)) || result=FAILED
    say "$1: $result after $((SECONDS - started)) s"
    if ((code != 0)); then
        { grep . "$TO_REPEAT" || echo "$2"; } | tee -a "$parts/repeat" | while IFS= read -r line; do say "  to repeat: $line"; done
    fi
    printf '%-7s %5d s  %s\n' "$result" $((SECONDS - started)) "$1" >>"$parts/summary"
    return "$code"
}

# Runs Maven in a part. If tests fail, their names complete the command PREFIX. Reports of earlier runs do not count.
naming_failures() { # REPORTS PREFIX COMMAND...
    local code=0 tests
    "${@:3}" || code=$?
    if ((code != 0)) && [[ -d $1 ]]; then
        tests=$(find "$1" -name '*.txt' -newer "$TO_REPEAT" -exec cat {} + |
            sed -nE 's/^[a-z0-9.]+\.([A-Z][A-Za-z0-9_$]*(\.\w+)?).* <<< (FAILURE|ERROR)!$/\1/p' | tr . '#' | sort -u | paste -sd ,)
        [[ -z $tests ]] || echo "$2'$tests'" >>"$TO_REPEAT"
    fi
    return "$code"
}

# Runs a command in the background, in a process group of its own. finish NAME waits for it, and shows its output.
aside() { # NAME COMMAND...
    set -m
    "${@:2}" >"$parts/$1.log" 2>&1 </dev/null &
    set +m
    jobs_by_name[$1]=$!
}

finish() { # NAME
    local code=0
    wait "${jobs_by_name[$1]}" || code=$?
    unset "jobs_by_name[$1]"
    show_output "$1"
    return "$code"
}

show_output() { # NAME
    say "the output of: $1"
    cat "$parts/$1.log"
}

# Stops the parts that still run, and shows what they have printed. Fails if a part has failed.
summarize() {
    local code=$? name
    for name in "${!jobs_by_name[@]}"; do
        if kill -- "-${jobs_by_name[$name]}" 2>/dev/null; then printf '%-7s %5s    %s\n' stopped "" "$name" >>"$parts/summary"; fi
    done
    wait
    for name in "${!jobs_by_name[@]}"; do show_output "$name"; done
    if grep -q ^FAILED "$parts/summary" && ((code == 0)); then code=1; fi
    say "summary (some parts ran side by side)"
    cat "$parts/summary"
    printf '%-7s %5d s  %s\n' "$( ((code == 0)) && echo passed || echo FAILED)" "$SECONDS" "in total"
    if [[ -e $parts/repeat ]]; then
        say "to repeat only what failed"
        cat "$parts/repeat"
    fi
    rm -rf "$parts"
    exit "$code"
}
trap summarize EXIT
trap 'exit 143' INT TERM
