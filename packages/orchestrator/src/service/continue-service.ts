/** Restarts a machine's service once with `--force-new-cluster`. Its other flags and its pods stay. */
import { SERVICE } from "./systemd-unit.ts";

const FOLDER = `/run/systemd/system/${SERVICE}.d`;
/** systemd reads the files of a unit in the order of their names. */
const FILE = `${FOLDER}/zz-force-new-cluster.conf`;

/** A script for `sh -eu`, because it also runs through ssh on servers of earlier versions. */
export const CONTINUE_SERVICE_ALONE: string = String.raw`rm -f ${FILE}
systemctl daemon-reload
command=$(systemctl cat ${SERVICE} | sed -e :a -e '/\\$/{N;s/\\\n/ /;ba' -e '}' | sed -n 's/^ExecStart=//p' | tail -n 1)
[ -n "$command" ] || { echo "${SERVICE} does not exist" >&2; exit 1; }
trap 'rm -f ${FILE}; systemctl daemon-reload' EXIT
mkdir -p ${FOLDER}
printf '[Service]\nExecStart=\nExecStart=%s --force-new-cluster\n' "$command" >${FILE}
systemctl daemon-reload
systemctl restart ${SERVICE}`;
