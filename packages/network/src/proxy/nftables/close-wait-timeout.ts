/**
 * The kernel forgets a half-closed connection after a minute of silence. A later response then
 * misses its address translation, and never reaches the client.
 */
import { runTool } from "../../nftables/run-tool.ts";

const SETTING = "/proc/sys/net/netfilter/nf_conntrack_tcp_timeout_close_wait";
/** The default of kube-proxy's --conntrack-tcp-timeout-close-wait. */
const CLOSE_WAIT_SECONDS = 3_600;
// The shell's `read` takes one byte at a time, and the kernel would return only the first digit.
const SCRIPT = 'now=$(cat "$1") && { [ "$now" -ge "$2" ] || echo "$2" > "$1"; }';

/**
 * Raises the timeout, and keeps a longer one. `entrance` is a command prefix that enters another
 * network namespace. Rejects if the setting is read-only, as in many containers.
 */
export async function raiseCloseWaitTimeout(entrance: readonly string[] = []): Promise<void> {
  const [program, ...args] = [...entrance, "sh", "-c", SCRIPT, "sh", SETTING];
  await runTool(program, [...args, String(CLOSE_WAIT_SECONDS)]);
}
