bin=$(echo /usr/lib/postgresql/*/bin)
saved() { "$bin/pg_controldata" /data/pg 2>&1 | grep -q 'state: *shut down$' && holds_value /data/pg/base/5/*; }
run() {
  as_app="/usr/bin/setpriv --reuid=999 --regid=999 --clear-groups"
  if [ ! -d /data/pg ]; then
    $as_app "$bin/initdb" --no-sync --auth trust --username app /data/pg
    echo 'host all all 10.0.0.0/8 trust' >>/data/pg/pg_hba.conf
  fi
  exec $as_app "$bin/postgres" -D /data/pg -h 0.0.0.0 -k /tmp -c fsync=off
}
