/**
 * System call numbers for our Perl programs, keyed by Node's architecture name (Linux's
 * syscall.tbl and asm-generic/unistd.h). The other Linux constants in them are the same on
 * all these architectures.
 */
type SystemCall = "clock_gettime" | "mknodat" | "mount" | "prctl" | "recvmsg";

const GENERIC: Readonly<Record<SystemCall, number>> = {
  clock_gettime: 113,
  mknodat: 33,
  mount: 40,
  prctl: 167,
  recvmsg: 212,
};

export const SYSTEM_CALLS: Readonly<Record<string, Readonly<Record<SystemCall, number>>>> = {
  x64: { clock_gettime: 228, mknodat: 259, mount: 165, prctl: 157, recvmsg: 47 },
  arm64: GENERIC,
  loong64: GENERIC,
  riscv64: GENERIC,
  s390x: { clock_gettime: 260, mknodat: 290, mount: 21, prctl: 172, recvmsg: 372 },
};
