# Stops as Apache httpd does: on SIGWINCH, with exit code 0.
saved() { cmp -s /witness/value /data/value; }
run() { exec sh /scripts/traps.sh 28 0; }
