# busy.sh COUNT: keeps that many processes busy while /witness/busy exists. All are forked before the first spins, or forking would take minutes.
until [ -e /witness/busy ]; do sleep 1; done
mkfifo /tmp/start
exec 3<>/tmp/start
for _ in $(seq "$1"); do (read -r _ <&3; while [ -e /witness/busy ]; do :; done) & done
touch /witness/busy-started
seq "$1" | tr -cd '\n' >&3
wait
