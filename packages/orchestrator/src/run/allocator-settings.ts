/**
 * Variables for the C library's memory allocator (glibc, mallopt(3)), for processes that run as long
 * as the cluster. By default each thread frees memory into an arena of its own, and V8 and libuv have
 * a dozen threads that are rarely busy at the same time. Other C libraries ignore the variables.
 */
export const ALLOCATOR_SETTINGS: Readonly<Record<string, string>> = {
  MALLOC_ARENA_MAX: "2",
};
