# shellcheck shell=sh
# Takes a step of the ladder on one machine. Runs after data-root.sh and leftover-interfaces.sh. STEP: start, restart, or
# discard, which makes the engine forget its swarm.
set -eu
PATH=$PATH:/usr/sbin:/sbin

# A program that hangs doesn't answer SIGTERM either. The containers go on, and the next dockerd stops them in order.
kill_service() {
  pid=$(systemctl show "$1" -p MainPID --value)
  [ "${pid:-0}" = 0 ] || kill -KILL "$pid"
}

start_docker() {
  # After too many failed starts, systemd refuses to start the service without this.
  systemctl reset-failed docker docker.socket containerd 2>/dev/null || true
  # The socket may be closed, or its file removed.
  systemctl restart docker.socket 2>/dev/null || true
  systemctl start docker
  remove_leftover_interfaces
}

stop_docker() { systemctl stop docker.socket 2>/dev/null || true; systemctl stop docker; }

case $STEP in
  start) start_docker ;;
  restart)
    systemctl stop --no-block docker
    kill_service docker
    kill_service containerd
    stop_docker
    # Some packages of Docker have no such unit.
    systemctl restart containerd 2>/dev/null || true
    start_docker
    ;;
  discard)
    # Not by `docker swarm leave`, which needs a running engine, and removes the unnamed volumes of the tasks.
    stop_docker
    # shellcheck disable=SC2154 # data-root.sh sets it
    if [ -n "$(ls -A "$data_root/swarm" 2>/dev/null)" ]; then
      rm -rf "$data_root/swarm.discarded"
      mv "$data_root/swarm" "$data_root/swarm.discarded"
    fi
    start_docker
    # No swarm would ever remove the containers of the old tasks. Without --volumes, their volumes stay.
    docker ps --all --quiet --filter label=com.docker.swarm.task.id | xargs -r docker rm >/dev/null
    ;;
esac
