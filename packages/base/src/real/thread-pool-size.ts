/** libuv's default. */
const DEFAULT_THREADS = 4;

/** Returns the number of threads that run this process's asynchronous file operations. */
export function threadPoolSize(
  setting: string | undefined = process.env["UV_THREADPOOL_SIZE"],
): number {
  return setting === undefined ? DEFAULT_THREADS : Math.max(1, Number.parseInt(setting, 10) || 1);
}
