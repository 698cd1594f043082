# Copies the writer's reports into this pod's log. The writer's own log is deleted with its pod, while its node is cut off.
until nc "$WRITER" "$PORT" -e sh -c 'cat >&3' 3>&1; do sleep 1; done
