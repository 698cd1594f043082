saved() { cmp -s /witness/value /data/value; }
run() { exec /usr/bin/tini -- sh /scripts/traps.sh 15 7; }
