saved() { holds_value /data/dump.rdb; }
run() { exec /usr/bin/setpriv --reuid=999 --regid=999 --clear-groups /usr/bin/redis-server --dir /data --protected-mode no --rdbcompression no; }
