#!/bin/bash
# The two commands of ZooKeeper's script that Compose files use.
scripts=$(dirname "$(readlink -f "$0")")
# shellcheck source-path=SCRIPTDIR
. "$scripts/settings.sh"

case $* in
    start-foreground) exec "$scripts/entrypoint" server "$root/etc/pinfold/zoo.cfg" ;;
    status) srvr | grep '^Mode: ' || { echo "The server is not serving clients." >&2; exit 1; } ;;
    *) echo "Usage: zkServer.sh start-foreground | status" >&2; exit 2 ;;
esac
