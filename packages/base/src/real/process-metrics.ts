/** The process metrics that every Prometheus client library provides, as far as the platform supports them. */
import { readdirSync, readFileSync } from "node:fs";
import type { Clock } from "../clock.ts";
import type { MetricsRegistry } from "../metrics.ts";
import { tryReadText } from "./try-read-text.ts";

export function registerProcessMetrics(registry: MetricsRegistry, clock: Clock): void {
  const gauge = (name: string, help: string, value: () => number): void =>
    registry.read({ name, help, kind: "gauge" }, value);
  const cpu = "process_cpu_seconds_total";
  const cpuHelp = "Total user and system CPU time spent in seconds.";
  registry.read({ name: cpu, help: cpuHelp, kind: "counter" }, () => {
    const { user, system } = process.cpuUsage();
    return (user + system) / 1e6;
  });
  gauge("process_resident_memory_bytes", "Resident memory size in bytes.", () =>
    process.memoryUsage.rss(),
  );
  const startSeconds = clock.wallMs() / 1_000 - process.uptime();
  gauge(
    "process_start_time_seconds",
    "Start time of the process since unix epoch in seconds.",
    () => startSeconds,
  );
  const limit = openFilesMax();
  // Without /proc there are no such metrics, as in other client libraries.
  if (limit === undefined) return;
  gauge("process_open_fds", "Number of open file descriptors.", () => countOpenFiles());
  gauge("process_max_fds", "Maximum number of open file descriptors.", () => limit);
  gauge("process_virtual_memory_bytes", "Virtual memory size in bytes.", () => virtualBytes());
  gauge("process_virtual_memory_max_bytes", "Limit of the virtual memory in bytes.", () =>
    virtualBytesMax(),
  );
}

/** Adds the open-file metrics under the additional names that etcd uses. */
export function registerFileMetrics(registry: MetricsRegistry): void {
  const limit = openFilesMax();
  if (limit === undefined) return;
  const gauge = (name: string, help: string, value: () => number): void =>
    registry.read({ name, help, kind: "gauge" }, value);
  gauge("os_fd_used", "The number of used file descriptors.", () => countOpenFiles());
  gauge("os_fd_limit", "The file descriptor limit.", () => limit);
}

function virtualBytes(): number {
  const status = readFileSync("/proc/self/status", "latin1");
  return Number(/^VmSize:\s+(\d+) kB/m.exec(status)?.[1] ?? NaN) * 1024;
}

/** Other client libraries report "unlimited" as the largest 64-bit number. */
function virtualBytesMax(): number {
  const limits = readFileSync("/proc/self/limits", "latin1");
  return Number(/^Max address space +(\d+)/m.exec(limits)?.[1] ?? 2 ** 64);
}

function countOpenFiles(): number {
  return readdirSync("/proc/self/fd").length;
}

/**
 * This process's limit on open files, including sockets. Undefined if the platform does not report
 * it.
 */
export function openFilesMax(): number | undefined {
  const limits = tryReadText("/proc/self/limits", "latin1");
  if (limits === undefined) return undefined;
  return Number(/^Max open files +(\d+)/m.exec(limits)?.[1] ?? Infinity);
}
