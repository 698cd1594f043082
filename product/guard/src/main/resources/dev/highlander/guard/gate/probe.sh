# probe.sh STATUS_FILE KIND WAIT DELAY LIMIT [ACTION...]
# Runs a container's probe or postStart hook only once the gate has started the program. DELAY and LIMIT are seconds since then.
#   startup      waits WAIT seconds for the program; succeeds after DELAY as ACTION does; stops the program if that takes longer than LIMIT
#   standby      succeeds until DELAY has passed, then as ACTION does
#   post-start   returns at once; runs ACTION when the program starts, and stops it if that fails
# ACTION is: exec COMMAND... | tcp HOST PORT | http HOST PORT PATH [HEADER]...   An empty HOST is the pod.
SECONDS=0 hl_status=$1 hl_kind=$2 hl_wait=$3 hl_delay=$4 hl_limit=$5; shift 5

hl_running() {
  read -r hl_id hl_state hl_epoch hl_now hl_started hl_gate hl_rest 2>/dev/null <"$hl_status" || return
  hl_age=$(((hl_now - hl_started) / 100))
  [ "$hl_state" = running ] || [ "$hl_state" = stopping ]
}

hl_act() {
  case ${1:-none} in
    none) ;;
    exec) shift; HIGHLANDER_EPOCH=$hl_epoch "$@" ;;
    tcp) : <>"/dev/tcp/${2:-$HIGHLANDER_POD_IP}/$3" ;;
    http)
      exec 3<>"/dev/tcp/${2:-$HIGHLANDER_POD_IP}/$3" || return
      hl_host="Host: ${2:-$HIGHLANDER_POD_IP}:$3"$'\r\n' hl_headers=
      for hl_header in "${@:5}"; do
        hl_headers+=$hl_header$'\r\n'
        [[ ${hl_header,,} = host:* ]] && hl_host=
      done
      printf 'GET %s HTTP/1.1\r\n%s%sUser-Agent: kube-probe\r\nConnection: close\r\n\r\n' "$4" "$hl_host" "$hl_headers" >&3
      read -r hl_rest hl_code hl_rest <&3
      while read -r -t 1 -N 4096 hl_rest <&3; do :; done
      [[ $hl_code = [23]* ]] || { echo "GET $4: status ${hl_code:-missing}"; return 1; } ;;
  esac
}

case $hl_kind in
  startup)
    exec 4<> <(:)
    until hl_running && ((hl_age >= hl_delay)); do
      ((SECONDS < hl_wait)) || { printf 'the program has not started yet; the pod waits for its lease'; exit 1; }
      read -r -t 0.2 -u 4 hl_rest
    done
    (hl_act "$@") && exit 0
    ((hl_limit > 0 && hl_age > hl_limit)) && kill "$hl_gate"
    exit 1 ;;
  standby)
    hl_running && ((hl_age >= hl_delay)) || exit 0
    hl_act "$@" ;;
  post-start)
    {
      exec 4<> <(:)
      until hl_running; do read -r -t 0.1 -u 4 hl_rest; done
      (hl_act "$@") || kill "$hl_gate"
    } </dev/null >/dev/null 2>&1 & ;;
esac
