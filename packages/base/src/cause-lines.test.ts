import { describe, expect, it } from "vitest";
import { errorCauseLines } from "./cause-lines.ts";

/**
 * Output of crashed programs: Node.js 20, Python 3.11, Java 17 and sh. The one for Go follows its
 * documented format.
 */
const CRASHES: readonly (readonly [string, string, readonly string[]])[] = [
  [
    "a refused flag above a long help",
    `httpd: unrecognized option '--bad'\n\nUsage: httpd\n${"\t-f\tA flag\n".repeat(9)}`,
    ["httpd: unrecognized option '--bad'"],
  ],
  [
    "a missing Node.js module and the file that requires it",
    `node:internal/modules/cjs/loader:1210
  throw err;
  ^

Error: Cannot find module './m8.cjs'
Require stack:
- /app/m7.cjs
- /app/m6.cjs
- /app/m5.cjs
- /app/m4.cjs
- /app/m3.cjs
- /app/m2.cjs
- /app/m1.cjs
    at Module._resolveFilename (node:internal/modules/cjs/loader:1207:15)
    at Module._load (node:internal/modules/cjs/loader:1038:27)
    at Module.require (node:internal/modules/cjs/loader:1289:19)
    at require (node:internal/modules/helpers:182:18)
    at Object.<anonymous> (/app/m7.cjs:1:1)
    at Module._compile (node:internal/modules/cjs/loader:1521:14)
    at Module._extensions..js (node:internal/modules/cjs/loader:1623:10)
    at Module.load (node:internal/modules/cjs/loader:1266:32)
    at Module._load (node:internal/modules/cjs/loader:1091:12)
    at Module.require (node:internal/modules/cjs/loader:1289:19) {
  code: 'MODULE_NOT_FOUND',
  requireStack: [
    '/app/m7.cjs',
    '/app/m6.cjs',
    '/app/m5.cjs',
    '/app/m4.cjs',
    '/app/m3.cjs',
    '/app/m2.cjs',
    '/app/m1.cjs'
  ]
}

Node.js v20.20.2`,
    ["Error: Cannot find module './m8.cjs'", "Require stack:", "- /app/m7.cjs"],
  ],
  [
    "a missing Node.js program",
    `
> shop@1.0.0 start
> node /app/db.js

node:internal/modules/cjs/loader:1210
  throw err;
  ^

Error: Cannot find module '/app/db.js'
    at Module._resolveFilename (node:internal/modules/cjs/loader:1207:15)
    at Module._load (node:internal/modules/cjs/loader:1038:27)
    at Function.executeUserEntryPoint [as runMain] (node:internal/modules/run_main:164:12)
    at node:internal/main/run_main_module:28:49 {
  code: 'MODULE_NOT_FOUND',
  requireStack: []
}

Node.js v20.20.2`,
    ["Error: Cannot find module '/app/db.js'"],
  ],
  [
    "a port that is in use",
    `node:events:502
      throw er; // Unhandled 'error' event
      ^

Error: listen EADDRINUSE: address already in use 127.0.0.1:44107
    at Server.setupListenHandle [as _listen2] (node:net:1908:16)
    at listenInCluster (node:net:1965:12)
    at doListen (node:net:2139:7)
    at process.processTicksAndRejections (node:internal/process/task_queues:83:21)
Emitted 'error' event on Server instance at:
    at emitErrorNT (node:net:1944:8)
    at process.processTicksAndRejections (node:internal/process/task_queues:82:21) {
  code: 'EADDRINUSE',
  errno: -98,
  syscall: 'listen',
  address: '127.0.0.1',
  port: 44107
}

Node.js v20.20.2`,
    ["Error: listen EADDRINUSE: address already in use 127.0.0.1:44107"],
  ],
  [
    "a Node.js syntax error with its position",
    `/app/syntax.cjs:1
const a = {;
           ^

SyntaxError: Unexpected token ';'
    at wrapSafe (node:internal/modules/cjs/loader:1464:18)
    at Module._compile (node:internal/modules/cjs/loader:1495:20)
    at Module._extensions..js (node:internal/modules/cjs/loader:1623:10)
    at Module.load (node:internal/modules/cjs/loader:1266:32)
    at Module._load (node:internal/modules/cjs/loader:1091:12)
    at Function.executeUserEntryPoint [as runMain] (node:internal/modules/run_main:164:12)
    at node:internal/main/run_main_module:28:49

Node.js v20.20.2`,
    ["/app/syntax.cjs:1", "const a = {;", "           ^", "SyntaxError: Unexpected token ';'"],
  ],
  [
    "a JSON.parse() error without the parsed text",
    `<anonymous_script>:1
undefined
^

SyntaxError: "undefined" is not valid JSON
    at JSON.parse (<anonymous>)
    at Object.<anonymous> (/app/settings.js:1:18)
    at Module._compile (node:internal/modules/cjs/loader:1521:14)

Node.js v20.20.2`,
    ['SyntaxError: "undefined" is not valid JSON'],
  ],
  [
    "a Node.js error with its cause",
    `warming up
file:///app/reject.mjs:2
Promise.reject(new Error("connect to database failed", {cause: new TypeError("bad url")}));
               ^

Error: connect to database failed
    at file:///app/reject.mjs:2:16
    at ModuleJob.run (node:internal/modules/esm/module_job:325:25)
    at async ModuleLoader.import (node:internal/modules/esm/loader:606:24)
    at async asyncRunEntryPointWithESMLoader (node:internal/modules/run_main:117:5) {
  [cause]: TypeError: bad url
      at file:///app/reject.mjs:2:64
      at ModuleJob.run (node:internal/modules/esm/module_job:325:25)
      at async ModuleLoader.import (node:internal/modules/esm/loader:606:24)
      at async asyncRunEntryPointWithESMLoader (node:internal/modules/run_main:117:5)
}

Node.js v20.20.2`,
    ["Error: connect to database failed", "[cause]: TypeError: bad url"],
  ],
  [
    "the beginning of a long message",
    `file:///app/zod.mjs:1
throw new Error("bad settings: " + JSON.stringify([{path:"port",message:"Required"},{path:"url",message:"Required"}],null,2));
      ^

Error: bad settings: [
  {
    "path": "port",
    "message": "Required"
  },
  {
    "path": "url",
    "message": "Required"
  }
]
    at file:///app/zod.mjs:1:7
    at ModuleJob.run (node:internal/modules/esm/module_job:325:25)
    at async ModuleLoader.import (node:internal/modules/esm/loader:606:24)
    at async asyncRunEntryPointWithESMLoader (node:internal/modules/run_main:117:5)

Node.js v20.20.2`,
    ["Error: bad settings: [", "  {", '    "path": "port",', '    "message": "Required"', "  },"],
  ],
  [
    "the last line of a Python traceback",
    `Traceback (most recent call last):
  File "/app/p2.py", line 1, in <module>
    import nosuch
ModuleNotFoundError: No module named 'nosuch'`,
    ["ModuleNotFoundError: No module named 'nosuch'"],
  ],
  [
    "a Python error with its cause",
    `hello
Traceback (most recent call last):
  File "/app/p1.py", line 5, in <module>
    f()
  File "/app/p1.py", line 3, in f
    raise KeyError("DATABASE_URL")
KeyError: 'DATABASE_URL'

The above exception was the direct cause of the following exception:

Traceback (most recent call last):
  File "/app/p1.py", line 7, in <module>
    raise RuntimeError("cannot start") from e
RuntimeError: cannot start`,
    [
      "KeyError: 'DATABASE_URL'",
      "The above exception was the direct cause of the following exception:",
      "RuntimeError: cannot start",
    ],
  ],
  [
    "a Python syntax error with its position",
    `  File "/app/p3.py", line 1
    x = (1,
        ^
SyntaxError: '(' was never closed`,
    [
      '  File "/app/p3.py", line 1',
      "    x = (1,",
      "        ^",
      "SyntaxError: '(' was never closed",
    ],
  ],
  [
    "a Java exception with its cause",
    `up
Exception in thread "main" java.lang.IllegalStateException: cannot read PORT
\tat Main.main(Main.java:1)
Caused by: java.lang.NumberFormatException: For input string: "x"
\tat java.base/java.lang.NumberFormatException.forInputString(NumberFormatException.java:67)
\tat java.base/java.lang.Integer.parseInt(Integer.java:668)
\tat java.base/java.lang.Integer.parseInt(Integer.java:786)
\tat Main.main(Main.java:1)
\tat java.base/jdk.internal.reflect.NativeMethodAccessorImpl.invoke0(Native Method)
\tat java.base/jdk.internal.reflect.NativeMethodAccessorImpl.invoke(NativeMethodAccessorImpl.java:77)
\tat java.base/jdk.internal.reflect.DelegatingMethodAccessorImpl.invoke(DelegatingMethodAccessorImpl.java:43)
\tat java.base/java.lang.reflect.Method.invoke(Method.java:569)
\tat jdk.compiler/com.sun.tools.javac.launcher.Main.execute(Main.java:419)
\tat jdk.compiler/com.sun.tools.javac.launcher.Main.run(Main.java:192)
\tat jdk.compiler/com.sun.tools.javac.launcher.Main.main(Main.java:132)`,
    [
      'Exception in thread "main" java.lang.IllegalStateException: cannot read PORT',
      'Caused by: java.lang.NumberFormatException: For input string: "x"',
    ],
  ],
  [
    "a Go panic",
    `listening
panic: runtime error: invalid memory address or nil pointer dereference
[signal SIGSEGV: segmentation violation code=0x1 addr=0x0 pc=0x47d0a6]

goroutine 1 [running]:
main.main()
\t/app/main.go:8 +0x26
exit status 2`,
    [
      "panic: runtime error: invalid memory address or nil pointer dereference",
      "[signal SIGSEGV: segmentation violation code=0x1 addr=0x0 pc=0x47d0a6]",
    ],
  ],
  ["a shell's error message", `sh: 1: nosuchprog: not found`, ["sh: 1: nosuchprog: not found"]],
];

describe("errorCauseLines()", () => {
  it.each(CRASHES)("shows %s", (_, log, lines) => {
    expect(errorCauseLines(log.split("\n"))).toEqual(lines);
  });

  it("shows the last lines if no line names an error", () => {
    const log = Array.from({ length: 9 }, (_, i) => `line ${i}`);
    expect(errorCauseLines([...log, ""])).toEqual(log.slice(4));
  });

  it("ignores an earlier error if the program kept running after it", () => {
    const log = ["Error: refused", "    at connect (/app/db.js:1:2)", "a", "b", "c", "d", "e"];
    expect(errorCauseLines(log)).toEqual(["a", "b", "c", "d", "e"]);
  });
});
