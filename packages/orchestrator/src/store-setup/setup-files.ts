/** The texts in the folders of members and clients. Pure. Hosts and names need no quotes (setup-record.ts). */
import { shellQuoted } from "@sagong/base";
import { EXIT_USAGE } from "@sagong/base/terminal";
import { CLIENT_PORT, PEER_PORT, STORE_METRICS_PORT } from "../layout/ports.ts";
import { clientUrlOf, hostsOf, peerUrlOf, type SetupRecord } from "./setup-record.ts";

/** The name of the service, its user and its folders. */
const NAME = "sagong-store";
const SETTINGS_DIR = `/etc/${NAME}`;
/** Settings for one start. */
const ONCE_FILE = `/run/${NAME}.env`;
/** Exists once the member has run. Three members that have lost their data must not begin an empty store. */
const STARTED_FILE = `${SETTINGS_DIR}/started`;
const START_SECONDS = 60;

/** `before` is the file's current text. The administrator's edits stay, and only the list of members changes. */
export function formatSettings(host: string, record: SetupRecord, before?: string): string {
  const members = hostsOf(record).map((one) => `${one}=${peerUrlOf(one)}`);
  const cluster = `ETCD_INITIAL_CLUSTER=${members.join(",")}`;
  if (before !== undefined) return before.replace(/^ETCD_INITIAL_CLUSTER=.*/m, cluster);
  return `# etcd's variables. Edit this file in the folder of sagong store setup, and run install.sh.
ETCD_NAME=${host}
ETCD_DATA_DIR=/var/lib/${NAME}
ETCD_AUTO_COMPACTION_RETENTION=1h
${cluster}
ETCD_INITIAL_CLUSTER_STATE=${record.learners.includes(host) ? "existing" : "new"}

ETCD_LISTEN_CLIENT_URLS=https://0.0.0.0:${CLIENT_PORT}
ETCD_ADVERTISE_CLIENT_URLS=${clientUrlOf(host)}
ETCD_CERT_FILE=${SETTINGS_DIR}/server.crt
ETCD_KEY_FILE=${SETTINGS_DIR}/server.key
ETCD_TRUSTED_CA_FILE=${SETTINGS_DIR}/ca.crt
ETCD_CLIENT_CERT_AUTH=true
ETCD_REQUIRE_AUTH=true
ETCD_CLIENT_CRL_FILE=${SETTINGS_DIR}/ca.crl

ETCD_LISTEN_PEER_URLS=https://0.0.0.0:${PEER_PORT}
ETCD_INITIAL_ADVERTISE_PEER_URLS=${peerUrlOf(host)}
ETCD_PEER_CERT_FILE=${SETTINGS_DIR}/peer.crt
ETCD_PEER_KEY_FILE=${SETTINGS_DIR}/peer.key
ETCD_PEER_TRUSTED_CA_FILE=${SETTINGS_DIR}/peer-ca.crt
ETCD_PEER_CLIENT_CERT_AUTH=true
ETCD_PEER_CRL_FILE=${SETTINGS_DIR}/peer-ca.crl

# Health and metrics without a certificate, for programs on the server itself.
ETCD_LISTEN_METRICS_URLS=http://127.0.0.1:${STORE_METRICS_PORT}
`;
}

export const UNIT_FILE: string = `${NAME}.service`;

export const UNIT: string = `[Unit]
Description=Sagong, a member of the store
Wants=network-online.target
After=network-online.target

[Service]
Type=exec
User=${NAME}
StateDirectory=${NAME}
StateDirectoryMode=0700
EnvironmentFile=${SETTINGS_DIR}/store.env
EnvironmentFile=-${ONCE_FILE}
ExecStartPre=/bin/sh -c 'test ! -e ${STARTED_FILE} -o -d "$$ETCD_DATA_DIR/member" -o "$$ETCD_INITIAL_CLUSTER_STATE" = existing || ! echo "This member has lost its data. Refill it from the others, or restore a backup (docs/store/recovery.md). To begin an empty store, delete ${STARTED_FILE}."'
ExecStart=/usr/bin/env sagong store
Restart=on-failure
RestartSec=5
RestartPreventExitStatus=${EXIT_USAGE}
LimitNOFILE=65536
NoNewPrivileges=yes
PrivateTmp=yes
ProtectHome=yes
ProtectSystem=full
SyslogIdentifier=${NAME}

[Install]
WantedBy=multi-user.target
`;

/** The script restarts a running member only if asked, so a loop over all members stops no writes. */
export function formatInstaller(host: string, { id }: SetupRecord): string {
  return `#!/bin/sh
# Installs or updates the member ${host}. sagong store setup rewrites this file.
set -eu
fail() { echo "install.sh: $*" >&2; exit 1; }
mode= server=
for word; do
  case $word in
    --refill | --restart) [ "$mode" = --refill ] || mode=$word ;;
    -* | '') fail "the argument is '$word', expected: sh install.sh [--restart | --refill] [USER@SERVER]" ;;
    *) [ -z "$server" ] || fail "'$word' is a second server, expected one"; server=$word ;;
  esac
done
cd "$(dirname "$0")"

if [ -n "$server" ]; then
  tar -cf - . | ssh "$server" 'umask 077 && top=$(mktemp -d) || exit
    trap "find $top -xdev -delete" EXIT
    mkdir "$top/member" && tar -xof - -C "$top/member" || exit
    $([ "$(id -u)" = 0 ] || echo sudo -n) sh "$top/member/install.sh"' $mode
  exit
fi

[ "$(id -u)" = 0 ] || fail "run it as root on ${host}, or name the server: sh install.sh root@${host}"
PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin
command -v sagong >/dev/null || fail "this server has no sagong in $PATH. Install it first"
member='${host} of store ${id}'
if [ -e ${SETTINGS_DIR}/member ] && [ "$(cat ${SETTINGS_DIR}/member)" != "$member" ]; then
  fail "this server has the member $(cat ${SETTINGS_DIR}/member), expected $member. To replace its certificates and settings, move ${SETTINGS_DIR} aside"
fi

id ${NAME} >/dev/null 2>&1 || useradd --system --user-group --home-dir / --shell /bin/false ${NAME}
install -d -m 750 -g ${NAME} ${SETTINGS_DIR}
# Replaces a changed file at once, and keeps the old one as FILE~.
put() {
  ! cmp -s "$1" "$2/$1" || return 0
  install -m "$3" -g ${NAME} "$1" "$2/$1.new"
  sync "$2/$1.new"
  [ ! -e "$2/$1" ] || ln -f "$2/$1" "$2/$1~"
  mv "$2/$1.new" "$2/$1"
  changed="$changed $1"
}
changed=
for file in *.crt *.key *.crl store.env; do put "$file" ${SETTINGS_DIR} 640; done
put ${UNIT_FILE} /etc/systemd/system 644
echo "$member" >${SETTINGS_DIR}/member
systemctl enable --quiet ${NAME}
sync ${SETTINGS_DIR} ${SETTINGS_DIR}/member /etc/systemd/system

if [ -z "$mode" ] && systemctl is-active --quiet ${NAME}; then
  echo "${host} keeps running, and uses the installed certificates."
  case $changed in *.env* | *.service*) echo "New settings apply at its next start, or with --restart." ;; esac
  exit
fi
trap 'rm -f ${ONCE_FILE}' EXIT
[ "$mode" != --refill ] || echo ETCD_INITIAL_CLUSTER_STATE=existing >${ONCE_FILE}
systemctl restart ${NAME} 2>/dev/null || true # The loop below shows why it has failed.
run=$(systemctl show --value --property=InvocationID ${NAME})
log() { journalctl --quiet --output=cat "_SYSTEMD_INVOCATION_ID=$run"; }
for _ in $(seq ${START_SECONDS}); do
  sleep 1
  if ! systemctl is-active --quiet ${NAME}; then
    log | tail -n 5 >&2
    systemctl stop ${NAME}
    fail "${host} has stopped. If it has lost its data, add --refill"
  fi
  case $mode:$(log) in
    *'ready to serve client requests'*) echo "${host} is ready." ;;
    :*'waiting for other members'*) echo "${host} runs, and waits for the other members." ;;
    *) continue ;;
  esac
  touch ${STARTED_FILE} && sync ${SETTINGS_DIR}
  exit
done
log | tail -n 5 >&2
fail "${host} runs, but is not ready after ${START_SECONDS} s. See: journalctl -u ${NAME}"
`;
}

/** A client's variables. bash and zsh tell a sourced file its path, so a copy of the folder works there, too. */
export function formatClientVariables(name: string, folder: string, record: SetupRecord): string {
  return `# For etcdctl, sagong kv, sagong doctor and connectStore(). sagong store setup rewrites this file.
sagong_folder=$(CDPATH= cd -- "$(dirname -- "\${BASH_SOURCE:-$0}")" >/dev/null && pwd)
[ -f "$sagong_folder/${name}.key" ] || sagong_folder=${shellQuoted(folder)}
export ETCDCTL_ENDPOINTS='${record.members.map(clientUrlOf).join(",")}'
export SAGONG_ENDPOINTS="$ETCDCTL_ENDPOINTS"
export ETCDCTL_CACERT="$sagong_folder/ca.crt"
export ETCDCTL_CERT="$sagong_folder/${name}.crt"
export ETCDCTL_KEY="$sagong_folder/${name}.key"
unset sagong_folder
`;
}
