/** Gives a Node on Linux the habits of macOS. Each process of the imitation loads this file first. */
const fs = require("node:fs");
const { syncBuiltinESMExports } = require("node:module");
const net = require("node:net");
const os = require("node:os");

/** The size of `sun_path` in sys/un.h, with its final zero. */
const SOCKET_PATH_BYTES = 104;

process.execPath = "/usr/local/bin/node";
process.execArgv = process.execArgv.filter((word) => !word.endsWith("darwin.cjs"));

/** Libraries choose their native builds by the platform, so they and Node itself learn the truth. */
function platform() {
  const [prepareStackTrace, stackTraceLimit] = [
    Reflect.get(Error, "prepareStackTrace"),
    Error.stackTraceLimit,
  ];
  Object.assign(Error, { prepareStackTrace: (_, calls) => calls, stackTraceLimit: 2 });
  const caller = new Error().stack[1]?.getFileName() ?? "";
  Object.assign(Error, { prepareStackTrace, stackTraceLimit });
  return /^node:|\/node_modules\/(?!\.cache\/|@sagong\/|sagong\/)/.test(caller)
    ? "linux"
    : "darwin";
}
Object.defineProperty(process, "platform", { get: platform, configurable: true });
Object.assign(os, { platform, type: () => "Darwin" });
syncBuiltinESMExports();

// kill(2) answers EPERM for a group that has only zombies.
const kill = process.kill.bind(process);
process.kill = (pid, signal) => {
  const states = pid < -1 ? statesOfGroup(-pid) : [];
  if (states.length === 0 || states.some((state) => state !== "Z")) return kill(pid, signal);
  throw Object.assign(new Error("kill EPERM"), { code: "EPERM", syscall: "kill" });
};

/** @param {number} group */
function statesOfGroup(group) {
  return fs.readdirSync("/.prc").flatMap((name) => {
    try {
      const stat = fs.readFileSync(`/.prc/${Number(name)}/stat`, "latin1");
      const [state, , own] = stat.slice(stat.lastIndexOf(")") + 2).split(" ");
      return Number(own) === group ? [state] : [];
    } catch {
      return []; // The name is no process, or the process has ended.
    }
  });
}

// kqueue does not report that the last writer has closed a named pipe.
const { push } = Object.getPrototypeOf(net.Socket.prototype);
net.Socket.prototype.push = function (chunk, encoding) {
  const fd = chunk === null ? (this._handle?.fd ?? -1) : -1;
  const isNamedPipe = fd > 2 && fs.readlinkSync(`/.prc/self/fd/${fd}`).startsWith("/");
  return isNamedPipe && new Error().stack.includes("onStreamRead")
    ? false
    : push.call(this, chunk, encoding);
};

// The path of a socket is short, and there are no abstract names.
const { prototype: pipe } = process.binding("pipe_wrap").Pipe;
for (const [method, index] of Object.entries({ bind: 0, connect: 1 })) {
  const original = pipe[method];
  pipe[method] = function (...args) {
    const path = args[index];
    const fits = Buffer.byteLength(path) < SOCKET_PATH_BYTES && !path.startsWith("\0");
    return fits ? original.apply(this, args) : -os.constants.errno.EINVAL;
  };
}
