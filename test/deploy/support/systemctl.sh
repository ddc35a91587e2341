#!/bin/sh
# Stands in for systemctl and journalctl on test servers. It runs sagong.service as systemd would, with
# its folder, variables and restarts. Commands for other units do nothing.
UNIT=/etc/systemd/system/sagong.service
ENABLED=/etc/systemd/system/sagong.enabled
JOURNAL=/run/sagong.journal
# Files: wanted (the service should run), supervisor (it runs, or waits for a restart), pid, requests.
STATE=/run/systemd/system

field() { sed -n "s/^$1=//p" "$UNIT"; }

supervise() {
  while [ -e $STATE/wanted ]; do
    # Without special characters, systemd and the shell read these lines alike.
    sh -c "echo \$\$ >$STATE/pid && cd $(field WorkingDirectory) &&
      exec env --default-signal $(field Environment | tr '\n' ' ') $(field ExecStart)" >>$JOURNAL 2>&1
    code=$?
    rm -f $STATE/pid
    echo "sagong.service: Main process exited, status=$code" >>$JOURNAL
    case " 0 $(field RestartPreventExitStatus) " in *" $code "*) break ;; esac
    [ ! -e $STATE/wanted ] || sleep "$(field RestartSec)"
  done
  rm -f $STATE/supervisor $STATE/wanted
}

start() {
  [ -s $UNIT ] || { echo 'Unit sagong.service not found.' >&2 && exit 5; }
  [ ! -e $STATE/supervisor ] || return 0
  touch $STATE/wanted $STATE/supervisor
  echo >$STATE/requests
  while [ -e $STATE/supervisor ] && [ ! -s $STATE/pid ]; do sleep 0.1; done
}

stop() {
  rm -f $STATE/wanted
  [ ! -s $STATE/pid ] || kill "$(cat $STATE/pid)"
  while [ -e $STATE/supervisor ]; do sleep 0.1; done
}

# The service is a child of this loop, so it has nothing of the process that asks for its start.
boot() {
  mkdir -p $STATE && mkfifo $STATE/requests
  while read -r _; do supervise </dev/null; done <>$STATE/requests >/dev/null 2>&1 &
  [ ! -e $ENABLED ] || start
}

if [ "${0##*/}" = journalctl ]; then
  lines=+1
  for word; do case $word in --lines=*) lines=${word#*=} ;; esac; done
  [ ! -e $JOURNAL ] || tail -n "$lines" $JOURNAL
  exit
fi
case $* in
  boot) boot ;;
  --version) echo 'systemd 252 (stand-in)' ;;
  'enable --now sagong'*) touch $ENABLED && start ;;
  'enable sagong'*) touch $ENABLED ;;
  'disable --now sagong'*) rm -f $ENABLED && stop ;;
  'start sagong'*) start ;;
  'stop sagong'*) stop ;;
  'restart sagong'*) stop && start ;;
  'is-active --quiet sagong'*) [ -s $STATE/pid ] ;;
  'show --property=MainPID --value sagong'*) cat $STATE/pid 2>/dev/null || echo 0 ;;
  *sagong*) echo "The stand-in for systemctl lacks: $*" >&2 && exit 1 ;;
esac
