// @ts-check
/**
 * Writes the root folder of the imitation of macOS. Linux's own files are below `/.linux`, and its
 * /proc is at `/.prc`. Only Node, ps, the compiler and the C library know that path: their copies are patched.
 */
import { execFileSync } from "node:child_process";
import fs from "node:fs";
import { dirname, join } from "node:path";
import { root } from "../../lib/prepare.mjs";

export const CLONE = "/Users/me/sagong";

/** Folder → the programs that macOS has there, as far as Sagong and its tests call them. */
const PROGRAMS = {
  bin: "bash cat chmod cp dash date dd df echo expr hostname kill ln ls mkdir mv ps pwd rm rmdir sh sleep stty sync test zsh",
  "usr/bin": `awk basename cksum cmp curl cut diff dirname du env false find git grep gzip head id mkfifo mktemp od
    printenv printf readlink script sed seq sort stat tail tar tee touch tr true tty uname wc xargs yes`,
};

/** The programs of macOS that Debian has under another name. */
const RENAMED = { sh: "bash", awk: "original-awk", tar: "bsdtar" };

/** The options in the manual pages of Apple's file_cmds, text_cmds, shell_cmds and adv_cmds. */
const OPTIONS = {
  cat: "belnstuv",
  chmod: "fHhLPRvCEiIN",
  cp: "HLPRacfilNnpSsvXx",
  cut: "b:c:d:f:nsw",
  date: "f:I:jnRr:uv:z:",
  dd: "",
  du: "AB:HI:LPacd:ghklmnrst:x",
  head: "c:n:",
  ln: "FLPfhinsvw",
  mkdir: "m:pv",
  mkfifo: "m:",
  mv: "fhinv",
  ps: "AaCcdEefG:g:hjLlMmO:o:p:rSTt:U:u:vwXx",
  rm: "dfiIPRrvWx",
  rmdir: "pv",
  sed: "Eae:f:HI:i:lnru",
  stat: "FLf:lnqrst:x",
  tail: "b:c:fFn:qrv",
  touch: "A:acd:hmr:t:",
  tr: "Ccdsu",
  wc: "Lclmw",
};

const LINKS = {
  lib: ".linux/usr/lib",
  lib64: ".linux/usr/lib64",
  "usr/lib": "/.linux/usr/lib",
  "usr/share": "/.linux/usr/share",
  etc: "private/etc",
  tmp: "private/tmp",
  var: "private/var",
  "dev/fd": "/.prc/self/fd",
  "dev/stdin": "fd/0",
  "dev/stdout": "fd/1",
  "dev/stderr": "fd/2",
  "dev/ptmx": "pts/ptmx",
  "usr/local/bin/npm": "../lib/node_modules/npm/bin/npm-cli.js",
  "usr/local/bin/npx": "../lib/node_modules/npm/bin/npx-cli.js",
};

const FILES = {
  "private/etc/passwd": "root:*:0:0::/var/root:/bin/sh\nme:*:501:20::/Users/me:/bin/zsh\n",
  "private/etc/group": "wheel:*:0:\nstaff:*:20:\n",
  "private/etc/hosts": "127.0.0.1 localhost\n::1 localhost\n",
  "private/etc/resolv.conf": "nameserver 127.0.0.1\n",
  "usr/local/bin/node": `#!/.linux/usr/bin/bash
exec -a "$0" /.linux/patched/node --require=/.linux/darwin.cjs "$@"\n`,
};

const TEMPORARY = "private/var/folders/zz/zyxvpxvq6csfxvn_n0000000000000/T";

/** The Debian packages that are missing. */
export function missingPrograms() {
  const packages = { "original-awk": "original-awk", bsdtar: "libarchive-tools", zsh: "zsh" };
  return Object.entries(packages).flatMap(([program, name]) =>
    fs.existsSync(`/usr/bin/${program}`) ? [] : [name],
  );
}

/** @param {string} system an empty folder */
export function writeSystem(system) {
  const place = (/** @type {string} */ path) => {
    fs.mkdirSync(dirname(join(system, path)), { recursive: true });
    return join(system, path);
  };
  const write = (/** @type {string} */ path, /** @type {string | Uint8Array} */ content) =>
    fs.writeFileSync(place(path), content, { mode: 0o755 });
  const readOwn = (/** @type {string} */ name) =>
    fs.readFileSync(new URL(name, import.meta.url), "utf8");

  fs.chmodSync(system, 0o755);
  for (const path of [".linux/usr", ".prc", "dev/pts", "private/tmp", TEMPORARY])
    fs.mkdirSync(place(path));
  fs.chmodSync(place("private/tmp"), 0o1777);
  for (const [path, target] of Object.entries(LINKS)) fs.symlinkSync(target, place(path));
  for (const [path, text] of Object.entries(FILES)) write(path, text);
  write(".linux/darwin.cjs", readOwn("darwin.cjs"));
  for (const [folder, names] of Object.entries(PROGRAMS)) {
    for (const name of names.split(/\s+/)) {
      const options = Reflect.get(OPTIONS, name);
      const head = `#!/.linux/usr/bin/bash\nname=${name} options=${options}\n`;
      const original = `/.linux/usr/bin/${Reflect.get(RENAMED, name) ?? name}`;
      if (options === undefined) fs.symlinkSync(original, place(`${folder}/${name}`));
      else write(`${folder}/${name}`, head + readOwn("bsd-program.sh"));
    }
  }

  const libraries = execFileSync("ldd", ["/usr/bin/ps"], { encoding: "utf8" });
  write(".linux/patched/node", withMovedProc(process.execPath));
  write(".linux/patched/ps", withMovedProc("/usr/bin/ps"));
  for (const [, name, library = ""] of libraries.matchAll(/(libproc\S+|libc\.\S+) => (\S+)/g))
    write(`.linux/patched/${name}`, withMovedProc(library));
  const npm = join(process.execPath, "../../lib/node_modules/npm");
  execFileSync("cp", ["-a", npm, place("usr/local/lib/node_modules/npm")]);

  copyBuiltClone(place(CLONE));
  const compiler = `${CLONE}/node_modules/@typescript/typescript-linux-${process.arch}/lib/tsc`;
  write(compiler, withMovedProc(place(compiler)));
  execFileSync("chown", ["-R", "501:20", place("Users/me"), place(TEMPORARY)]);
}

/** The copy has the clone's build, its last commit and its uncommitted changes. @param {string} clone */
function copyBuiltClone(clone) {
  execFileSync("git", ["clone", "--quiet", "--depth=1", "--no-checkout", `file://${root}`, clone]);
  const names = fs.readdirSync(root).filter((name) => !/^\.(?:git|tools|sagong)$/.test(name));
  execFileSync("cp", ["-a", ...names, clone], { cwd: root });
  execFileSync("git", ["reset", "--quiet"], { cwd: clone });
}

/** A program's bytes, with a path of the same length in place of /proc. @param {string} path */
function withMovedProc(path) {
  const bytes = fs.readFileSync(path);
  // JavaScript inside Node has words such as "internal/process", which must stay.
  const moved = bytes.toString("latin1").replaceAll(/\/proc(?=[/\0])/g, "/.prc");
  return Buffer.from(moved, "latin1");
}
