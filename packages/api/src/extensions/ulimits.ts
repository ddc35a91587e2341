/** Resource limits of a process, which container runtimes apply. */
export interface Ulimit {
  readonly name: string;
  readonly soft: number;
  readonly hard: number;
}

/** RLIM_INFINITY, rounded up by one. */
export const UNLIMITED: number = 2 ** 64;
/** In the order of Linux's RLIMIT numbers. */
export const ULIMIT_NAMES: readonly string[] =
  "cpu fsize data stack core rss nproc nofile memlock as locks sigpending msgqueue nice rtprio rttime".split(
    " ",
  );
