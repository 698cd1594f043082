#!/bin/sh
# Compiles the gate: build.sh OUTPUT [--sanitize]. CC names the compiler.
# Without Linux or a compiler that links statically it builds nothing and succeeds, so that the libraries and the commands for a cluster can be used.
set -eu
sources=$(dirname "$0")
output=$1
cc=${CC:-cc}

if [ -f "$output" ] && [ -z "$(find "$sources" -newer "$output" | head -n 1)" ]; then exit 0; fi
mkdir -p "$(dirname "$output")"
rm -f "$output"

if [ "${2:-}" = --sanitize ]; then
  flags='-O1 -g -fsanitize=address,undefined -fno-sanitize-recover=all'
elif [ "$(uname -s)" != Linux ]; then
  echo "[WARNING] The gate is built only on Linux. The libraries, up --runtime simulated and the commands for an existing cluster work here;" \
    "for images and highlander lock, use a Linux VM or container." >&2
  exit 0
elif echo 'int main(void) { return 0; }' | $cc -static -x c -o /dev/null - 2>/dev/null; then
  flags='-Os -static -s -fstack-protector-strong -ffunction-sections -fdata-sections -Wl,--gc-sections -Wl,--build-id=none'
else
  echo "[WARNING] The gate is not built, so host programs, guarded workloads and highlander lock will not run." \
    "It needs a C compiler and the static C library (Debian: gcc libc6-dev; Fedora: gcc glibc-static)." >&2
  exit 0
fi
# shellcheck disable=SC2086
$cc -std=gnu11 -D_GNU_SOURCE -Wall -Wextra -Wshadow -Wconversion -Wformat=2 -Werror $flags -o "$output" "$sources"/*.c
